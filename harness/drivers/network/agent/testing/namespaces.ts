import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { openNamespaces } from "../../namespaces.ts";
import type { AgentClient } from "../agent-client.ts";

const SOURCE = fileURLToPath(new URL("../queue/queue-agent.c", import.meta.url));
const TALKER = fileURLToPath(new URL("../fixtures/talker.mjs", import.meta.url));

/** An isolated network for testing agents. It needs no Docker and does not touch the machine's network. */
export interface TestNetwork {
  readonly stations: readonly TestNamespace[];
  close(): Promise<void>;
}

/** A network namespace with an address, an agent, and test programs. */
export interface TestNamespace {
  readonly node: string;
  readonly address: string;
  readonly agent: AgentClient;
  /** Runs a command in the namespace. */
  run(file: string, ...args: string[]): string;
  /** Starts fixtures/talker.mjs. The returned list grows as the program prints. */
  talk(...args: string[]): { readonly words: readonly string[] };
}

/** Creates namespaces n1, n2, and so on. The last has long retransmission timeouts, like a kernel before 6.15. */
export async function createTestNetwork(count: number): Promise<TestNetwork> {
  const bin = mkdtempSync(path.join(tmpdir(), "faultline-agent-"));
  const queue = path.join(bin, "faultline-queue");
  execFileSync("gcc", ["-O2", "-Wall", "-Wextra", "-Werror", "-o", queue, SOURCE]);
  const env = { ...process.env, PATH: `${bin}:${process.env.PATH}` };
  const nodes = Array.from({ length: count }, (_, index) => `n${index + 1}`);
  const namespaces = await openNamespaces({ nodes, env });
  const closers: (() => void)[] = [];
  const start = (command: readonly string[]) => {
    const [file = "", ...args] = command;
    const child = spawn(file, args, { env });
    closers.push(() => child.stdin.end());
    return child;
  };
  const open = [...namespaces.all].map(
    async ([node, { address, agent, enter }]): Promise<TestNamespace> => {
      // Keeps the namespace alive after the agent exits, so that tests can inspect what the agent left behind.
      const holder = start([...enter, "sh", "-c", "echo in; exec cat"]);
      await once(holder.stdout, "data");
      const [file = "", ...args] = enter.map((word) =>
        word.startsWith("--target=") ? `--target=${holder.pid}` : word,
      );
      return {
        node,
        address,
        agent,
        run: (...command) => execFileSync(file, [...args, ...command], { env, encoding: "utf8" }),
        talk: (...words) => {
          const received: string[] = [];
          start([file, ...args, process.execPath, TALKER, ...words])
            .stdout.setEncoding("utf8")
            .on("data", (text: string) => received.push(...text.split("\n").filter(Boolean)));
          return { words: received };
        },
      };
    },
  );
  const stations = await Promise.all(open);
  stations.at(-1)?.run("sh", "-c", `if [ -e ${RTO_MAX} ]; then echo 120000 >${RTO_MAX}; fi`);
  return {
    stations,
    close: async () => {
      for (const end of closers) end();
      await namespaces.close();
      rmSync(bin, { recursive: true });
    },
  };
}

const RTO_MAX = "/proc/sys/net/ipv4/tcp_rto_max_ms";
