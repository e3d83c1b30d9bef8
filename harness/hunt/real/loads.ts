// Chooses the workloads of a run and their load. A few workloads run throughout, so that every fault meets all of them.
// Each phase adds one more with an extreme load.

import { type Workload, writeOnce } from "../../../workloads/registry.ts";
import type { ClientGroup } from "../../core/plans/client-groups.ts";
import type { LoadShape } from "../../core/plans/load.ts";
import { DEFAULT_TRANSACTION_SHAPE, type Plan } from "../../core/plans/plan.ts";
import type { Choices } from "./choices.ts";

export type GroupLoad = Omit<ClientGroup, "firstKey" | "fromMs" | "untilMs">;

export interface LoadSituation {
  readonly choices: Choices;
  readonly workloads: readonly Workload[];
  /** The workload whose writes the audit reads, if there is an audit. */
  readonly audited: Workload | undefined;
  /** The number of nodes that clients connect to. */
  readonly nodeCount: number;
  /** The system's usual rate. */
  readonly rate: number;
  readonly shapes: readonly LoadShape[];
}

const STEADY_WORKLOADS = 3;
/** A burst sends this many times the usual rate, which is about as much as a server takes. */
const BURST_FACTOR = 15;

/** The first workload of a run. One that cannot share its keys or its cluster can run only in this place. */
export function mainWorkload({ choices, workloads }: LoadSituation): Workload {
  const weightOf = (it: Workload): number => {
    if (it.keys === "any") return 1 / workloads.length;
    // A workload tests little by itself if another one sends all of its requests, and more.
    const isCovered = workloads.some(
      ({ requests }) =>
        requests.length > it.requests.length && it.requests.every((one) => requests.includes(one)),
    );
    return isCovered ? 0.5 : it.keys === "own" ? (it.requests.length - 1) ** 2 : 1;
  };
  return choices.pickNamed("main workload", workloads, weightOf);
}

/** The loads that last for the whole run, starting with that of the main workload. */
export function steadyLoads(at: LoadSituation, main: Workload): readonly GroupLoad[] {
  const { audited, choices, nodeCount, rate } = at;
  const chosen = new Set([main, audited ?? main]);
  const left = () => at.workloads.filter((it) => it.keys === "any" && !chosen.has(it));
  while (chosen.size <= STEADY_WORKLOADS && left().length > 0)
    chosen.add(choices.pickNamed("steady workload", left(), (it) => weightOf(at, it)));
  return [...chosen].map((workload) => ({
    workload: workload.name,
    keyCount: 3,
    // No phase can add load to a workload with its own keys.
    ...(workload.keys === "own"
      ? { concurrency: Math.max(12, 4 * nodeCount), rate: Math.max(rate, 200) }
      : { concurrency: Math.max(3, nodeCount), rate: rate / (2 * chosen.size) }),
  }));
}

/** The additional load of one phase, or null if no workload can run twice. */
export function phaseLoad(at: LoadSituation, theme: string, needsBurst: boolean): GroupLoad | null {
  const { audited, choices, nodeCount, rate, shapes } = at;
  if (audited === writeOnce && (needsBurst || choices.share(`burst in ${theme}`, 0.15))) {
    const isLarge =
      !needsBurst && shapes.includes("valueSize") && choices.share("large burst", 0.5);
    return {
      workload: audited.name,
      keyCount: 1,
      concurrency: Math.max(48, nodeCount),
      ...(isLarge ? { rate, load: { valueSize: 8_000 } } : { rate: BURST_FACTOR * rate }),
    };
  }
  const repeatable = at.workloads.filter((it) => it.keys === "any" && it !== writeOnce);
  if (repeatable.length === 0) return null;
  const workload = choices.pickNamed(`workload in ${theme}`, repeatable, (it) => weightOf(at, it));
  return extremeLoad(at, workload, theme);
}

/** The load of a workload that has the cluster to itself. Each operation of a template starts a process. */
export function loneLoad(
  at: LoadSituation,
  workload: Workload,
  { concurrency, keyCount }: Plan,
): GroupLoad {
  const isUsual = workload.template || at.choices.share("usual load", 1 / 3);
  if (isUsual) return { workload: workload.name, concurrency, keyCount, rate: at.rate };
  const load = extremeLoad(at, workload, "a run");
  return { ...load, concurrency: Math.max(concurrency, load.concurrency) };
}

/** Races need several things at once, such as many clients and slow transactions, so each shape sets them together. */
function extremeLoad(at: LoadSituation, { name, requests }: Workload, topic: string): GroupLoad {
  const { choices, nodeCount, rate, shapes } = at;
  const { stream } = choices;
  const hasTransactions = requests.includes("txn");
  const weights = {
    "hot keys": 2,
    "many keys": 1,
    "long transactions": hasTransactions ? 4 : 0,
    "large values": shapes.includes("valueSize") && requests.includes("write") ? 1 : 0,
  };
  const names = ["hot keys", "many keys", "long transactions", "large values"] as const;
  const common = { workload: name, concurrency: Math.max(9, 2 * nodeCount), rate: 2 * rate };
  switch (choices.pick(`load of ${name} in ${topic}`, names, (it) => weights[it])) {
    case "hot keys":
      return { ...common, keyCount: stream.between(2, 4) };
    case "many keys": {
      const transactions = { ...DEFAULT_TRANSACTION_SHAPE, keyDistribution: "uniform" } as const;
      return { ...common, keyCount: 16, concurrency: 2 * common.concurrency, transactions };
    }
    case "long transactions": {
      // With few writes to each key, many of them are inserts, which take other locks than updates.
      const shape = { maxLength: stream.between(5, 7), maxWritesPerKey: stream.pick([3, 4, 8]) };
      const statementPauseMs = stream.pick([50, 100]);
      return {
        workload: name,
        concurrency: Math.max(32, nodeCount),
        rate: 5 * rate,
        keyCount: stream.between(5, 10),
        transactions: { ...DEFAULT_TRANSACTION_SHAPE, ...shape },
        ...(shapes.includes("statementPause") && { load: { statementPauseMs } }),
      };
    }
    case "large values":
      return {
        ...common,
        rate: rate / 2,
        keyCount: 5,
        load: { valueSize: stream.pick([5_000, 20_000]) },
      };
  }
}

/** The system's first workload is its best test, and list-append shows the anomalies of all other transactions. */
function weightOf({ workloads }: LoadSituation, workload: Workload): number {
  return workload === workloads[0] || workload.name === "list-append" ? workloads.length : 1;
}
