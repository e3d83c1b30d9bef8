// Sorts the failures of a hunt into findings. A failure is a new finding only if no earlier one's name accepts it, so
// the names of all findings accept all failures.

import { isCommon } from "../../../core/faults/needs.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { accepts, findingName } from "../../../core/verdicts/finding-names.ts";
import { type ClusterFailure, keyOf } from "./failures.ts";

export interface SavedFailure extends ClusterFailure {
  readonly plan: Plan;
  readonly folder: string;
  /** Of a simulated run. */
  readonly hash?: string | null;
}

/** What shrinking has shown. */
export interface Shrinking {
  readonly shrunk?: SavedFailure | undefined;
  /** How often the smallest plan failed. */
  readonly repeats?: { readonly failures: number; readonly runs: number } | undefined;
  /** Set if experiments have shown the cause: the faults that did the damage. */
  readonly faults?: readonly string[] | undefined;
  /** Whether no fault of the shrunk run could be removed. */
  readonly isMinimal?: boolean;
  /** The functions that ran in the failed runs, and in no passing one. */
  readonly functions?: readonly string[];
}

/** The failures with one signature. */
export interface Sighting {
  readonly first: SavedFailure;
  readonly foundAfterMs: number;
  readonly seeds: Set<number>;
  readonly consequences: Set<string>;
  /** Set once it has had its turn. */
  shrinking?: Shrinking;
}

export interface ClusterFind extends SavedFailure, Shrinking {
  /** As an entry of `knownFailures`. */
  readonly name: string;
  readonly cause: string;
  readonly isProven: boolean;
  readonly runs: number;
  readonly foundAfterMs: number;
  readonly sighting: Sighting;
}

export const NO_FAULT = "no fault";

export class Findings {
  readonly #sightings = new Map<string, Sighting>();
  readonly #groups = new Set<string>();
  readonly #hasManyViolations: boolean;

  /** @param hasManyViolations if false, only one violation is reported. */
  constructor(hasManyViolations: boolean) {
    this.#hasManyViolations = hasManyViolations;
  }

  /** @returns whether its group is new. */
  add(failure: SavedFailure, foundAfterMs: number): boolean {
    const sighting = this.#sightings.get(keyOf(failure)) ?? {
      first: failure,
      foundAfterMs,
      seeds: new Set(),
      consequences: new Set(),
    };
    this.#sightings.set(keyOf(failure), sighting);
    sighting.seeds.add(failure.plan.seed);
    for (const group of failure.consequences) sighting.consequences.add(group);
    return this.#groups.size < this.#groups.add(failure.group).size;
  }

  /** Violations come first, and of those the ones that need no fault. */
  get all(): readonly ClusterFind[] {
    const sightings = [...this.#sightings.values()].sort((a, b) => doubtOf(a) - doubtOf(b));
    const names = new Map<Sighting, string>();
    const needs = new Map<Sighting, string | null>();
    for (let open = sightings; open[0]; ) {
      const [next] = open;
      const need = needOf(next, open);
      const name = nameOf(next, need);
      names.set(next, name);
      needs.set(next, need);
      open = open.filter((it) => it !== next && !accepts(name, it.first));
    }
    const ownerOf = (it: Sighting): Sighting | undefined => {
      const fitting = [...names].flatMap(([owner, name]) => (accepts(name, it.first) ? owner : []));
      return names.has(it)
        ? it
        : (fitting.find((owner) => owner.first.kinds[0] === it.first.kinds[0]) ?? fitting[0]);
    };
    const finds = [...names].map(([it, name]) =>
      findOf(
        it,
        name,
        needs.get(it) ?? null,
        sightings.filter((other) => ownerOf(other) === it),
      ),
    );
    const violations = finds
      .filter((it) => it.isViolation)
      .slice(0, this.#hasManyViolations ? Infinity : 1);
    violations.sort((a, b) => Number(b.cause === NO_FAULT) - Number(a.cause === NO_FAULT));
    return [...violations, ...finds.filter((it) => !it.isViolation)];
  }
}

/** The clearest failure with the fewest faults says most about its bug. A run with stalls is slow to shrink. */
function doubtOf({ first: { kinds, needs, plan } }: Sighting): number {
  if (needs === null) return 0;
  const weights = needs.map((it) => (isCommon(it) ? 1 : 3));
  const stalls = plan.stepper?.sites?.stalls ? 10 : 0;
  const faults = needs.length === 0 ? 0 : weights.reduce((sum, it) => sum + it, 20);
  return 100 * kinds.length + stalls + faults;
}

/** Of the needs that shrinking has left, takes a telling one that most of the open failures share. */
function needOf({ first, shrinking = {} }: Sighting, open: readonly Sighting[]): string | null {
  const met = first.needs ?? [];
  const left = shrinking.shrunk?.needs ?? met;
  if (left.length === 0 && accepts(findingName(first, null), first)) return null;
  const shared = left.filter((it) => met.includes(it));
  const possible = shared.length > 0 ? shared : met;
  // Those after a common need are from long before the failure, or mostly harmless.
  const commonAt = shrinking.isMinimal ? -1 : possible.findIndex(isCommon);
  const telling = possible.filter((it, at) => !isCommon(it) && (commonAt < 0 || at < commonAt));
  const countOf = (need: string): number =>
    runsOf(open.filter((it) => accepts(findingName(first, need), it.first)));
  const ranked = (telling.length > 0 ? telling : possible).toSorted(
    (a, b) => countOf(b) - countOf(a),
  );
  return ranked[0] ?? null;
}

/** A smaller run can show more clearly what went wrong. */
function nameOf({ first, shrinking }: Sighting, need: string | null): string {
  const { shrunk = first } = shrinking ?? {};
  const name = findingName(shrunk.kinds.length < first.kinds.length ? shrunk : first, need);
  return accepts(name, first) ? name : findingName(first, need);
}

function findOf(
  sighting: Sighting,
  name: string,
  need: string | null,
  own: readonly Sighting[],
): ClusterFind {
  const { first, shrinking } = sighting;
  const faults = first.needs?.length === 0 ? [] : shrinking?.faults;
  const groups = own.flatMap((it) => [it.first.group, ...it.consequences]);
  const guess = first.needs === null ? "not known" : `likely ${need ?? NO_FAULT}`;
  // Only the needs of admin operations and of rare faults are the names of faults.
  const isUnlisted = need !== null && !need.startsWith("a ") && !faults?.includes(need);
  const earlier = isUnlisted ? [`likely after ${need}`] : [];
  return {
    ...first,
    ...shrinking,
    name,
    cause: faults ? [...faults, ...earlier].join(", ") || NO_FAULT : guess,
    isProven: faults !== undefined,
    isViolation: own.some((it) => it.first.isViolation),
    consequences: [...new Set(groups)].filter((it) => it !== first.group),
    runs: runsOf(own),
    foundAfterMs: Math.min(...own.map((it) => it.foundAfterMs)),
    sighting,
  };
}

function runsOf(sightings: readonly Sighting[]): number {
  return new Set(sightings.flatMap((it) => [...it.seeds])).size;
}
