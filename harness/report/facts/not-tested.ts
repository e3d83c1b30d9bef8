import { displayFaultName } from "../../core/faults/fault-types.ts";
import type { NotTested } from "../../core/verdicts/not-tested.ts";
import type { VerdictDocument } from "../../core/verdicts/verdict-document.ts";

/** More skipped faults than this share one line in a summary. `--faults all` often skips ten. */
const MAX_SKIPPED = 2;

/** One text for each thing that the run did not test, with the way to get it tested. */
export function notTestedTexts({ notTested = [] }: VerdictDocument): readonly string[] {
  return notTested.map(textOf);
}

/** Like {@link notTestedTexts}, but many skipped faults are only named. */
export function briefNotTestedTexts(verdict: VerdictDocument): readonly string[] {
  const { notTested = [] } = verdict;
  const skipped = notTested.filter(({ kind }) => kind === "fault-unavailable");
  if (skipped.length <= MAX_SKIPPED) return notTestedTexts(verdict);
  const names = skipped.map(({ fault = "" }) => displayFaultName(fault));
  return [
    ...notTested.filter((it) => !skipped.includes(it)).map(textOf),
    `Skipped faults (the report says how to get them): ${names.join(", ")}.`,
  ];
}

function textOf({ hint, message }: NotTested): string {
  return hint === undefined ? message : `${message} ${hint}`;
}
