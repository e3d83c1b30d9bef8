import type { Op } from "../../harness/core/history/op.ts";
import { textIn } from "./operations.ts";

/** A text that has one character somewhere before another. */
export interface Step {
  readonly before: number;
  readonly after: number;
  readonly completion: Op;
}

/**
 * Finds texts that no single order of all characters explains. Deleted characters count too, as in the strong list
 * specification (Attiya et al. 2016). Takes linear time.
 * @returns the steps of a cycle, or no steps if there is such an order.
 */
export function orderCycle(completions: readonly Op[]): readonly Step[] {
  const successors = new Map<number, Map<number, Step>>();
  for (const completion of completions) {
    const characters = textIn(completion.value);
    for (let i = 1; i < characters.length; i++) {
      const [before, after] = [characters[i - 1] as number, characters[i] as number];
      const steps = successors.get(before) ?? new Map<number, Step>();
      if (!steps.has(after))
        successors.set(before, steps.set(after, { before, after, completion }));
    }
  }
  const start = characterOnCycle(successors);
  return start === null ? [] : joined(shortestCycle(successors, start));
}

type Successors = ReadonlyMap<number, ReadonlyMap<number, Step>>;

/** A depth-first search, without recursion because paths can be as long as the history. */
function characterOnCycle(successors: Successors): number | null {
  const isOnPath = new Map<number, boolean>();
  const path = [{ character: Number.NaN, rest: successors.keys() }];
  for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
    const { done, value: character } = top.rest.next();
    if (done) {
      isOnPath.set(top.character, false);
      path.pop();
    } else if (isOnPath.get(character)) return character;
    else if (!isOnPath.has(character)) {
      isOnPath.set(character, true);
      path.push({ character, rest: (successors.get(character) ?? new Map()).keys() });
    }
  }
  return null;
}

function shortestCycle(successors: Successors, start: number): readonly Step[] {
  const reachedBy = new Map<number, Step>();
  const queue = [start];
  for (const character of queue)
    for (const [after, step] of successors.get(character) ?? []) {
      if (reachedBy.has(after)) continue;
      reachedBy.set(after, step);
      queue.push(after);
    }
  const cycle: Step[] = [];
  for (let step = reachedBy.get(start); step !== undefined; step = reachedBy.get(step.before)) {
    cycle.push(step);
    if (step.before === start) break;
  }
  return cycle.reverse();
}

/** Replaces two consecutive steps with one if the text of either shows both. */
function joined(cycle: readonly Step[]): readonly Step[] {
  const steps: Step[] = [];
  for (const step of cycle) {
    const last = steps.at(-1);
    const both = last && [last, step].find((it) => shows(it.completion, last.before, step.after));
    if (last && both) steps[steps.length - 1] = { ...both, before: last.before, after: step.after };
    else steps.push(step);
  }
  return steps;
}

function shows({ value }: Op, before: number, after: number): boolean {
  const characters = textIn(value);
  return characters.includes(before) && characters.indexOf(before) < characters.indexOf(after);
}
