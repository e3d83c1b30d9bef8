import type { ConsistencyModel } from "../core/verdicts/consistency.ts";
import type { Finding } from "../core/verdicts/verdict.ts";

/**
 * Builds the per-model results for a checker's details, claimed or not. Multi-seed tables read them.
 * @param findings the violations of each model.
 */
export function outcomesOf(
  findings: Readonly<Partial<Record<ConsistencyModel, readonly Finding[]>>>,
): { readonly models: Record<string, boolean>; readonly brokenBy: Record<string, string> } {
  const models: Record<string, boolean> = {};
  const brokenBy: Record<string, string> = {};
  for (const [model, [first]] of Object.entries(findings)) {
    models[model] = first === undefined;
    if (first !== undefined) brokenBy[model] = first.anomaly;
  }
  return { models, brokenBy };
}
