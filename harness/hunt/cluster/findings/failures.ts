// The failures of one run, as data that passes between processes.

import { z } from "zod";
import { type Symptom, symptomsIn } from "../../../checkers/check-run.ts";
import { NS_PER_MS } from "../../../core/ids.ts";
import { groupName } from "../../../core/verdicts/failure-groups.ts";
import { type Signature, WRONG_SCAN } from "../../../core/verdicts/finding-names.ts";
import type { RunData } from "../../../report/run-data.ts";
import { serverStoryOf, storyDocument, storyLines } from "../../../report/stories.ts";

const texts = z.array(z.string()).readonly();

/** A `Symptom` that follows from no other. */
export const failureSchema = z.object({
  group: z.string(),
  fingerprint: z.string(),
  reason: z.string(),
  /** False for a failure to recover, which leaves a run UNKNOWN. */
  isViolation: z.boolean(),
  symptom: z.string(),
  kinds: texts,
  needs: texts.nullable(),
  /** The history lines that show it, and when it showed. */
  ops: z.array(z.number()).readonly(),
  wrongMs: z.number(),
  /** The groups of the failures that follow from it. */
  consequences: texts,
  storyLines: texts,
  story: z.unknown(),
});
export type ClusterFailure = Readonly<z.infer<typeof failureSchema>>;

/** One for each signature. The failure that is closest to the cause comes first. */
export function failuresOf(data: RunData): readonly ClusterFailure[] {
  const all = symptomsIn(data.verdict.checkers, data.history);
  const roots = all.filter((it) => !it.cause);
  const firsts = roots.filter((it) => roots.find((other) => keyOf(other) === keyOf(it)) === it);
  return firsts.map((root) => {
    const { checker, finding, group, isViolation, kinds, needs, symptom } = root;
    const story = storyOfSymptom(data, root);
    const following = all.filter((it) => it.cause && keyOf(it.cause) === keyOf(root));
    return {
      group,
      fingerprint: isViolation
        ? groupName(checker, { anomaly: finding.anomaly })
        : group.replace(/: .*/s, ""),
      reason: story?.finding?.steps.join("\n") ?? finding.message,
      isViolation: isViolation || following.some((it) => it.isViolation),
      symptom,
      kinds,
      needs,
      ops: finding.ops,
      wrongMs: root.wrongNs / NS_PER_MS,
      consequences: [...new Set(following.map((it) => it.group))].filter((it) => it !== group),
      storyLines: storyLines(story),
      story: storyDocument(story),
    };
  });
}

/** The other findings of its group may be those of another bug. */
export function storyOfSymptom(data: RunData, { checker, finding, group, isViolation }: Symptom) {
  const valid = isViolation ? false : "unknown";
  const own = { ...data.verdict.checkers[checker], valid, findings: [finding] } as const;
  return serverStoryOf(
    { ...data, verdict: { ...data.verdict, checkers: { [checker]: own } } },
    group,
  );
}

export function keyOf({ kinds, needs, symptom }: Signature): string {
  return JSON.stringify([symptom, kinds, needs?.toSorted()]);
}

/** The failure of another run that went wrong in the same way, after like faults. A wrong scan can look like any other. */
export function likeOf<It extends Signature>(
  wanted: Signature,
  all: readonly It[],
): It | undefined {
  const isWanted = (kind: string): boolean => wanted.kinds.includes(kind);
  const mayShareCause = ({ needs }: Signature): boolean =>
    !needs?.length || needs.some((it) => wanted.needs?.includes(it) ?? true);
  const alike = all
    .filter(mayShareCause)
    .filter(({ kinds }) =>
      wanted.kinds[0] === kinds[0]
        ? isWanted(WRONG_SCAN) || !kinds.includes(WRONG_SCAN)
        : wanted.kinds[0] !== WRONG_SCAN && kinds.every(isWanted),
    );
  return alike.find((it) => it.symptom === wanted.symptom) ?? alike[0];
}
