import { NONE } from "../register/actions.ts";
import { NEVER, type Timeline } from "../timeline.ts";
import type { Links } from "./chains.ts";
import type { Clusters } from "./clusters.ts";
import type { Contradiction } from "./contradiction.ts";

/** The operations of a contradiction, plus the writes and reads needed to reproduce it, in call order. */
export function conflictingOf(
  contradiction: Contradiction,
  clusters: Clusters | null,
  links: Links | null,
  timeline: Timeline,
): readonly number[] {
  const chosen = new Set(directly(contradiction, clusters).filter((one) => one !== NONE));
  if (clusters) {
    // `chosen` grows during the iteration, so added operations are processed too.
    for (const operation of chosen) {
      const value = valueBy(operation, clusters);
      if (value === NONE) continue;
      addProducers(chosen, clusters, operation, value);
      if (links) addWitness(chosen, clusters, links, value, timeline);
    }
  }
  return byCall(chosen, timeline);
}

/**
 * Extends a counterexample with the operations that it depends on: the writers of the values that it observed, their
 * writers, and so on. Values are written once, so each operation has one line of ancestors. It is followed for about as
 * many steps as the counterexample has operations, because shrinking never tries larger sets. A failed cas that did not
 * report the value it found can depend on any operation.
 */
export function relevantTo(
  conflicting: readonly number[],
  clusters: Clusters | null,
  timeline: Timeline,
): Int32Array {
  if (!clusters) return Int32Array.from(conflicting);
  const unsure = new Set(clusters.differing.map(({ operation }) => operation));
  if (conflicting.some((operation) => unsure.has(operation)))
    return Int32Array.from(clusters.members);
  const chosen = new Set(conflicting);
  for (const member of conflicting) {
    let value = valueBy(member, clusters);
    for (let steps = 0; value !== NONE && steps <= conflicting.length + 1; steps++) {
      const producer = clusters.producer[value] as number;
      if (producer === NONE) break;
      chosen.add(producer);
      value = clusters.source[value] as number;
    }
  }
  return Int32Array.from(byCall(chosen, timeline));
}

function byCall(operations: Iterable<number>, { callAt }: Timeline): readonly number[] {
  return [...operations].sort((a, b) => (callAt[a] as number) - (callAt[b] as number));
}

function directly(contradiction: Contradiction, clusters: Clusters | null): readonly number[] {
  switch (contradiction.kind) {
    case "impossible":
    case "thin-air":
      return [contradiction.operation];
    case "inversion":
      return [contradiction.early, contradiction.late];
    case "taken-twice":
      return [...contradiction.by];
    case "cycle":
      return [clusters?.producer[contradiction.value] ?? NONE];
    case "crossing": {
      const { one, other } = contradiction;
      return [one.firstReturn, one.lastCall, other.firstReturn, other.lastCall];
    }
    case "refusal":
      return [contradiction.operation, contradiction.since, contradiction.until];
  }
}

/** The value that the operation writes, or of which it is the first or last read; otherwise NONE. */
function valueBy(operation: number, { producer, firstRead, lastRead }: Clusters): number {
  for (const operations of [producer, firstRead, lastRead]) {
    const value = operations.indexOf(operation);
    if (value !== NONE) return value;
  }
  return NONE;
}

/** Adds the writer of the value that an operation observed. Without it, the value would seem never written. */
function addProducers(chosen: Set<number>, clusters: Clusters, operation: number, value: number) {
  const producer = clusters.producer[value] as number;
  if (producer !== NONE) chosen.add(producer);
  const source = clusters.source[value] as number;
  if (operation !== producer || source === NONE) return;
  const before = clusters.producer[source] as number;
  if (before !== NONE) chosen.add(before);
}

/** For a write that never returned, adds the operations that prove that it took effect. */
function addWitness(
  chosen: Set<number>,
  clusters: Clusters,
  { successor }: Links,
  from: number,
  { returnAt }: Timeline,
): void {
  for (let value = from; value !== NONE; value = successor[value] as number) {
    const producer = clusters.producer[value] as number;
    if (producer === NONE) return;
    chosen.add(producer);
    if (returnAt[producer] !== NEVER) return;
    const read = clusters.firstRead[value] as number;
    if (read !== NONE) {
      chosen.add(read);
      return;
    }
  }
}
