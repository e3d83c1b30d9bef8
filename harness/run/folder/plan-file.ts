import { readFileSync } from "node:fs";
import { z } from "zod";
import { storedPlanSchema } from "../../compat/chains.ts";
import { currentBugNames } from "../../compat/old-names.ts";
import { messageOf, UsageError } from "../../core/errors.ts";
import { textOf } from "../../core/files/encoding.ts";
import { valueAt } from "../../core/plain-issues.ts";
import type { Plan } from "../../core/plans/plan.ts";

const CURRENT_SCHEMA: Plan["schema"] = 1;

/** @throws UsageError that names the file, the problem and how to regenerate the plan. */
export function readPlanFile(file: string): Plan {
  let document: unknown;
  try {
    document = JSON.parse(textOf(readFileSync(file)));
  } catch (cause) {
    throw new UsageError(`${file} is not JSON: ${messageOf(cause)}`, {
      cause,
      hint: "Give the plan.json of a run.",
    });
  }
  const other = otherSchema(document);
  if (other !== null) throw new UsageError(`${file} ${other}`, { hint: regenerateHint(document) });
  const parsed = storedPlanSchema.safeParse(document);
  if (parsed.success) return { ...parsed.data, bugs: currentBugNames(parsed.data.bugs) };
  const problems = parsed.error.issues.map(
    ({ path, message }) => `  ${path.join(".") || "(all)"} ${valueAt(document, path)}: ${message}`,
  );
  throw new UsageError(`${file} is not a valid plan:\n${problems.join("\n")}`, {
    hint: regenerateHint(document),
  });
}

/** Describes the mismatch if a run file has an unsupported schema version. Otherwise null. */
export function otherSchema(document: unknown): string | null {
  const version = z.looseObject({ schema: z.unknown() }).safeParse(document);
  const schema = version.success ? version.data.schema : undefined;
  if (schema === undefined || schema === CURRENT_SCHEMA) return null;
  return `has schema ${JSON.stringify(schema)}; this version reads ${CURRENT_SCHEMA}`;
}

function regenerateHint(document: unknown): string {
  const origin = z
    .looseObject({ reproduce: z.string(), versions: z.looseObject({ faultline: z.string() }) })
    .safeParse(document);
  if (!origin.success) return "Give a plan.json that a run or a hunt wrote.";
  const { reproduce, versions } = origin.data;
  return `Faultline ${versions.faultline} wrote this file. To regenerate it, run: ${reproduce}`;
}
