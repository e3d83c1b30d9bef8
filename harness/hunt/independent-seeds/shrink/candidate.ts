import { z } from "zod";
import { FaultlineError } from "../../../core/errors.ts";
import { mockCalls } from "../../../core/history/mock-calls.ts";
import { haltsRun, harnessNote } from "../../../core/history/notes.ts";
import { NS_PER_MS } from "../../../core/ids.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { type SimulateOptions, simulate } from "../../simulate.ts";
import type { Simulate, Simulated } from "./simulated.ts";

/** What the search needs to know about a run. It is small, so that another process can send it. */
export const candidateResultSchema = z
  .object({
    fingerprint: z.string().nullable(),
    group: z.string().nullish(),
    eventCount: z.number(),
    /** When the violation became visible. Null if there is none, or if its time is unknown. */
    violatedAtMs: z.number().nullable(),
    /** The invocations that the earliest finding names. Default: none. */
    named: z
      .array(z.object({ process: z.number(), atMs: z.number() }))
      .readonly()
      .optional(),
    /** When each operation succeeded and each mock was called, in a run with few of those. Default: unknown. */
    effectsAtMs: z.array(z.number()).readonly().optional(),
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
  return { fingerprint, group, eventCount, ...whereViolated(run), effectsAtMs: effectsAtMs(run) };
}

const MAX_EFFECTS = 20;

function effectsAtMs({ history }: Simulated): readonly number[] {
  if (history.columns.count > MAX_EFFECTS) return [];
  const lines = [
    ...history.ops.filter(({ type }) => type === "ok"),
    ...mockCalls(history).map(({ op }) => op),
  ];
  return lines.map(({ time }) => time / NS_PER_MS).sort((a, b) => a - b);
}

/** At the invariant failure, or in the counterexample that ends first. */
function whereViolated({
  history,
  verdict,
  fingerprint,
}: Simulated): Pick<CandidateResult, "named" | "violatedAtMs"> {
  if (fingerprint === null) return { violatedAtMs: null };
  const breach = history.nemesisOps.find((op) => haltsRun(harnessNote(op)));
  if (breach) return { violatedAtMs: breach.time / NS_PER_MS };
  const findings = verdict.checkers[fingerprint.split("/")[0] ?? ""]?.findings ?? [];
  const lastOf = (ops: readonly number[]): number => ops.reduce((a, b) => Math.max(a, b));
  const [ops] = findings
    .map((it) => it.ops)
    .filter((it) => it.length > 0)
    .sort((a, b) => lastOf(a) - lastOf(b));
  const time = ops && history.ops[lastOf(ops)]?.time;
  if (time === undefined) return { violatedAtMs: null };
  const lines = new Set(ops);
  const named = history.operations
    .filter(
      ({ completion, invoke }) => lines.has(invoke.index) || lines.has(completion?.index ?? -1),
    )
    .map(({ invoke }) => ({ process: Number(invoke.process), atMs: invoke.time / NS_PER_MS }));
  return { violatedAtMs: time / NS_PER_MS, named };
}
