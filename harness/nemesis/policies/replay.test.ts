import { expect, test } from "vitest";
import type { FaultOutcome, FaultRecord } from "../../core/faults/faults.ts";
import type { ScheduledFault } from "../../core/faults/schedule.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import { ThreadTable } from "../../generator/context.ts";
import { createScheduledPackages } from "../packages.ts";
import { faultScheduler } from "../scheduler/scheduler.ts";
import { FakeCluster } from "../testing/fake-cluster.ts";
import { driveLanes, type VirtualLane } from "../testing/virtual-lanes.ts";
import { replay } from "./replay.ts";

const kill = (startAtMs: number, stopAtMs: number): ScheduledFault => ({
  fault: "kill",
  startAtMs,
  stopAtMs,
  value: { nodes: ["n1"] },
});

interface Given {
  readonly faults: readonly ScheduledFault[];
  readonly endMs?: number;
  readonly outcomes?: readonly FaultOutcome[];
  readonly latencyMs?: number;
}

/** The operations that the lane invoked, with their times. */
async function run({ faults, endMs, outcomes = [], latencyMs = 1 }: Given) {
  const requested: string[] = [];
  const end = endMs ?? Number.POSITIVE_INFINITY;
  const lane: VirtualLane = {
    name: "kill",
    generator: faultScheduler(
      replay({ name: "kill", start: "kill", stop: "restart" }, faults, end),
    ),
    latencyMs: () => latencyMs,
    invoke: async (f, _, timeMs): Promise<FaultRecord> => {
      const isStart = f === "kill";
      const outcome = outcomes[requested.length] ?? (isStart ? "installed" : "healed");
      requested.push(`${timeMs} ${f}`);
      const phase = isStart ? "start" : "stop";
      const facts = { fault: "kill", phase, outcome, target: "explicit", nodes: [] } as const;
      return { ...facts, description: "", evidence: null };
    },
  };
  await driveLanes([lane], 10_000);
  return requested;
}

test("tutorial: faults start and stop at their scheduled times", async () => {
  const requested = await run({ faults: [kill(500.5, 800), kill(100, 200)] });
  expect(requested).toEqual(["100 kill", "200 restart", "500.5 kill", "800 restart"]);
});

test("a fault is offered in advance, so that a waiting client generator cannot delay it", () => {
  const scheduler = faultScheduler(replay({ name: "kill", start: "kill" }, [kill(7, 9)]));
  const next = scheduler.next(new ThreadTable(["kill"]).context(0));
  expect(next).toMatchObject({ kind: "op", op: { f: "kill", time: 7 * NS_PER_MS } });
});

test("a slow driver runs late, and a fault whose stop time has passed is skipped", async () => {
  const faults = [kill(100, 200), kill(300, 400), kill(900, 1_000)];
  const requested = await run({ faults, latencyMs: 250 });
  expect(requested).toEqual(["100 kill", "350 restart", "900 kill", "1150 restart"]);
});

test("a start that was skipped needs no stop; a stop that failed is tried again", async () => {
  const faults = [kill(100, 200), kill(300, 400)];
  const requested = await run({ faults, outcomes: ["skipped", "installed", "failed"] });
  expect(requested).toEqual(["100 kill", "300 kill", "400 restart", "901 restart"]);
});

test("a fault that lasts until the end is left active", async () => {
  expect(await run({ faults: [kill(100, 1_000), kill(1_200, 1_300)], endMs: 900 })).toEqual([
    "100 kill",
  ]);
});

test("each fault type has its own lane and final heal", async () => {
  const cluster = new FakeCluster(3);
  const pause: ScheduledFault = { ...kill(0, 5), fault: "pause" };
  const packages = createScheduledPackages([kill(0, 9), pause], { cluster, seed: 1 });
  expect(packages.map(({ name }) => name)).toEqual(["kill", "pause"]);
  const lanes = packages.map(({ name, generator, nemesis }) => ({
    name,
    generator,
    invoke: nemesis.invoke.bind(nemesis),
  }));
  const ops = await driveLanes(lanes, 100);
  expect(ops.at(-1)?.time).toBeLessThanOrEqual(11 * NS_PER_MS);
  expect(cluster.acts).toContain("kill n1");
  expect(cluster.states.get("n1")).toBe("running");
});
