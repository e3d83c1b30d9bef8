import { expect, test } from "vitest";
import { parseRunFlags } from "../../cli/run-flags.ts";
import { builtInPlan } from "../testing/built-in.ts";
import { ALL_CAPABILITIES } from "./plan.ts";
import { updatedReproduceCommand } from "./updated-command.ts";

const DATE = new Date("2026-11-20T10:00:00Z");

/** The plan for these flags, with the CLI's defaults. */
function plan(flags: Readonly<Record<string, unknown>>) {
  return builtInPlan(parseRunFlags({ json: false, ...flags }), 7, DATE, ALL_CAPABILITIES);
}

test("tutorial: a system and nothing else", () => {
  expect(plan({ system: "raft-kv" })).toMatchObject({
    system: "raft-kv",
    workload: "register",
    driver: "local",
    seed: 7,
    concurrency: 10,
    nodes: ["n1", "n2", "n3", "n4", "n5"],
    faults: ["partition", "kill", "pause", "power-loss", "packet"],
    timeLimitMs: 20_000,
    startedAt: "2026-11-20T10:00:00.000Z",
    reproduce: "npx faultline run raft-kv --seed 7",
  });
});

test("the command that repeats a run has every non-default flag, quoted for the shell", () => {
  const { reproduce } = plan({
    bin: "./my node",
    "--": ["--verbose", "it's"],
    workload: "echo",
    nemesis: "kill",
    rate: "250",
    loss: "2.5",
    timeLimit: 5,
    testCount: 9,
    out: "elsewhere",
  });
  expect(reproduce).toBe(
    "npx faultline run --bin './my node' -w echo --faults kill --rate 250 --loss 2.5 --time-limit 5" +
      ` --seed 7 -- --verbose 'it'\\''s'`,
  );
});

test("a --bin program gets no faults by default, and a name that is safe for a folder", () => {
  expect(plan({ bin: "../a b/node.py" })).toMatchObject({
    system: "node.py",
    faults: [],
    workload: "register",
    binary: { path: "../a b/node.py", args: [] },
  });
});

test("a --bin program gets Maelstrom's default load, unless flags override it", () => {
  const bare = plan({ bin: "./node" });
  expect(bare).toMatchObject({
    rate: 5,
    timeLimitMs: 60_000,
    concurrency: 5,
    nemesisIntervalMs: 10_000,
    keyCount: 5,
    reproduce: "npx faultline run --bin ./node --seed 7",
  });
  expect(plan({ bin: "./node", workload: "txn-list-append" }).keyCount).toBe(10);
  const busy = plan({ bin: "./node", rate: 200, timeLimit: 20, concurrency: "2n" });
  expect(busy).toMatchObject({ rate: 200, timeLimitMs: 20_000, concurrency: 10 });
  expect(busy.reproduce).toContain(" --concurrency 2n --rate 200 --time-limit 20 ");
});

test("an old stored command gets the flags that it needs today, and a current one is unchanged", () => {
  const today = plan({ bin: "./node", rate: 200, nemesisInterval: 5, "--": ["--rate", "9"] });
  expect(updatedReproduceCommand(today)).toBe(today.reproduce);
  const before = { ...today, reproduce: "npx faultline run --bin ./node --seed 7 -- --rate 9" };
  expect(updatedReproduceCommand(before)).toBe(
    "npx faultline run --bin ./node --fault-interval 5 --rate 200 --seed 7 -- --rate 9",
  );
  const builtIn = plan({ system: "raft-kv", rate: 9 });
  expect(updatedReproduceCommand({ ...builtIn, reproduce: "x --seed 7" })).toBe("x --seed 7");
});

test("the nodes of a --bin program get Maelstrom's names and timeouts", () => {
  const nodesOf = (flags) => plan({ bin: "./node", ...flags }).nodes;
  expect(nodesOf({})).toEqual(["n1", "n2", "n3", "n4", "n5"]);
  expect(nodesOf({ nodeCount: "2" })).toEqual(["n0", "n1"]);
  expect(nodesOf({ nodes: "a, b2" })).toEqual(["a", "b2"]);
  expect(plan({ system: "raft-kv", nodeCount: 2 }).nodes).toEqual(["n1", "n2"]);
  for (const nodes of ["a,a", "c7", "lin-kv", "../a", ""])
    expect(() => nodesOf({ nodes })).toThrow("is not a valid node name");
  expect(() => nodesOf({ nodes: "a", nodeCount: 1 })).toThrow("--nodes a");
  expect(() => plan({ system: "raft-kv", nodes: "a" })).toThrow("--nodes a");

  const registers = plan({ bin: "./node", initTimeout: "30" });
  expect(registers).toMatchObject({ callTimeoutMs: 1_000, initTimeoutMs: 30_000 });
  expect(registers.reproduce).toContain(" --init-timeout 30 ");
  expect(plan({ bin: "./node", workload: "echo" }).callTimeoutMs).toBe(5_000);
  expect(plan({ system: "raft-kv", workload: "echo" }).callTimeoutMs).toBe(1_000);
  expect(() => plan({ system: "raft-kv", initTimeout: 9 })).toThrow("--init-timeout 9");
});

test("network faults are skipped for a single node of a --bin program", () => {
  const alone = plan({ bin: "./node", nodeCount: 1, nemesis: "partition,pause" });
  expect(alone.faults).toEqual(["pause"]);
  expect(alone.leftOutFaults).toEqual([
    { fault: "partition", why: "a single node has no links to other nodes" },
  ]);
});

test("an upgrade to the nodes' initial version is rejected", () => {
  const etcd = { system: "etcd", nemesis: "upgrade" };
  expect(plan({ ...etcd, set: ["version=3.4.16,upgrade=installed"] }).faults).toEqual(["upgrade"]);
  for (const set of ["upgrade=installed", "version=3.4.16,upgrade=3.4.16"])
    expect(() => plan({ ...etcd, set: [set] })).toThrow(/already start with version/);
});

test("a fault requested by name may be one that the system does not claim to tolerate", () => {
  const registers = { system: "quorum-kv", set: ["conflict=abd"] };
  expect(plan({ ...registers, nemesis: "kill,membership" })).toMatchObject({
    faults: ["kill", "membership"],
    faultsBeyondClaim: ["membership"],
  });
  expect(plan({ ...registers, nemesis: "kill" }).faultsBeyondClaim).toBeUndefined();
});

test("corruption is bounded by default, and unbounded corruption is beyond every claim", () => {
  const corrupted = { system: "raft-kv", nemesis: "corruption,kill" };
  const bounded = plan(corrupted);
  expect([bounded.unboundedDamage, bounded.faultsBeyondClaim]).toEqual([undefined, undefined]);
  const unbounded = plan({ ...corrupted, unboundedDamage: true });
  expect(unbounded).toMatchObject({ unboundedDamage: true, faultsBeyondClaim: ["corruption"] });
  expect(unbounded.reproduce).toContain(" --faults corruption,kill --unbounded-corruption ");
  expect(() => plan({ system: "raft-kv", nemesis: "all", unboundedDamage: true })).toThrow(
    "--unbounded-corruption has no effect",
  );
});

test("concurrency is a number of clients, or of clients per node", () => {
  expect(plan({ system: "raft-kv", concurrency: "3n", nodeCount: "4" }).concurrency).toBe(12);
  expect(plan({ system: "raft-kv", concurrency: 3 }).concurrency).toBe(3);
});

test("percentages become parts per million, and high latency raises the client timeout", () => {
  const slow = plan({ system: "raft-kv", loss: 0.5, latency: 300, latencyDist: "exponential" });
  expect(slow).toMatchObject({
    lossPpm: 5_000,
    callTimeoutMs: 3_000,
    latency: { kind: "exponential", meanMs: 300 },
  });
});

test("bugs and settings, repeated or in a list", () => {
  const { bugs, settings } = plan({
    system: "raft-kv",
    bug: ["stale-read,forget-vote", "ack-before-sync"],
    set: ["heartbeat-ms=20", "election-timeout-ms=200"],
  });
  expect(bugs).toEqual(["stale-read", "forget-vote", "ack-before-sync"]);
  expect(settings).toEqual({ "heartbeat-ms": "20", "election-timeout-ms": "200" });
});

test("settings choose the workload, and an incompatible workload is rejected", () => {
  const workload = (set: string) => plan({ system: "quorum-kv", set }).workload;
  expect(workload("r=1")).toBe("sessions");
  expect(workload("conflict=siblings")).toBe("siblings");
  expect(workload("value=or-set")).toBe("crdt");
  const given = { system: "quorum-kv", set: "value=g-set", workload: "sessions" };
  expect(() => plan(given)).toThrow(/supports the workload crdt or set, not sessions/);
});
