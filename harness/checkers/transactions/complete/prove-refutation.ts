import { plural } from "../../../core/values/plural.ts";
import type { TransactionModel } from "../../../core/verdicts/consistency.ts";
import { type Text, text } from "../../../core/verdicts/text.ts";
import { classify } from "../cycles/classify.ts";
import { PROCESS, REALTIME, RW, WR, WW } from "../graph/graph.ts";
import { showJson, showReturned } from "../input/show.ts";
import type { TransactionHistory } from "../input/transaction-history.ts";
import type { Refutation } from "../order/search.ts";
import { type EdgeReason, subjectOf, timeReason } from "../proof/edge-reason.ts";
import { Names } from "../proof/names.ts";
import { type DraftEdge, kindName, type Proven, provenBy } from "../proof/prove.ts";
import { type Dependency, writeOf } from "./dependencies.ts";
import type { Rule } from "./rules.ts";

/** A counterexample shows at most this many cycles, and names at most this many transactions of the others. */
const [MOST_CASES, MOST_NAMES] = [12, 40];

/** One cycle of a counterexample. */
interface Case {
  readonly cycle: readonly Dependency[];
  /** Its edges whose assumption no earlier case proves, one for each assumption. */
  readonly supposed: readonly Dependency[];
}

/** The counterexample to a model: one cycle, or one cycle for each case of a search through the orders of the writes. */
export function proveRefutation(
  history: TransactionHistory,
  model: TransactionModel,
  rule: Rule,
  { cycles, isSmallest }: { readonly cycles: Refutation; readonly isSmallest: boolean },
): Proven {
  const names = new Names(history);
  const involved = new Set(cycles.flat().map(({ from }) => from));
  const isSingle = cycles.length === 1;
  if (!isSingle)
    [...involved]
      .sort((a, b) => a - b)
      .slice(0, MOST_NAMES)
      .forEach(names.nameOf);
  const cases = casesOf(history, cycles).map(({ cycle, supposed }) => ({
    heading: headingOf(history, names, supposed),
    edges: cycle.map(
      (edge): DraftEdge => ({
        from: names.nameOf(edge.from),
        to: names.nameOf(edge.to),
        kind: kindName(edge.kind),
        ...reasonOf(history, names, edge),
      }),
    ),
  }));
  const anomaly = isSingle ? nameOf(cycles[0] ?? [], rule) : "no-order-of-writes";
  const contradiction = isSingle
    ? `${model} forbids this cycle.`
    : `Every order of the writes has one of these cycles, and ${model} forbids each of them.`;
  const steps = cases.flatMap(({ edges, heading }): readonly Text[] => [
    heading,
    ...edges.map(({ from, reason, to }) => text`  ${from} comes before ${to}: ${reason}.`),
  ]);
  const notes = [
    ...(cycles.length > MOST_CASES
      ? [`  (${plural(cycles.length - MOST_CASES, "more cycle")} omitted)`]
      : []),
    `  ${contradiction}`,
    ...(isSmallest
      ? []
      : ["  A smaller counterexample may exist: the search for one reached its limit."]),
  ];
  return provenBy(history, names, {
    anomaly,
    edges: cases.flatMap(({ edges }) => edges),
    contradiction,
    message: (transactions) => [`${anomaly}:`, ...transactions, ...steps, ...notes],
  });
}

/** A cycle with one open assumption proves the opposite order for the later ones, so those with the fewest come first. */
function casesOf({ opKeys }: TransactionHistory, cycles: Refutation): readonly Case[] {
  const proven = new Set<string>();
  const left = new Set(cycles);
  const cases: Case[] = [];
  const caseOf = (cycle: readonly Dependency[]): Case => {
    const named = cycle.map((edge) => [`${opKeys[edge.op]} ${edge.assumes}`, edge] as const);
    const open = named.filter(([name, { assumes }]) => assumes !== undefined && !proven.has(name));
    return { cycle, supposed: [...new Map(open).values()] };
  };
  // The cycle without open assumptions ends the argument. Cycles with rw edges show the anomaly itself, so they come late.
  const rank = ({ cycle, supposed }: Case) =>
    (supposed.length || Infinity) + (cycle.some(({ kind }) => kind === RW) ? 0.5 : 0);
  while (left.size > 0 && cases.length < MOST_CASES) {
    const next = [...left].map(caseOf).reduce((a, b) => (rank(b) < rank(a) ? b : a));
    const [only, another] = next.supposed;
    if (only && !another) proven.add(`${opKeys[only.op]} ${only.assumes?.toReversed()}`);
    left.delete(next.cycle);
    cases.push(next);
  }
  return cases;
}

function headingOf(
  history: TransactionHistory,
  { nameOf }: Names,
  supposed: readonly Dependency[],
): string {
  const orders = supposed.map(({ assumes, op }) => {
    const [first, second] = (assumes ?? []).map(nameOf);
    return { first, second, key: showJson(history.keys[history.opKeys[op] as number] ?? null) };
  });
  const [only, another] = orders;
  if (only === undefined) return "Then:";
  if (another === undefined)
    return `${only.second} wrote ${only.key} before ${only.first}, because otherwise:`;
  return `If ${orders.map((it) => `${it.first} wrote ${it.key} before ${it.second}`).join(" and ")}:`;
}

function nameOf(cycle: readonly Dependency[], rule: Rule): string {
  const kinds = cycle.map(({ kind }) => kind);
  return "anomaly" in rule && kinds.includes(RW) ? rule.anomaly : classify(kinds);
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
        assumes === undefined && history.kind === "list-append"
          ? `the longest read of ${key} shows that ${order}`
          : order,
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
      assumes === undefined ? missed : `${missed}, which follows ${names.nameOf(assumes[0])}'s`,
  };
}
