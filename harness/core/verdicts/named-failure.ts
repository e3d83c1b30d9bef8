import { groupName } from "./failure-groups.ts";
import type { CheckerResult, Finding } from "./verdict.ts";

type Results = Readonly<Record<string, CheckerResult>>;

/** The result that shows a failure, with only its findings. Empty if there is none. @param failure a group or a fingerprint. */
export function resultsNamed(results: Results, failure: string): Results {
  for (const [checker, result] of Object.entries(results)) {
    const all = failuresIn(result);
    const exact = all.filter((it) => groupName(checker, it) === failure);
    const findings =
      exact.length > 0 ? exact : all.filter((it) => `${checker}/${it.anomaly}` === failure);
    if (findings.length > 0) return { [checker]: { ...result, findings } };
  }
  return {};
}

/** The findings of an invalid result. A failure to recover and a node's exit count too, although they leave the result unknown. */
export function failuresIn({
  details,
  findings = [],
  reason = "",
  valid,
}: CheckerResult): readonly Finding[] {
  const only = (anomaly: string) => [{ anomaly, message: reason, ops: [] }];
  const forbidden = findings.filter((it) => !it.isAllowed);
  if (valid === false) return forbidden.length > 0 ? forbidden : only("invalid");
  if (valid === true) return [];
  return details?.didNotRecover ? only("no-recovery") : details?.exited ? only("exit") : [];
}
