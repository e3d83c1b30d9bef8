import type { Plan } from "../../../core/plans/plan.ts";
import { dropClients, dropFaults, dropOperations, pairFaults } from "./contents.ts";
import {
  briefFaults,
  closeAllGaps,
  dropUnnamedFirst,
  guessSmallest,
  keepNear,
  keepNeighbors,
  keepOneOutage,
  quietAll,
  roundAll,
} from "./guesses.ts";
import { dropLiveness } from "./liveness.ts";
import { dropNodes, renumberClients } from "./nodes.ts";
import type { Search, ShrinkBudget } from "./search.ts";
import { quietNoise, simplifyValues, weakenFaults } from "./simpler.ts";
import { countsOf } from "./size.ts";
import { closeGaps, roundTimes, shortenFaults, shortenOutage } from "./times.ts";
import { truncateAfterViolation } from "./truncate.ts";

type Passes = readonly (readonly [name: string, pass: (search: Search) => Promise<void>])[];

/**
 * Cheap passes that remove a lot come first. Noise is removed early: on a quiet network, a removal changes less of the
 * rest of the run, so fewer candidates fail by chance.
 */
const PASSES: Passes = [
  ["liveness", dropLiveness],
  ["outage", shortenOutage],
  ["end", truncateAfterViolation],
  ["noise", quietNoise],
  ["faults", dropFaults],
  ["operations", dropOperations],
  ["clients", dropClients],
  ["nodes", dropNodes],
  ["fault strengths", weakenFaults],
  ["durations", shortenFaults],
  ["gaps", closeGaps],
  ["client numbers", renumberClients],
  ["values", simplifyValues],
  ["times", roundTimes],
];

/** Faults are the hardest part of a result to understand, so they get extra effort as soon as runs are short. */
const FAULT_PASSES: Passes = [
  ["faults", dropFaults],
  ["pairs of faults", pairFaults],
];

interface Stage {
  readonly passes: Passes;
  /** Extra noise seeds per candidate: none while candidates often succeed, and more in the stages that matter most. */
  readonly retries: number;
  /** Default: the passes are repeated until they make no progress. */
  readonly isOnce?: true;
  /** The stage ends as soon as the plan has no more than this. Default: it does not. */
  readonly until?: { readonly faults: number; readonly operations: number };
  /** Whether passes go on without progress. Default: the budget decides. */
  readonly isPatient?: true;
}

const ONE_OUTAGE: Stage = { passes: [["outage", keepOneOutage]], retries: 5, isOnce: true };
const STAGES: readonly Stage[] = [
  { passes: PASSES, retries: 0 },
  { passes: FAULT_PASSES, retries: 8 },
  { passes: PASSES, retries: 2 },
  { passes: [...FAULT_PASSES, ...PASSES], retries: 8 },
];
/** One operation, one fault, and a second operation that collides with the first or reads its effect. */
const TINY = { faults: 1, operations: 2 };
/** A longer failure is worth the whole budget. */
const SHORT = { faults: 3, operations: 8 };
/**
 * For runs that are costly. A small candidate costs a fraction of the whole run, so guesses come first. Only faults and
 * operations get retries, and only until the result is about as small as any failure.
 */
const FRUGAL_STAGES: readonly Stage[] = [
  {
    passes: [...named("outage"), ["operations", (search) => guessSmallest(search, 2)]],
    retries: 0,
    isOnce: true,
  },
  {
    passes: [
      ...named("end"),
      ["operations", keepNear],
      ...named("faults"),
      ["operations", (search) => guessSmallest(search, 6)],
      ["noise", quietAll],
      ["operations", dropUnnamedFirst],
    ],
    retries: 0,
    isOnce: true,
    until: TINY,
  },
  { passes: [["operations", keepNeighbors]], retries: 15, until: SHORT, isPatient: true },
  { passes: [...FAULT_PASSES, ["operations", dropUnnamedFirst]], retries: 3, until: TINY },
  ...STAGES.map((stage): Stage => ({ ...stage, until: SHORT, isPatient: true })),
  {
    passes: [
      ["noise", quietAll],
      ...named("noise", "faults", "nodes", "fault strengths"),
      ["durations", briefFaults],
      ...named("durations"),
      ["gaps", closeAllGaps],
      ...named("client numbers", "values"),
      ["times", roundAll],
    ],
    retries: 0,
    isOnce: true,
  },
];
/** Removing or moving operations would change the rates that the `recovery` checker compares. */
const THROUGHPUT_STAGES: readonly Stage[] = [
  { passes: PASSES.filter(([name]) => ["noise", "faults"].includes(name)), retries: 0 },
];
export const MAX_RETRIES = Math.max(...STAGES.map(({ retries }) => retries));

/** The passes of a search, in order. */
export function stagesFor(fingerprint: string, { isFrugal }: ShrinkBudget): readonly Stage[] {
  if (fingerprint.startsWith("recovery/")) return THROUGHPUT_STAGES;
  return [ONE_OUTAGE, ...(isFrugal ? FRUGAL_STAGES : STAGES)];
}

function named(...names: readonly string[]): Passes {
  return PASSES.filter(([name]) => names.includes(name));
}

export function hasReachedGoal({ until }: Stage, plan: Plan): boolean {
  const { faults, operations } = countsOf(plan);
  return until !== undefined && faults <= until.faults && operations <= until.operations;
}
