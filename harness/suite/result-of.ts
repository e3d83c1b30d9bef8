import { z } from "zod";
import type { JobAttempt, JobFind, JobResult } from "../core/suites/job-result.ts";
import { type JsonObject, tryParseJson } from "../core/values/json.ts";
import { transactionProofsIn } from "../core/verdicts/transaction-proof.ts";
import { fingerprintOf } from "../hunt/fingerprint.ts";
import { shellWord } from "../options/command-line.ts";

/** The exit status and output of a job's process. */
export interface JobExit {
  readonly exitCode: number | null;
  readonly signal: string | null;
  /** Whether the process was stopped for exceeding its time limit. */
  readonly isLate: boolean;
  readonly stdout: string;
  /** Only the end of stderr. */
  readonly stderr: string;
}

const verdictSchema = z.looseObject({
  valid: z.union([z.boolean(), z.literal("unknown")]),
  reason: z.string(),
  seed: z.number(),
  workload: z.string(),
  checkers: z.record(
    z.string(),
    z.looseObject({
      valid: z.union([z.boolean(), z.literal("unknown")]),
      reason: z.string().exactOptional(),
      findings: z
        .array(
          z.looseObject({ anomaly: z.string(), message: z.string(), ops: z.array(z.number()) }),
        )
        .exactOptional(),
      details: z.custom<JsonObject>().exactOptional(),
    }),
  ),
  ops: z.object({ total: z.object({ invoked: z.number(), ok: z.number(), info: z.number() }) }),
  nemesis: z.record(z.string(), z.object({ verified: z.number() })),
  incidents: z.array(z.object({ kind: z.string(), message: z.string() })),
  problems: z.array(z.string()),
  driver: z.string().optional(),
  doubts: z.array(z.object({ reason: z.string() })).default([]),
  reproduce: z.string(),
});
export type Verdict = z.infer<typeof verdictSchema>;

const STDERR_LINES = 6;

/** Derives a job's result from its process's output. A violation counts even if the process failed later. */
export function resultOf(
  job: JobAttempt,
  ended: JobExit & Pick<JobResult, "durationMs" | "folder">,
): JobResult {
  const { durationMs, folder, isLate, stderr } = ended;
  const verdicts = verdictsIn(ended.stdout);
  const last = verdicts.at(-1);
  const sum = (of: (verdict: Verdict) => number) =>
    verdicts.reduce((all, verdict) => all + of(verdict), 0);
  // A simulated run ends at a crash or a violated invariant, which explains its doubts.
  const [doubt] = verdicts.flatMap((it) =>
    it.driver === "sim" && it.valid === false ? [] : it.doubts,
  );
  const facts = {
    ...(doubt && { doubt: doubt.reason }),
    durationMs,
    folder,
    runs: verdicts.length,
    ops: {
      invoked: sum(({ ops }) => ops.total.invoked),
      ok: sum(({ ops }) => ops.total.ok),
      info: sum(({ ops }) => ops.total.info),
    },
    faultsVerified: sum(({ nemesis }) =>
      Object.values(nemesis).reduce((all, { verified }) => all + verified, 0),
    ),
    seed: last?.seed ?? job.seed,
    reproduce: last?.reproduce ?? `npx faultline ${job.args.map(shellWord).join(" ")}`,
    violation: null,
  };
  if (last?.valid === false)
    return { ...facts, outcome: "violation", reason: last.reason, violation: violationIn(last) };
  if (isLate)
    return { ...facts, outcome: "infrastructure", reason: `timed out: ${stderrTail(stderr)}` };
  if (last === undefined || ![0, 2].includes(ended.exitCode ?? -1))
    return { ...facts, outcome: "infrastructure", reason: failureReason(ended, last) };
  const unknown = verdicts.find(({ valid }) => valid === "unknown");
  if (unknown === undefined) return { ...facts, outcome: "passed", reason: last.reason };
  const incident = unknown.incidents.find(({ kind }) => kind === "infrastructure");
  if (incident) return { ...facts, outcome: "infrastructure", reason: incident.message };
  const inconclusive = verdicts.find((it) => it.valid === "unknown" && !lacksFaultCoverage(it));
  return inconclusive
    ? { ...facts, outcome: "unknown", reason: inconclusive.reason }
    : { ...facts, outcome: "unknown", reason: unknown.reason, isTooThin: true };
}

/** Returns an empty list if the process exited before printing a verdict. */
export function verdictsIn(stdout: string): readonly Verdict[] {
  return z.array(verdictSchema).safeParse([tryParseJson(stdout)].flat()).data ?? [];
}

export function violationIn(
  verdict: Verdict,
  fingerprint = fingerprintOf(verdict),
): JobFind["violation"] {
  const [checker = "", anomaly = "invalid"] = (fingerprint ?? "").split("/");
  const proofs = transactionProofsIn(verdict.checkers[checker]?.details);
  const cycle =
    fingerprint === fingerprintOf(verdict)
      ? proofs[0]
      : proofs.find((it) => it.anomaly === anomaly);
  const shape = cycle === undefined ? "" : cycle.edges.map(({ kind }) => kind).join("-");
  return { checker, anomaly, shape, workload: verdict.workload };
}

function failureReason({ exitCode, signal, stderr }: JobExit, last: Verdict | undefined): string {
  const [problem] = last?.problems ?? [];
  if (problem !== undefined) return problem;
  return `the job exited with ${signal ?? `exit code ${exitCode}`}: ${stderrTail(stderr)}`;
}

function lacksFaultCoverage({ checkers, doubts, problems }: Verdict): boolean {
  const undecided = Object.keys(checkers).filter((name) => checkers[name]?.valid !== true);
  return problems.length + doubts.length === 0 && undecided.join() === "nemesis";
}

function stderrTail(stderr: string): string {
  return stderr.trim().split("\n").slice(-STDERR_LINES).join("\n");
}
