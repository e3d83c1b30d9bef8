// What a replay in the simulator prints.

import type { Plan } from "../../core/plans/plan.ts";
import { commandToReplay } from "../../hunt/replay/command-to-replay.ts";
import type { Recording } from "../../hunt/replay/recording.ts";
import type { SavedRun } from "../../hunt/save-run.ts";
import type { SimulatedRun } from "../../hunt/simulate.ts";
import { shellWord } from "../../options/command-line.ts";
import { storyDocument, storyLines } from "../../report/stories.ts";

export type Replayed = Pick<SimulatedRun, "fingerprint" | "group" | "hash" | "verdict">;
export type Kept = Pick<SavedRun, "folder" | "reason" | "report" | "story">;

/** Gives the plan a new start time, so that the replay gets its own run folder. */
export function asNewRun(recorded: Plan, out: string): Plan {
  const plan = { ...recorded, startedAt: new Date().toISOString() };
  return { ...plan, reproduce: commandToReplay(plan, out) };
}

/** @param more the lines that follow the hash. */
export function replayText(
  recording: Recording,
  run: Replayed,
  kept: Kept,
  more: readonly string[],
  headline = run.group === null ? "✓ no violation" : `✗ ${run.group}`,
): string {
  const { sameFingerprint, sameHash } = compare(recording, run);
  const lines = [
    headline,
    `  verdict ${sameAs(sameFingerprint)}`,
    `  hash    ${run.hash}, ${sameAs(sameHash)}`,
    ...more,
    `  reason  ${kept.reason}`,
    ...storyLines(kept.story),
    ...(kept.report === null ? [] : [`  report  ${kept.report}`]),
    `  replay  npx faultline replay ${shellWord(kept.folder)}`,
  ];
  return `${lines.join("\n")}\n`;
}

export function replayDocument(recording: Recording, run: Replayed, kept: Kept): object {
  const { fingerprint, group, hash, verdict } = run;
  return {
    schema: 1,
    plan: recording.planFile,
    valid: verdict.valid,
    reason: verdict.reason,
    fingerprint,
    group,
    hash,
    recorded: recording.found,
    ...compare(recording, run),
    folder: kept.folder,
    story: storyDocument(kept.story),
  };
}

/** Whether the replay matches the recorded run. A field is null if the recording lacks that value. */
function compare({ found }: Recording, { fingerprint, hash }: Replayed) {
  if (found === null) return { sameFingerprint: null, sameHash: null };
  return {
    sameFingerprint: found.fingerprint === fingerprint,
    sameHash: found.hash === null ? null : found.hash === hash,
  };
}

function sameAs(isSame: boolean | null): string {
  if (isSame === null) return "(nothing recorded to compare with)";
  return isSame ? "the same as recorded" : "NOT the same as recorded";
}
