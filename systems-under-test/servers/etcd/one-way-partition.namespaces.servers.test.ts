import { mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { execa } from "execa";
import { expect, test } from "vitest";
import { afterProbes } from "../../../harness/cluster/cluster.ts";
import { openLocalDriver } from "../../../harness/drivers/local/local-driver.ts";
import { createRunFolder } from "../../../harness/run/folder/run-folder.ts";
import { runFlagsOf } from "../../../harness/run/plan/run-request.ts";
import { builtInCase, builtInPlan } from "../../../harness/run/testing/built-in.ts";
import { etcd } from "./system.ts";

/** Longer than etcd's timeout for a silent connection. */
const PARTITION_MS = 8_000;
const LINKS = ["n1->n2", "n1->n3", "n2->n1", "n2->n3", "n3->n1", "n3->n2"];

test("a one-way partition blocks all bytes in that direction, whichever node connected, and etcd logs it", async () => {
  const out = realpathSync(mkdtempSync(join(tmpdir(), "faultline-one-way-")));
  const driver = await openLocalDriver(etcd, 3, {});
  const flags = runFlagsOf({ system: "etcd", out });
  const plan = builtInPlan(flags, 1, new Date(), driver.capabilities);
  const folder = createRunFolder(out, plan);
  const { cluster } = driver.stage(builtInCase(plan), folder);
  const logOf = (node) => readFileSync(join(folder.nodesPath, node, "stderr.log"), "utf8");
  try {
    await cluster.start();
    const { holds } = await cluster.network
      .partition(new Map([["n1", new Set(["n2"])]]))
      .then(afterProbes);
    expect(holds).toBe(true);
    const before = await bytesReceived(out);
    const grown = new Set();
    for (const end = performance.now() + PARTITION_MS; performance.now() < end; ) {
      for (const [connection, bytes] of await bytesReceived(out))
        if (bytes > (before.get(connection) ?? 0)) grown.add(connection.split(" ")[0]);
      await sleep(200);
    }
    // A node can also connect to itself.
    const linked = [...grown].filter((link) => LINKS.includes(link)).sort();
    expect(linked).toEqual(LINKS.filter((link) => link !== "n2->n1"));
    const lost = "lost the TCP streaming connection with peer";
    const [, n2] = /added member (\w+) \[http:\/\/10\.99\.0\.2:/.exec(logOf("n1"));
    expect(logOf("n1")).toContain(`${lost} ${n2}`);
    expect(logOf("n3")).not.toContain(lost);
  } finally {
    await cluster.stop();
    rmSync(out, { recursive: true });
  }
});

/** Returns the bytes received per link and connection, as counted by the receiver's kernel. */
async function bytesReceived(folder) {
  const received = new Map();
  for (const [node, pid] of processesIn(folder)) {
    const { stdout } = await execa("nsenter", [`--target=${pid}`, "--net", "ss", "-tinHO"]);
    for (const line of stdout.split("\n")) {
      const [, to, from] = /(10\.99\.\S+)\s+(10\.99\.\S+)/.exec(line) ?? [];
      if (to === undefined) continue;
      const bytes = Number(/bytes_received:(\d+)/.exec(line)?.[1] ?? 0);
      received.set(`n${/\.(\d+):/.exec(from)[1]}->${node} ${to} ${from}`, bytes);
    }
  }
  return received;
}

/** Finds the etcd process of each node whose data is in the folder. */
function processesIn(folder) {
  const found = new Map();
  for (const pid of readdirSync("/proc").filter((name) => /^\d+$/.test(name))) {
    try {
      const env = readFileSync(`/proc/${pid}/environ`, "utf8").split("\0");
      const node = env.find((it) => it.startsWith("ETCD_NAME="));
      const isHere = env.some((it) => it.startsWith(`ETCD_DATA_DIR=${folder}`));
      if (node && isHere) found.set(node.slice("ETCD_NAME=".length), pid);
    } catch {
      // The process has exited in the meantime.
    }
  }
  return found;
}
