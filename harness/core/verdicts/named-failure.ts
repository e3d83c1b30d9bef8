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

/** The findings of an invalid result. In an unknown result, the doubts that name a failure of the system. */
export function failuresIn({
  details,
  doubts,
  findings = [],
  reason = "",
  valid,
}: CheckerResult): readonly Finding[] {
  const only = (anomaly: string) => [{ anomaly, message: reason, ops: [] }];
  const forbidden = findings.filter((it) => !it.isAllowed);
  if (valid === false) return forbidden.length > 0 ? forbidden : only("invalid");
  if (valid === true) return [];
  if (doubts)
    return doubts.flatMap(({ name, oldName, ops = [], reason: message }) =>
      name
        ? {
            name,
            ...(oldName && { oldName }),
            anomaly: name.split(/[/:]/)[1] ?? name,
            message,
            ops,
          }
        : [],
    );
  // The verdicts of earlier releases list no doubts.
  return details?.didNotRecover ? only("no-recovery") : details?.exited ? only("exit") : [];
}
