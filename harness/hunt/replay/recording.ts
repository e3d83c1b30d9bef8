import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { UsageError } from "../../core/errors.ts";
import type { History } from "../../core/history/history.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { Blame } from "../../core/verdicts/verdict.ts";
import type { VerdictDocument } from "../../core/verdicts/verdict-document.ts";
import { readHistoryFile } from "../../history/histories.ts";
import { readPlanFile } from "../../run/folder/plan-file.ts";
import { failureOf, fingerprintOf } from "../fingerprint.ts";

/** The stored data of an earlier run. */
export interface Recording {
  readonly planFile: string;
  readonly plan: Plan;
  /** The recorded result. Null if there is no readable verdict. */
  readonly found: { readonly fingerprint: string | null; readonly hash: string | null } | null;
  /** The name of the recorded violation, or else of a failure such as a stuck node. */
  readonly failure: string | null;
  /** The recorded results of the checkers. Empty if there is no readable verdict. */
  readonly checkers: VerdictDocument["checkers"];
  /** The recorded history. Null if there is only a plan. */
  readonly history: History | null;
}

/**
 * Reads a run folder, or a plan file together with any verdict and history in the same folder.
 * @throws UsageError naming the file, field and value if the plan is missing or this version cannot run it.
 */
export function readRecording(path: string): Recording {
  const planFile = planFileOf(path);
  const plan = readPlanFile(planFile);
  const folder = planFile.endsWith("plan.json") ? planFile.slice(0, -"plan.json".length) : null;
  if (folder === null) return { planFile, plan, ...NO_VERDICT, history: null };
  const historyFile = join(folder, "history.jsonl");
  return {
    planFile,
    plan,
    ...readVerdict(join(folder, "verdict.json")),
    history: existsSync(historyFile) ? readHistoryFile(historyFile).history : null,
  };
}

/** @throws UsageError if there is no plan at the path. */
export function planFileOf(path: string): string {
  if (!existsSync(path)) {
    throw new UsageError(`There is no run at ${path}`, {
      hint: "Pass a run folder, such as results/latest, or a plan.json.",
    });
  }
  if (!statSync(path).isDirectory()) return path;
  const file = join(path, "plan.json");
  if (existsSync(file)) return file;
  throw new UsageError(`${path} is a folder without a plan.json`, {
    hint: "Run folders are two levels below the results folder: results/<system>-<workload>/<time>-seed<seed>.",
  });
}

const findingSchema = z.looseObject({
  anomaly: z.string(),
  group: z.string().exactOptional(),
  blame: z.custom<Blame>().exactOptional(),
  message: z.string(),
  ops: z.array(z.number()),
});

const verdictSchema = z.looseObject({
  hash: z.string().nullable().default(null),
  doubts: z.array(z.object({ reason: z.string(), name: z.string().exactOptional() })).default([]),
  checkers: z.record(
    z.string(),
    z.looseObject({
      valid: z.union([z.boolean(), z.literal("unknown")]),
      findings: z.array(findingSchema).exactOptional(),
    }),
  ),
});

const NO_VERDICT = { found: null, failure: null, checkers: {} };

/** An unreadable verdict is ignored: the replay writes a new one and skips the comparison. */
function readVerdict(file: string): Pick<Recording, "checkers" | "failure" | "found"> {
  try {
    const { hash, checkers, doubts } = verdictSchema.parse(JSON.parse(readFileSync(file, "utf8")));
    const found = { hash, fingerprint: fingerprintOf({ checkers }) };
    return { checkers, found, failure: failureOf({ checkers, doubts }) };
  } catch {
    return NO_VERDICT;
  }
}
