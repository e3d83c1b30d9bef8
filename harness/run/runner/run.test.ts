import { expect, test } from "vitest";
import type { Cluster } from "../../cluster/cluster.ts";
import { HarnessError } from "../../core/errors.ts";
import { type FaultRecord, faultRecords } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { harnessNotes, type Incident } from "../../core/history/notes.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import { sleep } from "../../core/time/waiting.ts";
import type { NodeNote } from "../../core/verdicts/blocking.ts";
import {
  clients,
  delay,
  eachThread,
  emit,
  emitEach,
  flipFlop,
  inTurn,
  untilOk,
} from "../../generator/index.ts";
import type { NemesisPackage } from "../../nemesis/package.ts";
import { runPlan } from "./run.ts";
import type { RunOptions } from "./run-options.ts";
import { VirtualClock } from "./testing/virtual-clock.ts";

interface Setup {
  readonly start?: Error;
  readonly stop?: Error | "hangs";
  readonly nemesis?: Error;
  readonly incidentAtMs?: number;
  readonly incidentKind?: Incident["kind"];
  readonly interruptAtMs?: number;
  readonly nodeNotes?: readonly NodeNote[];
  /** Nodes that can no longer start. */
  readonly damaged?: readonly string[];
  /** Nodes that have exited on their own. */
  readonly ended?: readonly string[];
  /** How long each nemesis operation takes. */
  readonly nemesisMs?: number;
  /** The number of final operations that fail before one succeeds. */
  readonly refusedFinals?: number;
  /** The period in which reads fail. */
  readonly refusesReads?: readonly [fromMs: number, toMs: number];
}

/** A run of 10 s on a cluster of two nodes that serves each read in 100 ms and has one fault that takes 300 ms. */
async function run(setup: Setup = {}, more: Partial<RunOptions> = {}) {
  const clock = new VirtualClock();
  const events: string[] = [];
  let refusals = setup.refusedFinals ?? 0;
  const interrupt = new AbortController();
  if (setup.interruptAtMs !== undefined)
    clock.schedule(setup.interruptAtMs * NS_PER_MS, () => interrupt.abort());
  const result = runPlan({
    clock,
    seed: 1,
    cluster: fakeCluster(clock, setup, events),
    concurrency: 2,
    generator: clients(
      delay(
        100,
        emitEach(() => ({ f: "read" })),
      ),
    ),
    finalGenerator: clients(emit({ f: "final" })),
    openClient: async () => ({
      close: () => events.push("client closed"),
      async invoke({ f }) {
        await sleep(clock, 100);
        const [fromMs, toMs] = setup.refusesReads ?? [0, 0];
        const nowMs = clock.now() / NS_PER_MS;
        if (f === "read" && nowMs >= fromMs && nowMs < toMs) return { type: "fail" };
        return { type: f === "final" && refusals-- > 0 ? "fail" : "ok" };
      },
    }),
    nemeses: [partitioned(clock, setup)],
    timeLimitMs: 10_000,
    recoveryMs: 3_000,
    opTimeoutMs: 1_000,
    interrupt: interrupt.signal,
    sink: () => {},
    onPhase: (phase) => events.push(phase),
    log: () => {},
    ...more,
  });
  return { history: await clock.runUntil(result), events };
}

function fakeCluster(clock: VirtualClock, setup: Setup, events: string[]): Cluster {
  return {
    nodes: ["n1", "n2"],
    processes: {
      isCorrupted: (node: string) => setup.damaged?.includes(node) === true,
      state: (node: string) => (setup.ended?.includes(node) === true ? "down" : "running"),
    },
    async start() {
      if (setup.start) throw setup.start;
      events.push("cluster started");
    },
    async stop() {
      events.push("cluster stopped");
      if (setup.stop instanceof Error) throw setup.stop;
      if (setup.stop === "hangs") await new Promise(() => {});
    },
    onIncident(listener: (incident: Incident) => void) {
      if (setup.incidentAtMs === undefined) return;
      const { incidentKind: kind = "exited" } = setup;
      const incident: Incident = { node: "n2", kind, message: "exit code 1" };
      clock.schedule(setup.incidentAtMs * NS_PER_MS, () => listener(incident));
    },
    nodeNotes: () => setup.nodeNotes ?? [],
    messageCounts: () => ({ sent: 3, delivered: 2, dropped: 1 }),
  } as unknown as Cluster;
}

function partitioned(clock: VirtualClock, setup: Setup): NemesisPackage {
  const record = (phase: "start" | "stop"): FaultRecord => ({
    fault: "cut",
    phase,
    outcome: phase === "start" ? "installed" : "healed",
    target: "one",
    nodes: ["n1"],
    description: "cut",
    evidence: null,
  });
  return {
    name: "cut",
    nemesis: {
      async invoke(f) {
        await sleep(clock, setup.nemesisMs ?? 300);
        if (setup.nemesis) throw setup.nemesis;
        return record(f === "start" ? "start" : "stop");
      },
    },
    generator: delay(
      1_000,
      flipFlop(
        emitEach(() => ({ f: "start" })),
        emitEach(() => ({ f: "stop" })),
      ),
    ),
    finalGenerator: emit({ f: "final-stop" }),
  };
}

const timesOf = (history: History, f: string): readonly number[] =>
  history.ops.filter((op) => op.f === f).map((op) => op.time / NS_PER_MS);
const problems = (history: History): readonly string[] =>
  harnessNotes(history).flatMap((note) => (note.note === "problem" ? [note.message] : []));

test("tutorial: faults, then healing while clients continue, then final operations", async () => {
  const { history, events } = await run();
  expect(events).toEqual([
    "starting",
    "cluster started",
    "faults",
    "final",
    "client closed",
    "client closed",
    "stopping",
    "cluster stopped",
  ]);
  expect(Math.max(...timesOf(history, "start"))).toBeLessThanOrEqual(7_300);
  const [hint = 0] = timesOf(history, "final-stop");
  expect(hint).toBeGreaterThan(5_000);
  expect(hint).toBeLessThanOrEqual(7_000);
  const reads = timesOf(history, "read");
  expect(reads.filter((time) => time > hint + 300).length).toBeGreaterThan(20);
  expect(Math.max(...reads)).toBeLessThanOrEqual(10_100);
  expect(timesOf(history, "final")).toHaveLength(2);
  expect(history.ops.at(-1)?.value).toEqual({
    note: "finished",
    messages: { sent: 3, delivered: 2, dropped: 1 },
  });
});

test("clients of nodes that never come back have no final operations", async () => {
  const final = clients(eachThread(emit({ f: "final" })));
  const processes = async (damaged: readonly string[], ended: readonly string[] = []) => {
    const { history } = await run({ damaged, ended }, { finalGenerator: final });
    return history.ops
      .filter(({ f, type }) => f === "final" && type === "invoke")
      .map(({ process }) => process);
  };
  expect(await processes([])).toEqual([0, 1]);
  expect(await processes(["n1"])).toEqual([1]);
  expect(await processes(["n1", "n2"])).toEqual([]);
  expect(await processes(["n1"], ["n2"])).toEqual([]);
});

test("healing may take as long as a node takes to start", async () => {
  const slow = { nemesisMs: 40_000 };
  expect(problems((await run(slow)).history)[0]).toBe("nemesis 'start': timed out after 30000 ms");
  expect(problems((await run(slow, { startMs: 20_000 })).history)).toEqual([]);
});

test("final operations wait for the first success for as long as a node may take to start", async () => {
  const finalGenerator = clients(eachThread(untilOk(emit({ f: "final" }))));
  const endsOf = async (startMs: number) => {
    const { history } = await run({ refusedFinals: 60 }, { finalGenerator, startMs });
    const ends = history.ops.filter(({ f, type }) => f === "final" && type !== "invoke");
    return new Set(ends.map(({ type }) => type));
  };
  expect(await endsOf(0)).toEqual(new Set(["fail"]));
  expect(await endsOf(20_000)).toEqual(new Set(["fail", "ok"]));
});

test("clients continue after the time limit until the system has recovered, up to a limit", async () => {
  const lastReadMs = async (recoversAtMs: number) => {
    const { history } = await run(
      { refusesReads: [5_000, recoversAtMs] },
      { recoveryWaitMs: 15_000 },
    );
    return Math.max(...timesOf(history, "read"));
  };
  expect(await lastReadMs(8_000)).toBeLessThanOrEqual(10_100);
  expect(await lastReadMs(14_000)).toBeCloseTo(14_200, -3);
  expect(await lastReadMs(1e9)).toBeCloseTo(25_000, -3);
});

test("final operations back off while they fail", async () => {
  const finalGenerator = clients(eachThread(untilOk(emit({ f: "final" }))));
  const { history } = await run({ refusedFinals: 1e9 }, { finalGenerator, startMs: 20_000 });
  const attempts = history.operations.filter(({ invoke }) => invoke.f === "final");
  expect(attempts.length).toBeGreaterThan(20);
  expect(attempts.length).toBeLessThan(120);
});

test("final operations continue past their timeout for as long as they succeed", async () => {
  const finalGenerator = clients(inTurn(100, () => untilOk(emit({ f: "final" }))));
  const { history } = await run({}, { finalGenerator, finalTimeoutMs: 500 });
  expect(history.operations.filter(({ invoke }) => invoke.f === "final")).toHaveLength(100);
});

test("an interrupt ends the workload and faults, heals, and keeps the history", async () => {
  const { history, events } = await run({ interruptAtMs: 2_050 });
  expect(events).toContain("healing");
  expect(events).not.toContain("final");
  expect(timesOf(history, "final-stop")).toHaveLength(2);
  expect(Math.max(...timesOf(history, "read"))).toBeLessThanOrEqual(2_300);
  expect(harnessNotes(history).map((note) => note.note)).toEqual(["interrupted", "finished"]);
});

test("a failing nemesis prevents neither the run nor healing", async () => {
  const { history } = await run({ nemesis: new Error("iptables: Permission denied") });
  expect(problems(history)[0]).toBe("nemesis 'start': iptables: Permission denied");
  expect(timesOf(history, "final-stop")).toHaveLength(2);
  expect(timesOf(history, "final")).toHaveLength(2);
});

test.each([
  ["fails", new Error("EBUSY"), "stopping the cluster failed: EBUSY"],
  ["hangs", "hangs" as const, "the cluster did not stop within 15000 ms"],
])("a teardown that %s adds a note and keeps the history", async (_, stop, message) => {
  const { history } = await run({ stop });
  expect(problems(history)).toEqual([message]);
  expect(timesOf(history, "final")).toHaveLength(2);
});

test("a generator that throws ends the run early, and the history is kept", async () => {
  const broken = {
    next() {
      throw new Error("no key left");
    },
    update: () => broken,
  };
  const { history, events } = await run({}, { generator: broken as never });
  expect(problems(history)).toEqual(["the run ended early: no key left"]);
  expect(events).toContain("cluster stopped");
});

test("a node that crashes on its own is noted at that time", async () => {
  const { history } = await run({ incidentAtMs: 1_234 });
  expect(timesOf(history, "incident")).toEqual([1_234]);
  expect(problems(history)).toEqual([]);
});

test("an infrastructure failure is reported as a harness problem", async () => {
  const { history } = await run({ incidentAtMs: 1_234, incidentKind: "infrastructure" });
  expect(problems(history)).toEqual(["exit code 1"]);
});

test("a cluster that does not start is an error, and is still stopped", async () => {
  const setup = { start: new HarnessError("n1 exited with code 1") };
  const clock = new VirtualClock();
  const events: string[] = [];
  const options = { clock, cluster: fakeCluster(clock, setup, events), onPhase() {}, sink() {} };
  await expect(clock.runUntil(runPlan(options as unknown as RunOptions))).rejects.toThrow(
    "n1 exited",
  );
  expect(events).toEqual(["cluster stopped"]);
});

test("a nemesis operation in progress is recorded when an invariant violation ends the run", async () => {
  const clock = new VirtualClock();
  const record: FaultRecord = {
    fault: "cut",
    phase: "start",
    outcome: "skipped",
    target: "one",
    nodes: ["n1"],
    description: "cut, under way",
    evidence: null,
    effect: { nodes: ["n1"] },
  };
  const { nemesis, ...package_ } = partitioned(clock, {});
  const { history } = await run(
    {},
    {
      nemeses: [{ ...package_, nemesis: { ...nemesis, underWay: () => ({ f: "start", record }) } }],
      watch: {
        hash: () => "h",
        eventCount: () => 0,
        onBreach: (listener) => listener({ name: "broken", message: "broken", node: "n1" }),
      },
    },
  );
  expect(faultRecords(history).map((each) => each.record)).toEqual([record]);
});

test("a run that is short of memory heals its fault, shows recovery and makes its final reads", async () => {
  const short = new AbortController();
  const sink = (op) => op.value?.outcome === "installed" && short.abort();
  const { history } = await run({}, { memoryShort: short.signal, sink, timeLimitMs: 3_600_000 });
  const notes = harnessNotes(history).map(({ note }) => note);
  expect(notes).toEqual(["memory-short", "final-phase", "finished"]);
  const [heal] = timesOf(history, "final-stop");
  expect(faultRecords(history).map(({ record }) => record.outcome)).toEqual([
    "installed",
    "healed",
  ]);
  expect(timesOf(history, "read").filter((time) => time > heal).length).toBeGreaterThan(20);
  expect(timesOf(history, "final")).toHaveLength(2);
  expect(history.endNs).toBeLessThan(10e9);
});
