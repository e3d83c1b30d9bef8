import type { TransactionModel } from "../../../core/verdicts/consistency.ts";
import { type Text, text } from "../../../core/verdicts/text.ts";
import { classify } from "../cycles/classify.ts";
import { isTime, PROCESS, REALTIME, RW, WR, WW } from "../graph/graph.ts";
import { showJson, showReturned } from "../input/show.ts";
import type { TransactionHistory } from "../input/transaction-history.ts";
import { type EdgeReason, subjectOf, timeReason } from "../proof/edge-reason.ts";
import { Names } from "../proof/names.ts";
import { type DraftEdge, kindName, type Proven, provenBy } from "../proof/prove.ts";
import { type Dependency, writeOf } from "./dependencies.ts";
import type { Rule } from "./rules.ts";
import type { Refutation } from "./search-write-order.ts";

const MOST_CASES = 6;

/** The counterexample to a model: one cycle, or one cycle for each case of a search through the orders of the writes. */
export function proveRefutation(
  history: TransactionHistory,
  model: TransactionModel,
  rule: Rule,
  { cycles }: Refutation,
): Proven {
  const names = new Names(history);
  const cases = cycles.slice(0, MOST_CASES).map((cycle) =>
    withTimeInOneStep(cycle).map(
      (edge): DraftEdge => ({
        from: names.nameOf(edge.from),
        to: names.nameOf(edge.to),
        kind: kindName(edge.kind),
        ...reasonOf(history, names, edge),
      }),
    ),
  );
  const isSingle = cycles.length === 1;
  const anomaly = isSingle ? nameOf(cycles[0] ?? [], rule) : "no-order-of-writes";
  const contradiction = isSingle
    ? `${model} forbids this cycle.`
    : `Every order of the writes has one of these cycles, and ${model} forbids each of them.`;
  const steps = cases.flatMap((edges, at): readonly Text[] => [
    isSingle ? "Then:" : `Case ${at + 1} of ${cycles.length}:`,
    ...edges.map(({ from, reason, to }) => text`  ${from} comes before ${to}: ${reason}.`),
  ]);
  return provenBy(history, names, {
    anomaly,
    edges: cases.flat(),
    contradiction,
    message: (transactions) => [`${anomaly}:`, ...transactions, ...steps, `  ${contradiction}`],
  });
}

function nameOf(cycle: readonly Dependency[], rule: Rule): string {
  const kinds = cycle.map(({ kind }) => kind);
  return "anomaly" in rule && kinds.includes(RW) ? rule.anomaly : classify(kinds);
}

/** Process order and real-time order are transitive, so the transactions in between add nothing to a proof. */
function withTimeInOneStep(cycle: readonly Dependency[]): readonly Dependency[] {
  const edges: Dependency[] = [];
  for (const edge of cycle) {
    const before = isTime(edge.kind) && edges.at(-1)?.kind === edge.kind ? edges.pop() : undefined;
    edges.push({ ...edge, from: before?.from ?? edge.from });
  }
  return edges;
}

function reasonOf(
  history: TransactionHistory,
  names: Names,
  { assumes, from, kind, op, to }: Dependency,
): EdgeReason {
  if (kind === PROCESS || kind === REALTIME) return timeReason(history, names, { kind, from, to });
  const keyId = history.opKeys[op] as number;
  const key = showJson(history.keys[keyId] ?? null);
  const [first, second] = [names.nameOf(from), names.nameOf(to)];
  const writtenBy = (writer: number) => showReturned(history, writeOf(history, writer, keyId));
  const write = history.kind === "list-append" ? "append" : "write";
  const subject = subjectOf(
    history,
    history.opVersions[writeOf(history, kind === WR ? from : to, keyId)] as number,
  );
  if (kind === WW) {
    const order = `${second}'s ${write} of ${writtenBy(to)} to ${key} follows ${first}'s ${write} of ${writtenBy(from)}`;
    return {
      ...subject,
      reason:
        assumes === undefined
          ? `the longest read of ${key} shows that ${order}`
          : `suppose that ${order}`,
    };
  }
  const read = `read ${key} as ${showReturned(history, op)}`;
  if (kind === WR)
    return {
      ...subject,
      reason: `${second} ${read}, which shows ${first}'s ${write} of ${writtenBy(from)}`,
    };
  const missed = `${first} ${read} and missed ${second}'s ${write} of ${writtenBy(to)}`;
  return {
    ...subject,
    reason:
      assumes === undefined
        ? missed
        : `${missed}, if that ${write} follows ${names.nameOf(assumes[0])}'s`,
  };
}
