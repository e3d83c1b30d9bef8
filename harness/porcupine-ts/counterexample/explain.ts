import type { Decision, Subject } from "../decide.ts";
import { explainQueue } from "../queues/explain.ts";
import { NONE } from "../register/actions.ts";
import { type Step, step } from "../step.ts";
import type { Chain } from "../zones/chains.ts";
import type { Clusters } from "../zones/clusters.ts";
import type { Contradiction } from "../zones/contradiction.ts";
import { decideByZones } from "../zones/zones.ts";
import type { Minimum } from "./minimize.ts";
import { Names, shorten } from "./names.ts";
import { OmittedWrites } from "./omitted-writes.ts";

const MOST_STATES = 4;

/**
 * Explains why the operations are not linearizable, one step per line. Every statement holds for the whole partition,
 * not only for the counterexample. For example, it never says `no operation wrote 3` if a write of 3 was omitted
 * because it had been overwritten.
 */
export function explain<State, Input, Output>(
  subject: Subject<State, Input, Output>,
  all: Int32Array,
  { members, loose, deadEnd, exhausted }: Minimum<State>,
  decision: Decision<State>,
): readonly Step[] {
  const { model, operations, timeline } = subject;
  const names = new Names(model, operations);
  // The write that a loose compare-and-set expects may be omitted, so the zone algorithm would wrongly blame it.
  if (model.register && loose.size === 0) {
    const outcome = decideByZones(model.register, operations, timeline, members);
    const omitted = new OmittedWrites(model.register, operations, timeline, all, members);
    if (outcome?.result === "illegal") {
      const { contradiction, clusters } = outcome;
      if (contradiction.kind === "thin-air" && omitted.exist) {
        return [explainOverwritten(names, contradiction.operation, omitted)];
      }
      if (!omitted.exist || holdsDespiteOmitted(contradiction, clusters, omitted))
        return explainContradiction(names, contradiction, clusters);
    }
  }
  if (model.queue) {
    const short = (member: number) => names.short(member);
    const explanation = explainQueue(model.queue, operations, timeline, members, short);
    if (explanation) return explanation;
  }
  return [
    step`${explainDeadEnd(subject, names, members, decision)}${deadEnd === undefined ? "" : ", even allowing for the operations not shown"}`,
    ...(exhausted ? [] : [step`a smaller counterexample may exist: shrinking ran out of budget`]),
  ];
}

/** True if the explanation of the contradiction still holds, given the writes that were omitted. */
function holdsDespiteOmitted(
  contradiction: Contradiction,
  clusters: Clusters | null,
  omitted: OmittedWrites,
): boolean {
  if (contradiction.kind === "refusal")
    return !omitted.write(clusters?.values[contradiction.value] ?? null);
  if (contradiction.kind !== "crossing") return false;
  const { one, other } = contradiction;
  return !omitted.between(other.firstReturn, one.lastCall);
}

function explainOverwritten(names: AnyNames, operation: number, omitted: OmittedWrites): Step {
  const claim = names.claim(operation);
  const change = omitted.lastChangeBefore(operation);
  if (change === NONE) {
    return step`${claim}, but no write of ${names.found(operation)} was invoked before ${names.short(operation)} completed`;
  }
  return step`${claim}, but ${names.noun(change)} completed before ${names.short(operation)} was invoked, and no operation wrote ${names.found(operation)} after ${names.short(change)}`;
}

type AnyNames = Pick<
  Names<unknown, unknown, unknown>,
  "short" | "claim" | "noun" | "found" | "left" | "value"
>;

function explainContradiction(
  names: AnyNames,
  contradiction: Contradiction,
  clusters: Clusters | null,
): readonly Step[] {
  const describe = (value: number) => names.value(clusters?.values[value] ?? null);
  const writer = (value: number) => clusters?.producer[value] ?? NONE;
  switch (contradiction.kind) {
    case "impossible":
      return [step`${names.short(contradiction.operation)}: ${contradiction.why}`];
    case "thin-air":
      return [
        step`${names.claim(contradiction.operation)}, but no operation wrote ${names.value(contradiction.value)}`,
      ];
    case "inversion":
      return explainInversion(names, contradiction.early, contradiction.late, clusters);
    case "taken-twice": {
      const [one, other] = contradiction.by;
      const by = writer(contradiction.value);
      const origin = by === NONE ? "as the initial value" : step`by ${names.short(by)}`;
      return [
        step`${names.claim(one)}, and ${names.claim(other)}`,
        step`only one of them can succeed, because ${describe(contradiction.value)} was written only once, ${origin}`,
      ];
    }
    case "cycle":
      return explainCycle(names, contradiction.value, clusters);
    case "crossing":
      return explainCrossing(names, contradiction.one, contradiction.other, clusters);
    case "refusal": {
      const { operation, since, until, value } = contradiction;
      const start =
        since === NONE
          ? "it was the initial value"
          : step`${names.noun(since)} completed before ${names.short(operation)} was invoked`;
      return [
        step`${names.claim(operation)}, but the value was ${describe(value)} the whole time:`,
        step`${start}, and ${names.noun(until)} was invoked after ${names.short(operation)} completed`,
      ];
    }
  }
}

function explainInversion(
  names: AnyNames,
  early: number,
  late: number,
  clusters: Clusters | null,
): readonly Step[] {
  if (clusters?.producer.includes(late) && names.found(early) === names.left(late)) {
    return [
      step`${names.noun(early)} completed before ${names.noun(late)} was invoked, but no other operation wrote ${names.left(late)}`,
    ];
  }
  return [
    step`${names.claim(late)}, but ${names.noun(early)} completed before ${names.short(late)} was invoked`,
    step`${names.left(late)} can only come before ${names.left(early)}, because compare-and-sets lead from ${names.left(late)} to ${names.left(early)}`,
  ];
}

function explainCycle(names: AnyNames, start: number, clusters: Clusters | null): readonly Step[] {
  if (!clusters) return [];
  const lines: Step[] = [];
  let value = start;
  do {
    const producer = clusters.producer[value] as number;
    lines.push(
      step`${names.claim(producer)}, and no other operation wrote ${names.value(clusters.values[value] ?? null)}`,
    );
    value = clusters.source[value] as number;
  } while (value !== start);
  return [...lines, step`these compare-and-sets form a cycle, so none of them can come first`];
}

/** Explains two chains that must each precede the other, starting from the last operation called in `one`. */
function explainCrossing(
  names: AnyNames,
  one: Chain,
  other: Chain,
  clusters: Clusters | null,
): readonly Step[] {
  const initial = names.value(clusters?.values[0] ?? null);
  const late = one.lastCall;
  const between = other.firstReturn;
  const stale = names.found(late) || names.left(late);
  const first = one.firstReturn;
  const origin =
    first === NONE
      ? step`${initial} was the initial value`
      : step`${names.noun(first)} completed before ${names.noun(other.lastCall)} was invoked`;
  return [
    step`${names.claim(late)}, but ${names.noun(between)} completed before ${names.short(late)} was invoked, and no operation wrote ${stale} after ${names.short(between)}`,
    origin,
  ];
}

function explainDeadEnd<State, Input, Output>(
  { model }: Subject<State, Input, Output>,
  names: AnyNames,
  members: readonly number[],
  { stuck, states }: Decision<State>,
): Step {
  if (stuck === NONE) return step`no order of these ${members.length} operations is legal`;
  const shown = states.slice(0, MOST_STATES).map((state) => shorten(model.describeState(state)));
  const hidden = states.length - shown.length;
  const possible = `${shown.join(" or ")}${hidden > 0 ? ` or ${hidden} more` : ""}`;
  const among =
    members.length === 1 ? "" : `in every order of these ${members.length} operations, `;
  return step`${names.noun(stuck)} cannot be linearized: ${among}the state before it can only be ${possible}`;
}
