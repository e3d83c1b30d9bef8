import { History } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import type { RunData } from "../run-data.ts";
import { PLAN, runData } from "./run-fixture.ts";
import { at, historyOf, type SyntheticFault, syntheticHistory } from "./synthetic-run.ts";

const NODES = ["n1", "n2", "n3", "n4", "n5"];
const REPRODUCE = "npx faultline run raft-kv --bug stale-read --seed 42";

const FAULTS: readonly SyntheticFault[] = [
  {
    fault: "partition",
    target: "majority",
    nodes: ["n1", "n2"],
    description: "{n1 n2} | {n3 n4 n5}",
    fromMs: 1200,
    toMs: 4100,
  },
  {
    fault: "pause",
    target: "one",
    nodes: ["n4"],
    description: "n4 paused",
    fromMs: 3300,
    toMs: 5600,
  },
  {
    fault: "kill",
    target: "leaders",
    nodes: ["n3"],
    description: "n3 killed",
    fromMs: 6400,
    toMs: 8200,
  },
  {
    fault: "partition",
    target: "leader",
    nodes: ["n2"],
    description: "{n2} | {n1 n3 n4 n5}",
    fromMs: 9300,
    toMs: 13_300,
  },
  {
    fault: "kill",
    target: "minority",
    nodes: ["n1", "n5"],
    description: "n1, n5 killed",
    fromMs: 14_000,
    toMs: 15_900,
  },
  {
    fault: "pause",
    target: "majority",
    nodes: ["n1", "n2", "n4"],
    description: "n1, n2, n4 paused",
    fromMs: 15_100,
    toMs: 16_300,
  },
  {
    fault: "partition",
    target: "bridge",
    nodes: NODES,
    description: "{n1 n2 n3} | {n3 n4 n5}",
    fromMs: 17_400,
    toMs: 19_200,
  },
];

/** A run in which a partitioned leader serves a stale read from its local state. */
export function failingRun(): RunData {
  const background = synthetic(2000, 20_000, FAULTS);
  const history = withStaleRead(background);
  const ops = indexesOf(history, "k9");
  const [order, [stuck = 0]] = [ops.filter((_, at) => at % 2 === 0 && at < 6), ops.slice(6)];
  const message = [
    "p11's write of 71 to k9 completed at 10.481 s, so later reads must return 71 or a newer value.",
    "p12's read of k9 returned 71 at 10.930 s.",
    "p13's read of k9 started at 11.212 s, after both, and returned 70.",
    "No operation wrote 70 after 71, so these operations have no valid order.",
  ].join("\n");
  return runData(history, {
    valid: false,
    reason: "Key k9 is not linearizable: 4 operations cannot be ordered.",
    bugs: ["stale-read"],
    reproduce: REPRODUCE,
    checkers: {
      linearizable: {
        valid: false,
        reason: "Key k9 is not linearizable: 4 operations cannot be ordered.",
        findings: [
          { anomaly: "nonlinearizable", key: "k9", ops, message, placement: { order, stuck } },
        ],
        details: {
          partitions: 9,
          operations: history.operations.length,
          algorithms: { wgl: 8, register: 1 },
          elapsedMs: 41,
        },
      },
      ...otherCheckers(),
    },
    incidents: [{ node: "n3", kind: "bad-output", message: "line 12: not JSON: 'hello'" }],
  });
}

export function passingRun(): RunData {
  return runData(synthetic(2000, 20_000, FAULTS), {
    valid: true,
    reason: "No violation found in 2,000 operations under partition, kill and pause.",
    checkers: {
      linearizable: { valid: true, details: { partitions: 8, operations: 2000, elapsedMs: 38 } },
      ...otherCheckers(),
    },
  });
}

/** A run in which the checker timed out and one fault did not take effect. */
export function unknownRun(): RunData {
  const faults = FAULTS.map((fault) =>
    fault.fault === "kill" ? { ...fault, outcome: "failed" as const, toMs: null } : fault,
  );
  const reason = "No kill fault was verified.";
  return runData(synthetic(400, 20_000, faults), {
    valid: "unknown",
    notTested: [
      {
        kind: "fault-not-injected",
        fault: "kill",
        message: "The fault 'kill' was never verified to be active.",
        hint: "See the fault log.",
      },
    ],
    reason: `The run is inconclusive. ${reason}`,
    checkers: {
      linearizable: { valid: "unknown", reason: "Timed out after 60 s on key k2." },
      ...otherCheckers(),
      nemesis: { valid: "unknown", reason },
    },
    problems: ["stopping n2 took longer than 5 s"],
  });
}

/** A run that the user interrupted before the first operation. */
export function interruptedRun(): RunData {
  const run = runData(new History([]), {
    valid: "unknown",
    reason: "Interrupted before any operation was recorded.",
    interrupted: true,
    checkers: {},
  });
  return { ...run, nodeLogs: [] };
}

/** A two-minute run with 100 workers. */
export function bigRun(operationCount = 50_000): RunData {
  const history = synthetic(operationCount, 120_000, FAULTS, 100);
  const run = runData(history, { valid: true, checkers: otherCheckers() });
  return { ...run, plan: { ...PLAN, concurrency: 100, timeLimitMs: 120_000 } };
}

function synthetic(
  operationCount: number,
  durationMs: number,
  faults: readonly SyntheticFault[],
  concurrency = 10,
): History {
  return syntheticHistory({
    seed: 42,
    operationCount,
    durationMs,
    concurrency,
    processStride: Math.max(concurrency, PLAN.concurrency),
    nodes: NODES,
    faults,
  });
}

/** Adds four operations on k9. Each has its own process, so it cannot conflict with the background history. */
function withStaleRead(background: History): History {
  const call = (
    process: number,
    node: string,
    f: string,
    [from, to]: readonly [number, number],
    [invoked, returned]: readonly [number | null, number],
  ): readonly Omit<Op, "index">[] => {
    const base = { process, node, f, key: "k9" };
    return [
      { ...base, type: "invoke", time: at(from), value: invoked },
      { ...base, type: "ok", time: at(to), value: returned },
    ];
  };
  return historyOf([
    ...background.ops,
    ...call(10, "n2", "write", [8.902, 8.917], [70, 70]),
    ...call(11, "n3", "write", [10.402, 10.481], [71, 71]),
    ...call(12, "n5", "read", [10.911, 10.93], [null, 71]),
    ...call(13, "n2", "read", [11.212, 11.215], [null, 70]),
  ]);
}

function indexesOf(history: History, key: string): readonly number[] {
  return history.ops.filter((op) => op.key === key).map(({ index }) => index);
}

function otherCheckers(): Record<string, CheckerResult> {
  return {
    stats: { valid: true, details: { okShare: 0.861, leastOkF: "cas" } },
    exceptions: {
      valid: true,
      details: { errors: [{ f: "cas", error: "precondition-failed", count: 112, firstIndex: 40 }] },
    },
    availability: {
      valid: true,
      details: {
        okShare: 0.861,
        longestOutageMs: 812.4,
        recoveryMedianMs: 212,
        recoveryMaxMs: 904,
      },
    },
    nemesis: { valid: true, details: { partition: { verified: 3, okDuring: 301 } } },
  };
}
