import { describe, expect, test } from "vitest";
import type { FaultName, FaultOutcome } from "../../../core/faults/faults.ts";
import { NS_PER_MS } from "../../../core/ids.ts";
import { ThreadTable } from "../../../generator/context.ts";
import type { GeneratorEvent } from "../../../generator/generator.ts";
import { until } from "../../../run/runner/until.ts";
import type { Fault } from "../../fault.ts";
import { FAULTS } from "../../faults/registry.ts";
import { faultScheduler } from "../../scheduler/scheduler.ts";
import { inEpisodes } from "../interpreter.ts";
import { forSingleRun } from "./single-run.ts";

const faultNamed = (name, more = {}) => ({ ...FAULTS.find((it) => it.name === name), ...more });
const PARTITION = faultNamed("partition", { targets: ["leader-minority", "followers", "halves"] });
const KILL = faultNamed("kill", { targets: ["followers", "leader", "all"] });
const CORRUPTION = faultNamed("corruption", { start: "corrupt" });

interface Story {
  readonly faults?: readonly Fault[];
  readonly seed?: number;
  readonly endMs?: number;
  readonly intervalMs?: number;
  readonly failoverMs?: number;
  readonly rejoinMs?: number;
  /** Whether a client operation that starts at this time succeeds. */
  readonly serves?: (inPlace: readonly FaultName[], timeMs: number) => boolean;
  /** How long nodes take to restart. Default: 0. */
  readonly healMs?: number;
  /** The outcome of a start operation. Default: installed. */
  readonly start?: (fault: FaultName, timeMs: number) => FaultOutcome;
}

const RECORD = { fault: "", phase: "start", target: "", nodes: [], description: "" };

interface Deed {
  readonly atMs: number;
  readonly f: string;
  readonly target: string | null;
}

/** Runs the scheduler for 20 s of virtual time, with a client that alternates reads and writes every 10 ms. */
function play({
  healMs = 0,
  endMs = 20_000,
  failoverMs,
  faults = [PARTITION, KILL],
  intervalMs = 5_000,
  rejoinMs,
  seed = 1,
  serves = () => true,
  start = () => "installed",
}: Story = {}): readonly Deed[] {
  const table = new ThreadTable([0, ...faults.map(({ name }) => name)]);
  const events: Deed[] = [];
  const inPlace = new Set<FaultName>();
  let heals: GeneratorEvent[] = [];
  const endNs = () => endMs * NS_PER_MS;
  const options = { seed, intervalMs, endNs, faults, failoverMs, rejoinMs, failovers: null };
  let generator = until(endNs, faultScheduler(inEpisodes(forSingleRun(options), options)));
  const notify = (event: GeneratorEvent): void => {
    generator = generator.update(table.context(event.time), event);
  };
  for (let ms = 0; ms <= endMs + 1_000; ms++) {
    const time = ms * NS_PER_MS;
    if (ms % 10 === 0) {
      const f = ms % 20 === 0 ? "read" : "write";
      notify({ thread: 0, type: "invoke", time, f });
      notify({ thread: 0, type: serves([...inPlace], ms) ? "ok" : "fail", time, f });
    }
    for (const heal of heals) if (heal.time === time) notify(heal);
    heals = heals.filter((heal) => heal.time > time);
    for (;;) {
      const next = generator.next(table.context(time));
      if (next.kind === "done") return events;
      generator = next.rest;
      if (next.kind === "pending" || next.op.kind !== "invoke") break;
      const { f, thread, value } = next.op;
      const fault = thread as FaultName;
      const isStart = faults.some((each) => each.start === f);
      const outcome = isStart ? start(fault, ms) : "healed";
      const target = (value as { target?: string } | null)?.target ?? null;
      events.push({ atMs: ms, f, target });
      if (outcome === "installed") inPlace.add(fault);
      if (outcome === "healed") inPlace.delete(fault);
      const event: GeneratorEvent = {
        thread,
        type: "info",
        time,
        f,
        value: { ...RECORD, outcome },
      };
      if (isStart || healMs === 0) notify(event);
      else heals.push({ ...event, time: time + healMs * NS_PER_MS });
    }
  }
  return events;
}

const starts = (events: readonly Deed[], f: string) => events.filter((action) => action.f === f);

test("tutorial: the first episode isolates the leader for longer than an election takes", () => {
  const [partitioned, heal] = play();
  expect(partitioned).toMatchObject({ f: "start-partition", target: "leader-minority" });
  expect(heal?.f).toBe("stop-partition");
  expect((heal?.atMs ?? 0) - (partitioned?.atMs ?? 0)).toBeGreaterThanOrEqual(1_000);
});

test("each fault type occurs once or twice per interval, and nothing starts after the end", () => {
  const events = play();
  for (const f of ["start-partition", "kill"]) {
    const count = starts(events, f).length;
    expect(count).toBeGreaterThanOrEqual(3);
    expect(count).toBeLessThanOrEqual(8);
  }
  expect(events.at(-1)?.atMs).toBeLessThan(20_000);
});

test("an episode waits until operations succeed again", () => {
  // The first episode is a partition followed by a crash.
  const healedMs = play()[3]?.atMs ?? 0;
  const outageMs = 600;
  const [, , , , next] = play({ serves: (_, ms) => ms < healedMs || ms > healedMs + outageMs });
  expect(next?.atMs).toBeGreaterThan(healedMs + outageMs);
});

test("even with a short interval, a fault outlasts an election so that operations can succeed", () => {
  const story = { faults: [{ ...KILL, targets: ["leader"] }], intervalMs: 1_000, endMs: 4_500 };
  const killedMs = play(story)[0]?.atMs ?? 0;
  const serves = (inPlace: readonly FaultName[], ms: number) =>
    inPlace.length === 0 || ms > killedMs + 900;
  const restartedMs = play({ ...story, serves })[1]?.atMs ?? 0;
  expect(restartedMs).toBeGreaterThan(killedMs + 900);
});

test("with a slow failover, a partition lasts until the new leader is found, and no longer", () => {
  const partitionMs = play({ faults: [PARTITION] })[0]?.atMs ?? 0;
  const serves = (inPlace: readonly FaultName[], ms: number) =>
    inPlace.length === 0 || ms > partitionMs + 6_000;
  const healedMs = (failoverMs?: number) =>
    play({ faults: [PARTITION], serves, failoverMs })[1]?.atMs ?? 0;
  expect(healedMs(10_000) - partitionMs).toBeGreaterThan(6_000);
  expect(healedMs(10_000) - partitionMs).toBeLessThan(6_100);
  expect(healedMs() - partitionMs).toBeLessThan(6_000);
});

test("a run that is too short for its episodes injects each fault on few nodes", () => {
  const [first, , second] = play({ endMs: 4_500 });
  expect([first.f, second.f].toSorted()).toEqual(["kill", "start-partition"]);
  expect([first.target, second.target]).toEqual(["followers", "followers"]);
});

test("all nodes are killed in each run, even if nodes restart slowly and no operation succeeds during a kill", () => {
  const faults = [faultNamed("kill", { targets: ["one", "minority", "majority", "all"] })];
  for (let seed = 0; seed < 5; seed++) {
    const story = {
      faults,
      seed,
      healMs: 4_000,
      endMs: 40_000,
      serves: (active) => active.length === 0,
    };
    expect(starts(play(story), "kill").map(({ target }) => target)).toContain("all");
  }
});

test("corruption waits until all other faults have been injected", () => {
  const events = play({ faults: [CORRUPTION, PARTITION, KILL] }).map(({ f }) => f);
  expect(events.slice(0, events.indexOf("corrupt"))).toEqual(
    expect.arrayContaining(["start-partition", "kill"]),
  );
});

test("a partition that follows a pause waits until the pause is active, and outlasts it", () => {
  const events = play({
    faults: [PARTITION, faultNamed("pause")],
    serves: (active) => !active.includes("pause"),
  });
  expect(events.slice(0, 4).map(({ f }) => f)).toEqual([
    "pause",
    "start-partition",
    "resume",
    "stop-partition",
  ]);
});

test("links are degraded only after the nodes that crashed before are back", () => {
  const events = play({ faults: [KILL, faultNamed("packet")], healMs: 700 });
  const [, restart, slow] = events;
  expect([restart.f, slow.f]).toEqual(["restart", "start-packet"]);
  expect(slow.atMs - restart.atMs).toBeGreaterThanOrEqual(700);
});

test("a start that found no eligible node is retried soon", () => {
  let refusals = 0;
  const [first, second, third] = play({
    start: () => (refusals++ < 2 ? "skipped" : "installed"),
  });
  expect([first, second, third].map((action) => action?.f)).toEqual(
    Array.from({ length: 3 }, () => "start-partition"),
  );
  expect((third?.atMs ?? 0) - (first?.atMs ?? 0)).toBeLessThan(500);
});

describe("with writes in flight", () => {
  test("nodes are killed a moment after a write was acknowledged", () => {
    const kills = Array.from({ length: 10 }, (_, seed) => starts(play({ seed }), "kill")).flat();
    expect(kills.length).toBeGreaterThan(20);
    // One is at 10, 30, 50 ms and so on.
    for (const { atMs } of kills) expect((atMs + 10) % 20).toBeLessThanOrEqual(4);
  });
});

test("in a leaderless system, nodes crash repeatedly, each time after the previous ones are back", () => {
  const equals = { ...KILL, targets: ["one", "minority", "majority", "all"] };
  const [first, back, second, backAgain] = play({ faults: [equals] });
  expect([first, back, second, backAgain].map((action) => action?.f)).toEqual([
    "kill",
    "restart",
    "kill",
    "restart",
  ]);
  expect((second?.atMs ?? 0) - (first?.atMs ?? 0)).toBeLessThan(1_000);
});

test("with slow nodes, an episode does not repeat a fault before all types have occurred", () => {
  const targets = ["one", "minority", "majority", "all"];
  const pause: Fault = faultNamed("pause");
  const faults = [PARTITION, KILL, pause].map((fault) => ({ ...fault, targets }));
  const events = play({ faults, healMs: 6_000, endMs: 30_000 });
  const begun = events.filter(({ f }) => faults.some(({ start }) => start === f));
  const kinds = begun.slice(0, 3).map(({ f }) => f);
  expect(kinds.toSorted()).toEqual(["kill", "pause", "start-partition"]);
});

test("the same seed gives the same schedule, and a different seed a different one", () => {
  expect(play({ seed: 3 })).toEqual(play({ seed: 3 }));
  expect(play({ seed: 3 })).not.toEqual(play({ seed: 4 }));
});

test("when nodes rejoin slowly, each fault type is survived first, and the next fault waits for them", () => {
  const [first, healed, second] = play({ rejoinMs: 3_000, endMs: 40_000 });
  expect([first.f, second.f]).toEqual(["start-partition", "kill"]);
  expect([first.target, second.target]).toEqual(["followers", "followers"]);
  expect(second.atMs - healed.atMs).toBeGreaterThanOrEqual(3_000);
});
