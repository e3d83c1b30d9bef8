import type { Text } from "../../../core/verdicts/text.ts";
import type { Finding } from "../../../core/verdicts/verdict.ts";
import { findingOf } from "../register-history/model-result.ts";
import type { RegisterHistory, RegisterOp } from "../register-history/register-history.ts";

/** Builds a finding whose key is the key of the last operation. */
export function sessionFinding(
  history: RegisterHistory,
  anomaly: string,
  ops: readonly RegisterOp[],
  steps: readonly Text[],
): Finding {
  const key = history.keys[ops.at(-1)?.key ?? 0] ?? null;
  return { ...findingOf(history, anomaly, ops, steps), key };
}
