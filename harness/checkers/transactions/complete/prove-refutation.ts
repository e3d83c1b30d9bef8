import { plural } from "../../../core/values/plural.ts";
import type { TransactionModel } from "../../../core/verdicts/consistency.ts";
import { type Text, text } from "../../../core/verdicts/text.ts";
import { classify } from "../cycles/classify.ts";
import { PROCESS, REALTIME, RW, WR, WW } from "../graph/graph.ts";
import { showJson, showReading, showWrite } from "../input/show.ts";
import { isOmission, type TransactionHistory } from "../input/transaction-history.ts";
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
  const isSingle = cycles.length === 1 && !cycles[0]?.some(isUnexplained);
  if (!isSingle)
    [...involved]
      .sort((a, b) => a - b)
      .slice(0, MOST_NAMES)
      .forEach(names.nameOf);
  const cases = casesOf(history, cycles).map(({ cycle, supposed }) => ({
    heading: headingOf(history, names, supposed),
    ending: cycle
      .filter(isUnexplained)
      .map(
        ({ from, op }) =>
          `  ${names.nameOf(from)} ${showReading(history, op)}, but no version that it can have seen explains that.`,
      ),
    edges: cycle
      .filter((edge) => !isUnexplained(edge))
      .map(
        (edge): DraftEdge => ({
          from: names.nameOf(edge.from),
          to: names.nameOf(edge.to),
          kind: kindName(edge.kind),
          ...reasonOf(history, names, edge),
        }),
      ),
  }));
  const anomaly = isSingle ? nameOf(history, cycles[0] ?? [], rule) : "no-order-of-writes";
  const contradiction = isSingle
    ? `${model} forbids this cycle.`
    : `Every order of the writes has one of these ${cycles.flat().some(isUnexplained) ? "contradictions" : "cycles"}, and ${model} forbids each of them.`;
  const steps = cases.flatMap(({ edges, ending, heading }): readonly Text[] => [
    heading,
    ...edges.map(({ from, reason, to }) => text`  ${from} comes before ${to}: ${reason}.`),
    ...ending,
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

/** See `unexplainedRead`. */
function isUnexplained({ from, isOpen, to }: Dependency): boolean {
  return isOpen === true && from === to;
}

/** A cycle with one open assumption proves the opposite order for the later ones, so those with the fewest come first. */
function casesOf({ opKeys }: TransactionHistory, cycles: Refutation): readonly Case[] {
  const proven = new Set<string>();
  const left = new Set(cycles);
  const cases: Case[] = [];
  const topicOf = ({ isOpen, op }: Dependency) => (isOpen ? `read ${op}` : opKeys[op]);
  const caseOf = (cycle: readonly Dependency[]): Case => {
    const named = cycle.map((edge) => [`${topicOf(edge)} ${edge.assumes}`, edge] as const);
    const open = named.filter(([name, { assumes }]) => assumes !== undefined && !proven.has(name));
    return { cycle, supposed: [...new Map(open).values()] };
  };
  // The cycle without open assumptions ends the argument. Cycles with rw edges show the anomaly itself, so they come late.
  const rank = ({ cycle, supposed }: Case) =>
    (supposed.length || Infinity) + (cycle.some(({ kind }) => kind === RW) ? 0.5 : 0);
  while (left.size > 0 && cases.length < MOST_CASES) {
    const next = [...left].map(caseOf).reduce((a, b) => (rank(b) < rank(a) ? b : a));
    const [only, another] = next.supposed;
    if (only && !another) proven.add(`${topicOf(only)} ${only.assumes?.toReversed()}`);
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
  const orders = supposed.map(({ assumes, isOpen, kind, op }) => {
    const [first, second] = (assumes ?? []).map(nameOf);
    const key = showJson(history.keys[history.opKeys[op] as number] ?? null);
    const wrote = [
      `${first} wrote ${key} before ${second}`,
      `${second} wrote ${key} before ${first}`,
    ];
    if (!isOpen) return { assumed: wrote[0], opposite: wrote[1] };
    return kind === WR
      ? {
          assumed: `${wrote[0]} read it`,
          opposite: `${second} read ${key} before ${first} wrote it`,
        }
      : {
          assumed: `${first} read ${key} before ${second} wrote it`,
          opposite: `${wrote[1]} read it`,
        };
  });
  const [only, another] = orders;
  if (only === undefined) return "Then:";
  if (another === undefined) return `${only.opposite}, because otherwise:`;
  return `If ${orders.map((it) => it.assumed).join(" and ")}:`;
}

function nameOf(history: TransactionHistory, cycle: readonly Dependency[], rule: Rule): string {
  const kinds = cycle.map(({ kind }) => kind);
  const hasPredicate = cycle.some(({ kind, op }) => kind === RW && isOmission(history, op));
  if ("anomaly" in rule && kinds.includes(RW) && rule.anomaly !== "G-single") return rule.anomaly;
  return classify(kinds, hasPredicate);
}

function reasonOf(
  history: TransactionHistory,
  names: Names,
  { assumes, from, isOpen, kind, op, to }: Dependency,
): EdgeReason {
  if (kind === PROCESS || kind === REALTIME) return timeReason(history, names, { kind, from, to });
  const keyId = history.opKeys[op] as number;
  const key = showJson(history.keys[keyId] ?? null);
  const [first, second] = [names.nameOf(from), names.nameOf(to)];
  const writtenBy = (writer: number) =>
    showWrite(history, history.opVersions[writeOf(history, writer, keyId)] as number);
  const subject = subjectOf(
    history,
    history.opVersions[writeOf(history, kind === WR ? from : to, keyId)] as number,
  );
  if (kind === WW) {
    const order = `${second}'s ${writtenBy(to)} ${subject.value === null ? "of" : "to"} ${key} follows ${first}'s ${writtenBy(from)}`;
    return {
      ...subject,
      reason:
        assumes === undefined && history.kind === "list-append"
          ? `the longest read of ${key} shows that ${order}`
          : order,
    };
  }
  const read = showReading(history, op);
  if (isOpen) {
    const why = assumes ? "" : ", as no write that would explain the read can come in between";
    const reason =
      kind === WR
        ? `${second} ${read} after ${first}'s ${writtenBy(from)}`
        : `${first} ${read} before ${second}'s ${writtenBy(to)}${why}`;
    return { ...subject, reason };
  }
  if (kind === WR)
    return {
      ...subject,
      reason: `${second} ${read}, which shows ${first}'s ${writtenBy(from)}`,
    };
  const missed = `${first} ${read} and missed ${second}'s ${writtenBy(to)}`;
  return {
    ...subject,
    reason:
      assumes === undefined ? missed : `${missed}, which follows ${names.nameOf(assumes[0])}'s`,
  };
}
