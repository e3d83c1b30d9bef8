import { partitionPoint } from "../../../core/values/binary-search.ts";
import { opRef, type Text, text } from "../../../core/verdicts/text.ts";
import { type Edge, type Graph, PROCESS, REALTIME, RW, WR } from "../graph/graph.ts";
import { showInitial, showJson, showReading, showVersion, showWrite } from "../input/show.ts";
import { isOmission, NIL, READ, type TransactionHistory } from "../input/transaction-history.ts";
import {
  INITIAL_STATE,
  keyOfVertex,
  type RegisterOrder,
  SEQUENTIAL_KEYS,
} from "../versions/register-order.ts";
import { type EdgeReason, subjectOf, timeReason } from "./edge-reason.ts";
import type { Names } from "./names.ts";

/** The data needed to explain an edge between register transactions. */
export interface RegisterEvidence {
  readonly history: TransactionHistory;
  readonly order: RegisterOrder;
  readonly graph: Graph;
}

type NameOf = (transaction: number) => string;

/** Explains why an edge's source transaction precedes its target. */
export function registerReason(
  { graph, history, order }: RegisterEvidence,
  { at, from }: Edge,
  names: Names,
): EdgeReason {
  const to = graph.targets[at] as number;
  const kind = graph.kinds[at];
  if (kind === PROCESS || kind === REALTIME) return timeReason(history, names, { kind, from, to });
  const [first, second] = [names.nameOf(from), names.nameOf(to)];
  const detail = graph.details[at] as number;
  if (kind === WR) {
    const seen = history.opVersions[detail] as number;
    const isAbsent = isOmission(history, detail) || history.versionValues[seen] === null;
    const origin = isAbsent
      ? `only ${first}'s ${showWrite(history, seen)} explains`
      : `${first} wrote`;
    return {
      reason: `${second} ${showReading(history, detail)}, which ${origin}`,
      ...subjectOf(history, seen),
    };
  }
  const version = order.graph.targets[detail] as number;
  const earlier = vertexText(history, sourceOf(order.graph, detail));
  const key = showJson(history.keys[keyOfVertex(history, version)] ?? null);
  const isDelete = history.versionValues[version] === null;
  const wrote = `wrote ${showVersion(history, version)}`;
  const reading = () =>
    history.rows
      ? showReading(history, readBehind({ graph, history, order }, { at, from }))
      : `read ${key} as ${earlier}`;
  const action =
    kind === RW
      ? `${first} ${reading()}, and ${second} ${isDelete ? "deleted it" : wrote} after that`
      : `${second} ${isDelete ? "deleted" : `${wrote} to`} ${key} after ${first}${history.rows ? " wrote" : "'s"} ${earlier}`;
  const reason = text`${action}, as ${versionReason(history, order, detail, names.nameOf)}`;
  return { reason, ...subjectOf(history, version) };
}

/** The read behind an rw edge between transactions on rows. A row that was read by key is preferred to one that was omitted. */
export function readBehind(
  { graph, history, order }: RegisterEvidence,
  { at, from }: Edge,
): number {
  const { firstOps, opKeys, opVersions, versionCount } = history;
  const vertex = sourceOf(order.graph, graph.details[at] as number);
  let found = -1;
  for (let op = firstOps[from] as number; op < (firstOps[from + 1] as number); op++) {
    if (opKeys[op] !== keyOfVertex(history, vertex)) continue;
    if (history.opKinds[op] !== READ) break;
    const isSame = opVersions[op] === (vertex < versionCount ? vertex : NIL);
    if (isSame && (found < 0 || !isOmission(history, op))) found = op;
  }
  return found;
}

/** Explains why one version precedes another. */
export function versionReason(
  history: TransactionHistory,
  {
    accesses,
    graph,
    shownAfter,
    shownBy,
  }: Pick<RegisterOrder, "accesses" | "graph" | "shownAfter" | "shownBy">,
  at: number,
  name: NameOf,
): Text {
  const place = graph.details[at] as number;
  const [from, to] = [sourceOf(graph, at), graph.targets[at] as number];
  const earlier = vertexText(history, from);
  const after = accesses.transactions[shownAfter.at(place)] as number;
  const by = accesses.transactions[shownBy.at(place)] as number;
  if (graph.kinds[at] === INITIAL_STATE)
    return `${showJson(history.keys[keyOfVertex(history, to)] ?? null)} holds ${earlier} before ${name(by)} or any other transaction writes it`;
  if (after === by)
    return `${name(by)} ${accessText(history, by, from)} and then ${accessText(history, by, to)}`;
  const [first, second] = [
    `${name(after)}, which ${accessText(history, after, from)}`,
    `${name(by)}, which ${accessText(history, by, to)}`,
  ];
  if (graph.kinds[at] === SEQUENTIAL_KEYS) return `their process ran ${first}, before ${second}`;
  return text`${first}, completed (${opRef(history.completedAt[after] as number)}) before ${second}, started (${opRef(history.invokedAt[by] as number)})`;
}

/** The value of a version, or of a key's initial state. */
export function vertexText(history: TransactionHistory, vertex: number): string {
  return vertex < history.versionCount
    ? showVersion(history, vertex)
    : showInitial(history, vertex - history.versionCount);
}

function accessText(history: TransactionHistory, transaction: number, version: number): string {
  const { firstOps, opKinds, opVersions, versionValues } = history;
  const isDelete = versionValues[version] === null;
  const end = firstOps[transaction + 1] as number;
  for (let op = firstOps[transaction] as number; op < end; op++)
    if (opKinds[op] !== READ && opVersions[op] === version)
      return isDelete ? "deleted the row" : `wrote ${vertexText(history, version)}`;
  if (isDelete) return "found the row deleted";
  return `${history.rows ? "saw" : "read"} ${vertexText(history, version)}`;
}

/** The source vertex of an edge. */
function sourceOf({ starts, vertexCount }: Graph, at: number): number {
  return partitionPoint(1, vertexCount, (vertex) => (starts[vertex] as number) <= at) - 1;
}
