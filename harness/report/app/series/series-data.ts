import { nearestRank } from "../../facts/quantiles.ts";
import { type OperationTable, OUTCOME_NAMES } from "../../page/operation-table.ts";

export const OUTCOMES = ["ok", "fail", "info"] as const;
export type Outcome = (typeof OUTCOMES)[number];
const OK = OUTCOME_NAMES.indexOf("ok");
const INFO = OUTCOME_NAMES.indexOf("info");
const OPEN = OUTCOME_NAMES.indexOf("open");

/** Enough time buckets for a smooth curve, but few enough that each has samples. */
const MAX_BUCKETS = 240;
const MIN_BUCKET_US = 20_000;
const QUANTILE_BUCKETS = 80;

/** Equal time buckets of the run, identified by their midpoints. */
interface Buckets {
  readonly middleS: Float64Array;
}

export interface RateSeries extends Buckets {
  /** Completions per second. */
  readonly perSecond: Readonly<Record<Outcome, Float64Array>>;
  /** The percentage of each bucket's completions that were ok. Null for a bucket without completions. */
  readonly okPercent: readonly (number | null)[];
}

export function rateSeries(
  { count, endUs, outcome }: OperationTable,
  runEndUs: number,
): RateSeries {
  const middleS = middlesOf(runEndUs, MAX_BUCKETS);
  const bucketS = runEndUs / 1e6 / middleS.length;
  const length = middleS.length;
  const perSecond = {
    ok: new Float64Array(length),
    fail: new Float64Array(length),
    info: new Float64Array(length),
  };
  for (let row = 0; row < count; row++) {
    const code = outcome[row] ?? OPEN;
    if (code === OPEN) continue;
    const bucket = bucketAt(endUs[row] ?? 0, runEndUs, length);
    const counts = perSecond[OUTCOMES[code] ?? "info"];
    counts[bucket] = (counts[bucket] ?? 0) + 1 / bucketS;
  }
  const okPercent = Array.from(middleS, (_, bucket) => {
    const ok = perSecond.ok[bucket] ?? 0;
    const all = ok + (perSecond.fail[bucket] ?? 0) + (perSecond.info[bucket] ?? 0);
    return all === 0 ? null : (100 * ok) / all;
  });
  return { middleS, perSecond, okPercent };
}

export const QUANTILES = { p50: 0.5, p95: 0.95, p99: 0.99 } as const;
export type Quantile = keyof typeof QUANTILES;

export interface QuantileSeries extends Buckets {
  /** Latency in milliseconds. Null for a bucket without ok operations. */
  readonly ms: Readonly<Record<Quantile, readonly (number | null)[]>>;
}

/** Nearest-rank latency quantiles of ok operations, bucketed by invocation time. */
export function quantileSeries(table: OperationTable, runEndUs: number): QuantileSeries {
  const { count, startUs, endUs, outcome } = table;
  const middleS = middlesOf(runEndUs, QUANTILE_BUCKETS);
  const samples: number[][] = Array.from(middleS, () => []);
  for (let row = 0; row < count; row++) {
    if (outcome[row] !== OK) continue;
    const start = startUs[row] ?? 0;
    samples[bucketAt(start, runEndUs, middleS.length)]?.push(((endUs[row] ?? 0) - start) / 1_000);
  }
  for (const sample of samples) sample.sort((left, right) => left - right);
  const at = (share: number): (number | null)[] =>
    samples.map((sample) => (sample.length === 0 ? null : nearestRank(sample, share)));
  return { middleS, ms: { p50: at(0.5), p95: at(0.95), p99: at(0.99) } };
}

/** Points by outcome, as flat pairs of time (seconds) and latency (milliseconds). */
export type Points = Readonly<Record<Outcome, Float64Array>>;

/** The size of the grid that merges overlapping points. */
const RASTER_COLUMNS = 700;
const RASTER_ROWS = 90;
const SHORTEST_MS = 0.001;

/** The latency of each completed operation in a time range. Overlapping points are merged. */
export function latencyPoints(
  { count, startUs, endUs, outcome }: OperationTable,
  fromUs: number,
  toUs: number,
): Points {
  const points: Record<Outcome, number[]> = { ok: [], fail: [], info: [] };
  const taken = new Uint8Array(3 * RASTER_COLUMNS * RASTER_ROWS);
  for (let row = 0; row < count; row++) {
    const start = startUs[row] ?? 0;
    const code = outcome[row] ?? OPEN;
    if (start < fromUs || start > toUs || code > INFO) continue;
    const ms = Math.max(SHORTEST_MS, ((endUs[row] ?? 0) - start) / 1_000);
    const column = Math.floor(((start - fromUs) / (toUs - fromUs || 1)) * (RASTER_COLUMNS - 1));
    const line = Math.max(0, Math.min(RASTER_ROWS - 1, Math.floor(30 + 10 * Math.log10(ms))));
    const slot = (code * RASTER_ROWS + line) * RASTER_COLUMNS + column;
    if (taken[slot] === 1) continue;
    taken[slot] = 1;
    points[OUTCOMES[code] ?? "info"].push(start / 1e6, ms);
  }
  return {
    ok: Float64Array.from(points.ok),
    fail: Float64Array.from(points.fail),
    info: Float64Array.from(points.info),
  };
}

function middlesOf(runEndUs: number, most: number): Float64Array {
  const count = Math.max(1, Math.min(most, Math.floor(runEndUs / MIN_BUCKET_US)));
  const bucketS = runEndUs / 1e6 / count;
  return Float64Array.from({ length: count }, (_, bucket) => (bucket + 0.5) * bucketS);
}

function bucketAt(timeUs: number, runEndUs: number, count: number): number {
  return Math.min(count - 1, Math.max(0, Math.floor((timeUs / runEndUs) * count)));
}
