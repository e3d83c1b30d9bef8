import { hasHeapFor } from "../../core/heap.ts";
import {
  type History,
  OPERATION_HEAP_BYTES,
  type Operation,
  outcomeOf,
} from "../../core/history/history.ts";
import { partitionPoint } from "../../core/values/binary-search.ts";
import { canonicalJson, type Json } from "../../core/values/json.ts";
import { START_BALANCE } from "../../core/verdicts/accounts.ts";
import { nameText } from "../text/operations.ts";
import { microseconds } from "./encode-table.ts";
import type { BoundsChart, BoundsPoint } from "./page-facts.ts";
import { MAX_BOUNDS, MAX_POINTS, queueChart } from "./queue-chart.ts";

/** A history has a chart only if it has one of these operations. */
const CHARTED = ["add", "transfer", "dequeue"];

/**
 * Chart data that compares the reads of one key with their allowed bounds: a set's size, a counter's value, or a bank's
 * total balance. For a queue, it compares enqueues with dequeues. Uses `key` if the history has it, or else the key
 * with the most operations. Returns null for other workloads.
 */
export function boundsChartOf(history: History, key: Json | undefined): BoundsChart | null {
  if (!history.lines.fNames.some((f) => CHARTED.includes(f))) return null;
  if (!hasHeapFor(history.columns.count * OPERATION_HEAP_BYTES)) return null;
  const operations = operationsOn(history, key);
  const named = operations[0]?.invoke.key;
  const place = named === undefined ? "" : ` of key ${nameText(named, 40)}`;
  const isQueue = operations.some(({ invoke }) => invoke.f === "dequeue");
  return isQueue ? queueChart(operations, place) : readBoundsChart(operations, place);
}

function readBoundsChart(operations: readonly Operation[], place: string): BoundsChart | null {
  const reads = operations.filter(({ invoke, completion }) => {
    return invoke.f === "read" && completion?.type === "ok";
  });
  const seen = reads.flatMap((read) => {
    const value = quantityOf(read.completion?.value ?? null);
    return value === null ? [] : [[microseconds(read.invoke.time), value] as const];
  });
  const changes = operations.filter(({ invoke }) => invoke.f === "add");
  const isBank = operations.some(({ invoke }) => invoke.f === "transfer");
  if (seen.length === 0 || (changes.length === 0 && !isBank)) return null;
  const holdsLists = reads.some(({ completion }) => Array.isArray(completion?.value));
  const bounds = isBank ? [totalOf(reads)] : boundsOf(changes, holdsLists);
  const what = isBank ? "Total balance" : holdsLists ? "Set size" : "Counter value";
  const isWithin = withinBounds(bounds);
  const shown = seen.slice(-MAX_POINTS);
  return {
    title: `${what}${place}: reads and allowed range`,
    labels: ["lower bound", "upper bound"],
    bounds: bounds.slice(-MAX_BOUNDS),
    seen: shown.filter(isWithin),
    wrong: shown.filter((point) => !isWithin(point)),
  };
}

function operationsOn(history: History, key: Json | undefined): readonly Operation[] {
  const groups = [...history.byKey()];
  const wanted = key === undefined ? undefined : canonicalJson(key);
  const own = groups.find(([each]) => each !== undefined && canonicalJson(each) === wanted);
  const busiest = groups.reduce<readonly Operation[]>(
    (most, [, group]) => (group.length > most.length ? group : most),
    [],
  );
  return own?.[1] ?? busiest;
}

/** The size of a set, the value of a counter, or the total balance of all accounts. */
function quantityOf(value: Json): number | null {
  if (typeof value === "number") return value;
  if (Array.isArray(value)) return value.length;
  if (typeof value !== "object" || value === null) return null;
  const balances = Object.values(value);
  return balances.every((balance) => typeof balance === "number")
    ? balances.reduce((sum: number, balance) => sum + Number(balance), 0)
    : null;
}

function withinBounds(bounds: BoundsChart["bounds"]): (point: BoundsPoint) => boolean {
  return ([atUs, value]) => {
    const bound =
      bounds[partitionPoint(0, bounds.length, (at) => (bounds[at]?.[0] ?? 0) <= atUs) - 1];
    return bound !== undefined && value >= bound[1] && value <= bound[2];
  };
}

/** The initial total balance, which transfers must preserve. */
function totalOf(reads: readonly Operation[]): readonly [number, number, number] {
  const counts = reads.map(({ completion }) => Object.keys(completion?.value ?? {}).length);
  const total = START_BALANCE * counts.reduce((most, count) => Math.max(most, count), 0);
  return [0, total, total];
}

/** An add must count once it is acknowledged. Unless it failed, it can count from its invocation on. */
function boundsOf(
  adds: readonly Operation[],
  holdsLists: boolean,
): readonly (readonly [number, number, number])[] {
  const steps = adds.flatMap((add) => {
    const amount = holdsLists ? 1 : Number(add.invoke.value);
    const outcome = outcomeOf(add);
    if (!Number.isFinite(amount) || outcome === "fail") return [];
    const [low, high] = amount < 0 ? ["most", "least"] : ["least", "most"];
    const began = { atUs: microseconds(add.invoke.time), bound: high, amount };
    if (outcome !== "ok" || add.completion === null) return [began];
    return [began, { atUs: microseconds(add.completion.time), bound: low, amount }];
  });
  steps.sort((left, right) => left.atUs - right.atUs);
  const sums = { least: 0, most: 0 };
  const bounds: [number, number, number][] = [[0, 0, 0]];
  for (const { atUs, bound, amount } of steps) {
    sums[bound === "least" ? "least" : "most"] += amount;
    bounds.push([atUs, sums.least, sums.most]);
  }
  return bounds;
}
