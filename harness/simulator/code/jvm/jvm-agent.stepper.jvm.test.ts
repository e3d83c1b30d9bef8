import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { CodeSites } from "../../../core/plans/code-sites.ts";
import { DEFAULT_POLICY } from "../../../core/plans/stepper-policy.ts";
import { World } from "../../engine/world.ts";
import { SteppedNode } from "../../stepper/stepped-node.ts";
import { newFolder } from "../../stepper/testing/scenarios.ts";
import {
  type CodeListener,
  collectCoverage,
  type Decision,
  type LoadedCode,
} from "../loaded-code.ts";
import { RunCode } from "../run-code.ts";
import { type CodeTable, KIND, type NoSites, placeOf } from "../table.ts";
import { projectOfClass } from "./archive-table.ts";
import { checkedJars, installedAgent } from "./installation.ts";
import { JvmAgent } from "./jvm-agent.ts";

const SOURCE = fileURLToPath(new URL("fixtures/Shop.java", import.meta.url));
const JAVA = "java -XX:+UseSerialGC -XX:TieredStopAtLevel=1";
const STALLED_OUTPUT = "isolated\n2 s, true, -2147483648\n";
const project = newFolder();

beforeAll(() => {
  // This method fits in 64 KB only without its probes.
  const large = `public static void large(int x) {${"x++;\n".repeat(7_000)}}`;
  writeFileSync(
    join(project, "Large.java"),
    `package org.library; public class Large { public static void small() {} ${large} }`,
  );
  writeFileSync(join(project, "module-info.java"), "module shop {}");
  tool("javac", "-d", "classes", SOURCE, "Large.java", "module-info.java");
  tool("jar", "cfe", "my shop.jar", "com.shop.Shop", "-C", "classes", ".");
}, 120_000);
afterAll(() => rmSync(project, { recursive: true }));

test("a jar has sites whose coverage survives a kill, and the run repeats without coverage", async () => {
  const covered = new Map<CodeTable, Uint8Array>();
  const stop = collectCoverage(
    (it) => covered.set(it, new Uint8Array(it.kinds.length)).get(it) as Uint8Array,
  );
  const first = await run(`${JAVA} -jar 'my shop.jar'`).finally(stop);
  expect(first).toMatchObject({ output: STALLED_OUTPUT, notices: [] });
  expect(await run(`${JAVA} -jar 'my shop.jar'`)).toEqual(first);

  const sites = [...covered].flatMap(([table, ran]) =>
    [...table.kinds].map((kind, at) => ({ ...placeOf(table, at), kind, ran: ran[at] })),
  );
  const lines = readFileSync(SOURCE, "utf8").split("\n");
  expect(
    sites
      .filter((it) => it.kind & KIND.own && it.kind & KIND.line && !it.ran)
      .map((it) => lines[it.line - 1]?.trim()),
  ).toEqual(["public final class Shop {", 'System.out.println("unreached");', "}"]);
  expect(sites.filter((it) => !(it.kind & KIND.own) && it.ran)).toMatchObject([
    { file: "org/library/Large.java", function: "org.library.Large.small" },
  ]);
  expect(sites.filter((it) => it.kind & KIND.sync && it.ran).map((it) => it.remark)).toEqual(
    expect.arrayContaining([
      "after a read of volatile sold",
      "before a synchronized block",
      "after a synchronized block",
      "after Shop.count",
      "before LockSupport.park",
    ]),
  );
});

test("a named module stalls without java.instrument, behind a script that reads the version and clears its variables", async () => {
  const { output } = await run(
    `java -version 2>&1 | head -1 | grep -c version; env -i "$(command -v java)" -Xint --limit-modules shop -p classes -m shop/com.shop.Shop`,
  );
  expect(output).toBe(`1\n${STALLED_OUTPUT}`);
});

test("a plan without the agent runs, and its notice gives the command", async () => {
  const { notices } = await run("java -version", {});
  expect(notices).toMatchObject([{ hint: expect.stringContaining("--fix") }]);
});

test("a nested jar has its own table, and an old Java and unreadable classes get notices", () => {
  mkdirSync(join(project, "run/faultline"), { recursive: true });
  const future = readFileSync(join(project, "classes/com/shop/Shop.class"));
  future.writeUInt16BE(999, 6);
  writeFileSync(join(project, "Future.class"), future);
  tool("jar", "cf", "fat.jar", "my shop.jar", "Future.class");
  const { listener, loaded, notices } = stallingListener();
  const agent = new JvmAgent(listener, project);
  const request = (...words: string[]) =>
    agent.answer(Buffer.from(words.join("\n")), { process: 2, isBackground: true }).readUInt32LE();
  expect(request("start", "1.8", "Main")).toBe(0);
  request("start", "17", "Main");
  for (const url of [
    "jar:nested:/fat.jar/!my%20shop.jar!/",
    "jar:file:/fat.jar!/my%20shop.jar!/",
    "file:/fat.jar",
    "file:/Large.java",
    "jrt:/java.sql",
  ])
    request("class", "0", url);
  agent.close();
  expect(loaded.map((it) => it.table.name)).toEqual(["my shop.jar"]);
  expect(notices.map((it) => it.message)).toEqual(
    [/Java 1\.8/, /fat\.jar.*too new/, /Large\.java/].map((it) => expect.stringMatching(it)),
  );
});

test("a jar of ASM with another checksum is refused", () => {
  mkdirSync(join(project, "lib"));
  writeFileSync(join(project, "lib/asm-9.10.1.jar"), "other");
  expect(() => checkedJars(project)).toThrow(/asm-9.*checksum/);
});

test("a project is the first specific word of a package", () => {
  const classes = ["kafka.Kafka", "org.apache.kafka.common.Node", "io.github.me.db.Main", "Main"];
  expect(classes.map(projectOfClass)).toEqual(["kafka", "kafka", "me", ""]);
});

function tool(name: string, ...words: readonly string[]): void {
  execFileSync(name, ["-J-XX:TieredStopAtLevel=1", ...words], { cwd: project });
}

/** Lets the first `stock.put` pass, and stalls each later one for two seconds. */
function stallingListener() {
  const [loaded, notices]: [LoadedCode[], NoSites[]] = [[], []];
  let arrivals = 0;
  const listener: CodeListener = {
    mayArm: true,
    onLoaded(code) {
      loaded.push(code);
      code.arm(
        [...code.table.kinds.keys()].filter(
          (it) => placeOf(code.table, it).remark === "before Map.put",
        ),
      );
    },
    onNoSites(notice) {
      if (notice.why !== "foreign") notices.push(notice);
    },
    onArmedSite(_, site): Decision {
      if (arrivals++ === 0) return "again";
      loaded[0]?.arm([site]);
      return 2_000_000;
    },
  };
  return { listener, loaded, notices };
}

/** Kills the node after ten virtual seconds. */
async function run(script: string, plan: CodeSites = { agent: installedAgent() as string }) {
  const world = new World();
  const { listener, notices } = stallingListener();
  const code = new RunCode(plan);
  code.listenerOf = () => ({ ...listener, stalls: null });
  const printed: string[] = [];
  const node = new SteppedNode({
    simulation: { world, fail: (error) => expect.fail(String(error)) },
    name: "n1",
    seed: 1,
    policy: DEFAULT_POLICY,
    code,
    dataFolder: "/data",
    diskMegabytes: undefined,
    logs: [],
    launch: () => ({ command: ["sh", "-c", script], env: {}, files: {}, project }),
    observer: { onOutput: (_node, _stream, text) => void printed.push(text) },
    onEnd() {},
    onRefusal: expect.fail,
    reportDeparture: expect.fail,
  });
  try {
    await node.prepare();
    node.start();
    while (world.nowUs < 10_000_000 && world.step());
  } finally {
    await node.dispose();
  }
  return { output: printed.join(""), hash: world.hash, notices };
}
