import { z } from "zod";
import { FaultlineError } from "../../core/errors.ts";
import { harnessNote } from "../../core/history/notes.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { type SimulateOptions, simulate } from "../simulate.ts";
import type { Simulate, Simulated } from "./simulated.ts";

/** What the search needs to know about a run. It is small, so that another process can send it. */
export const candidateResultSchema = z
  .object({
    fingerprint: z.string().nullable(),
    group: z.string().nullish(),
    eventCount: z.number(),
    /** When the violation became visible. Null if there is none, or if its time is unknown. */
    violatedAtMs: z.number().nullable(),
  })
  .readonly();

export type CandidateResult = z.infer<typeof candidateResultSchema>;

/** Simulates the candidates of a search, possibly several at once. */
export interface CandidateRunner {
  /** The number of candidates to request before the first one's result is known. */
  readonly lookahead: number;
  /**
   * @param fingerprint the one that matters. Any other may be reported as none.
   * @param unneeded aborts when the result no longer matters.
   */
  run(plan: Plan, fingerprint: string, unneeded: AbortSignal): Promise<CandidateResult>;
}

/** The result of a plan that the system rejects, for example because its settings need more nodes. */
export const REJECTED: CandidateResult = { fingerprint: null, eventCount: 0, violatedAtMs: null };

/** Simulates a candidate. If the fingerprint is that of an invariant, the history needs no checking. */
export function simulateCandidate(
  plan: Plan,
  fingerprint: string,
  { subject }: Pick<SimulateOptions, "subject">,
): Promise<CandidateResult> {
  const onlyInvariants = fingerprint.startsWith("invariants/");
  return runCandidate(plan, (it) => simulate(it, { subject, onlyInvariants }));
}

export async function runCandidate(plan: Plan, run: Simulate): Promise<CandidateResult> {
  try {
    return resultOf(await run(plan));
  } catch (thrown) {
    if (thrown instanceof FaultlineError) return REJECTED;
    throw thrown;
  }
}

export function resultOf(run: Simulated): CandidateResult {
  const { fingerprint, group, eventCount } = run;
  return {
    fingerprint,
    group,
    eventCount,
    violatedAtMs: fingerprint === null ? null : violatedAtMs(run),
  };
}

/** The time of the invariant failure, or the earliest end of a counterexample. */
function violatedAtMs({ history, verdict, fingerprint }: Simulated): number | null {
  const breach = history.nemesisOps.find((op) => harnessNote(op)?.note === "invariant");
  if (breach) return breach.time / NS_PER_MS;
  const checker = fingerprint?.split("/")[0] ?? "";
  const findings = verdict.checkers[checker]?.findings ?? [];
  const lastLines = findings.flatMap(({ ops }) =>
    ops.length > 0 ? [ops.reduce((last, index) => Math.max(last, index))] : [],
  );
  const time = history.ops[Math.min(...lastLines)]?.time;
  return time === undefined ? null : time / NS_PER_MS;
}
