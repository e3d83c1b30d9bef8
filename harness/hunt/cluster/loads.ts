// Chooses the workloads of a run and their load. A few workloads run throughout, so that every fault meets all of them.
// Each phase adds one more with an extreme load.

import { ranges, rows, type Workload, writeOnce } from "../../../workloads/registry.ts";
import type { ClientGroup } from "../../core/plans/client-groups.ts";
import type { LoadShape } from "../../core/plans/load.ts";
import { DEFAULT_TRANSACTION_SHAPE, type Plan } from "../../core/plans/plan.ts";
import { logUniform } from "../../core/random.ts";
import type { Choices } from "./choices.ts";
import type { Observation } from "./observe.ts";

export type GroupLoad = Omit<ClientGroup, "firstKey" | "fromMs" | "untilMs">;

export interface LoadSituation {
  readonly choices: Choices;
  readonly workloads: readonly Workload[];
  /** The workload whose writes the audit reads, if there is an audit. */
  readonly audited: Workload | undefined;
  /** The number of nodes that clients connect to. */
  readonly nodeCount: number;
  /** 1, or less while the system cannot keep up with its usual load. */
  readonly scale: number;
  /** 1, or less while the largest tables take too long to fill. */
  readonly tableScale: number;
  /** The system's usual rate, times `scale`. */
  readonly rate: number;
  readonly shapes: readonly LoadShape[];
  readonly allowsSpares: boolean;
  readonly isSimulated: boolean;
}

const ROTATING_WORKLOADS = 2;
/** Many servers accept 100 connections. All clients may connect to the leader. */
const MOST_CLIENTS = { ofPhase: 32, withSpares: 48 } as const;
/** A burst sends this many times the usual rate, which is about as much as a server takes. */
const BURST_FACTOR = 15;
const ROWS = { most: 100_000, mostInPhase: 3_000, mostBytes: 20_000_000 } as const;

export const LEAST_SCALE = 1 / 16;
/** About a tenth of a long run. */
const PRELOAD_MS = 10_000;

/** An overwhelmed cluster has no leader to aim at and no write to lose. The load falls at once, and returns in steps. */
export function nextScale(scale: number, { faults, servedShare = 1 }: Observation): number {
  if (servedShare >= 0.5) return Math.min(1, 2 * scale);
  // Repeated crashes alone can fail nearly all requests.
  const isDueToFaults = faults.length > 1;
  return isDueToFaults ? scale : Math.max(LEAST_SCALE, scale / 4);
}

/** Faults wait until the tables are full, so a slow preload takes their time. */
export function nextTableScale(
  scale: number,
  { groups = [] }: Plan,
  { preloadMs }: Observation,
): number {
  if (!preloadMs) return scale;
  const rowCount = Math.max(0, ...groups.map((it) => it.load?.rowCount ?? 0));
  // A short preload consists mostly of fixed costs, so only a slow one shows the time for a row.
  const filled = preloadMs > PRELOAD_MS ? rowCount / ROWS.most : scale;
  return Math.max(LEAST_SCALE, Math.min(1, 2 * scale, (filled * PRELOAD_MS) / preloadMs));
}

/**
 * The first workload of a run. One that cannot share its keys or its cluster can run only in this place.
 * @param kind one with so few runs that it needs turns of its own.
 */
export function mainWorkload(at: LoadSituation, mayShare: boolean, kind?: string): Workload {
  const host = at.workloads.find((it) => it.keys === "own") ?? at.workloads.find((it) => it.keys);
  const options = at.workloads.filter((it) => !mayShare || it.keys !== "any" || it === host);
  return inTurn(at, kind ? `main workload of ${kind}` : "main workload", options);
}

/**
 * The loads that last for the whole run, starting with that of the main workload.
 * @param isWide whether it has all workloads with lasting state. Otherwise they take turns with the others.
 */
export function steadyLoads(
  at: LoadSituation,
  main: Workload,
  isWide = true,
): readonly GroupLoad[] {
  const { audited = main, nodeCount, rate } = at;
  const shared = at.workloads.filter((it) => it.keys === "any");
  // Each read of a register can show a stale value, and its responses do not grow.
  const arriving = shared.find((it) => it.name === "register") ?? shared.find(isStateless);
  const chosen = new Set([main, audited, arriving ?? main]);
  // Any fault can bring a deleted key back, long after its delete.
  const lasting = shared.filter((it) => it.keepsSessions).concat(ranges, rows);
  for (const workload of isWide ? lasting : []) if (shared.includes(workload)) chosen.add(workload);
  const left = () => shared.filter((it) => !chosen.has(it));
  const rotating = at.isSimulated ? 1 : ROTATING_WORKLOADS;
  for (let count = 0; count < rotating && left().length > 0; count++)
    chosen.add(inTurn(at, "steady workload", left()));
  return [...chosen].map((workload) => {
    if (workload === rows) return lastingRows(at);
    const load = { workload: workload.name, keyCount: 3, concurrency: Math.max(3, nodeCount) };
    if (workload === arriving) return withSpares(at, { ...load, rate });
    if (workload.keys !== "own") return { ...load, rate: rate / chosen.size };
    // No phase can add load to a workload with its own keys. But a cluster that is always saturated hides brief states.
    const own = shared.length > 0 ? rate / 2 : spread(at, rate, 4 * rate);
    return { ...load, concurrency: 4 * load.concurrency, rate: own };
  });
}

/** The additional load of one phase, or null if no workload can run twice. */
export function phaseLoad(at: LoadSituation, theme: string, needsBurst: boolean): GroupLoad | null {
  const { audited, choices, nodeCount, rate, shapes } = at;
  if (audited === writeOnce && (needsBurst || choices.share(`burst in ${theme}`, 0.15))) {
    const isLarge =
      !needsBurst && shapes.includes("valueSize") && choices.share("large burst", 0.5);
    const concurrency = Math.max(MOST_CLIENTS.ofPhase, nodeCount);
    const burst = { workload: audited.name, keyCount: 1, concurrency, rate: BURST_FACTOR * rate };
    return isLarge ? withLargeValues(at, burst) : burst;
  }
  // More load would slow down the writes to the large tables, which race with the maintenance.
  if (theme === "maintenance" && at.workloads.includes(rows) && choices.share("only rows", 0.5))
    return null;
  const repeatable = at.workloads.filter((it) => it.keys === "any" && it !== writeOnce);
  return repeatable.length > 0 ? extremeLoad(at, inTurn(at, "added workload", repeatable)) : null;
}

/** The load of a workload that has the cluster to itself. Each operation of a template starts a process. */
export function loneLoad(at: LoadSituation, workload: Workload, plan: Plan): GroupLoad {
  if (workload === rows) return lastingRows(at);
  const { concurrency, keyCount } = plan;
  const usual = { workload: workload.name, concurrency, keyCount, rate: at.rate };
  const isUsual = workload.template || at.choices.share("usual load", 1 / 3);
  const drawn = isUsual ? usual : extremeLoad(at, workload);
  const load = { ...drawn, concurrency: Math.max(concurrency, drawn.concurrency) };
  return isStateless(workload) ? withSpares(at, load) : load;
}

/** No other workload may keep keys in the store. */
export function emptyingLoad(at: LoadSituation): GroupLoad {
  const staysEmpty = at.choices.share("stays empty", 2 / 3);
  const load = { emptiedRanges: spread(at, 1, 6), ...(staysEmpty && { staysEmpty }) };
  return { workload: ranges.name, concurrency: 3 * at.nodeCount, keyCount: 1, rate: at.rate, load };
}

/** Large tables take too long to fill for one phase, and maintenance needs them. */
function lastingRows(at: LoadSituation): GroupLoad {
  const { choices, nodeCount, rate, shapes } = at;
  const scale = Math.min(at.scale, at.tableScale);
  // A hunt has only a few runs, so chance would seldom reach the end of the range. Its first run needs its time for the basics.
  const isFirst = choices.countOf("most rows", "false") === 0;
  const isLargest = choices.pick("most rows", isFirst ? [false] : [true, false]);
  const most = isFirst ? ROWS.mostInPhase : Math.round(scale * ROWS.most);
  const rowCount = isLargest ? most : spread(at, ROWS.mostInPhase, most);
  const valueSize = spread(at, 50, ((most / ROWS.most) * ROWS.mostBytes) / rowCount);
  return {
    workload: rows.name,
    concurrency: Math.max(8, 2 * nodeCount),
    rate: spread(at, rate, 2 * rate),
    keyCount: choices.share("one table", 0.5) ? 1 : spread(at, 2, 4),
    load: { rowCount, ...(shapes.includes("valueSize") && { valueSize }) },
  };
}

function isStateless({ keepsSessions, keys, name }: Workload): boolean {
  return keys === "any" && !keepsSessions && name !== rows.name;
}

function withSpares({ allowsSpares, nodeCount }: LoadSituation, load: GroupLoad): GroupLoad {
  const concurrency = Math.max(load.concurrency, MOST_CLIENTS.withSpares, 4 * nodeCount);
  return allowsSpares && nodeCount > 1 ? { ...load, concurrency, hasSpares: true } : load;
}

/** Few keys and many clients make conflicts. Many keys spread over pages, tables and shards. */
function extremeLoad(at: LoadSituation, { name, requests }: Workload): GroupLoad {
  const { choices, nodeCount, rate, shapes } = at;
  const has = (shape: LoadShape) => shapes.includes(shape) && choices.share(shape, 0.5);
  const load = {
    workload: name,
    concurrency: Math.max(2 * nodeCount, spread(at, 8, MOST_CLIENTS.ofPhase)),
    rate: spread(at, rate, 5 * rate),
    keyCount: spread(at, 2, 16),
  };
  if (name === rows.name) {
    const sized: GroupLoad = has("valueSize") ? withLargeValues(at, load) : load;
    const most = Math.min(ROWS.mostInPhase, ROWS.mostBytes / 10 / (sized.load?.valueSize ?? 1));
    const pause = has("statementPause") && { statementPauseMs: spread(at, 2, 100) };
    return {
      ...sized,
      keyCount: spread(at, 1, 8),
      load: { ...sized.load, ...pause, rowCount: spread(at, 1, most) - 1 },
    };
  }
  if (!requests.includes("txn"))
    return requests.includes("write") && has("valueSize") ? withLargeValues(at, load) : load;
  const transactions = {
    ...DEFAULT_TRANSACTION_SHAPE,
    keyDistribution: choices.pick("key distribution", ["uniform", "exponential"] as const),
    maxLength: spread(at, 3, 12),
    // This sets the share of inserts, which take other locks than updates.
    maxWritesPerKey: spread(at, 2, 32),
  };
  // Pauses make transactions overlap. Together they stay well below the timeout of a request.
  const statementPauseMs = spread(at, 10, 1_000 / transactions.maxLength);
  return { ...load, transactions, ...(has("statementPause") && { load: { statementPauseMs } }) };
}

/** From a fraction of a disk page to several pages. */
function withLargeValues(at: LoadSituation, load: GroupLoad): GroupLoad {
  return { ...load, rate: at.rate / 2, load: { valueSize: spread(at, 1_000, 32_000) } };
}

/** Each workload gets a turn. After that, half of the turns go to the system's first, which is its best test. */
export function inTurn(at: LoadSituation, topic: string, options: readonly Workload[]): Workload {
  const untried = options.filter((it) => at.choices.countOf(topic, it.name) === 0);
  return at.choices.pickNamed(topic, untried.length > 0 ? untried : options, (it) =>
    it === at.workloads[0] ? Math.max(1, options.length - 1) : 1,
  );
}

/** A log-uniform integer. */
function spread({ choices }: LoadSituation, low: number, high: number): number {
  return low && logUniform(choices.stream, low, high);
}
