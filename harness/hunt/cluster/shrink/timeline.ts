import { faultRecord } from "../../../core/faults/faults.ts";
import type { History } from "../../../core/history/history.ts";
import { notedLines, stallsIn } from "../../../core/history/notes.ts";
import { type Stall, stallsBefore } from "../../../core/history/stalls.ts";
import { NS_PER_MS } from "../../../core/ids.ts";
import { groupOfProcess } from "../../../core/plans/client-groups.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import type { Finding } from "../../../core/verdicts/verdict.ts";

/** The history lines of a failure. */
export type Pointer = Pick<Finding, "ops">;

/** An episode of the failed run. */
export interface Span<Step = unknown> {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly steps: readonly Step[];
}

/** A failed run as episodes in time order, whether its faults came from `phases.ts` or from a `schedule.ts`. */
export interface Timeline<S extends Span = Span> {
  readonly episodes: readonly S[];
  /** Whether the plan of its first episodes, at the recorded times, repeats the start of the run. Default: false. */
  readonly isExact?: boolean;
  /** @param slack is 1 for the shortest plan with these episodes, and Infinity for the recorded times. */
  planOf(episodes: readonly S[], slack: number): Plan;
}

/** A crash can lose a write that was acknowledged shortly before. */
const LATE_MS = 300;

/**
 * The earliest moment that a finding points to: the injection of the first fault that it names, or else its last
 * operation. Final reads are ignored, because they only reveal an earlier loss.
 */
export function firstMomentMs(findings: readonly Pointer[], history: History): number | undefined {
  const final = notedLines(history).find(({ note }) => note.note === "final-phase")?.op.index;
  const times = findings.flatMap(({ ops: lines }) => {
    const ops = lines
      .filter((line) => final === undefined || line < final)
      .toSorted((a, b) => a - b)
      .flatMap((line) => history.ops[line] ?? []);
    return (ops.find((op) => faultRecord(op)?.phase === "start") ?? ops.at(-1))?.time ?? [];
  });
  return times.map((ns) => ns / NS_PER_MS).sort((a, b) => a - b)[0];
}

/** The stalls before the earliest finding, with the likeliest cause first. */
export function suspectStalls(findings: readonly Pointer[], history: History): readonly Stall[] {
  const stalls = stallsIn(history);
  if (!stalls?.length) return [];
  const atMs = firstMomentMs(findings, history);
  const lines = new Set(findings.find((it) => firstMomentMs([it], history) === atMs)?.ops);
  const named = history.operations.filter(
    ({ completion, invoke }) => lines.has(invoke.index) || lines.has(completion?.index ?? -1),
  );
  const endsNs = named.map(({ completion, invoke }) => (completion ?? invoke).time);
  const failedNs = atMs === undefined ? history.endNs : Math.max(atMs * NS_PER_MS, ...endsNs);
  return stallsBefore(stalls, failedNs, named);
}

/** The group of the first client that the findings name. */
export function failedGroupOf([first]: readonly Pointer[], history: History, plan: Plan) {
  const named = first?.ops.map((it) => history.opWithIndex(it)?.process);
  const client = named?.find((it) => typeof it === "number");
  return client === undefined ? undefined : groupOfProcess(plan, client);
}

/** The `count` episodes before a moment. Without one, the last episodes, because no fault follows a stuck node. */
export function nearest(episodes: readonly Span[], count: number, atMs?: number): readonly Span[] {
  if (atMs === undefined) return episodes.slice(-count);
  const distanceOf = ({ fromMs, untilMs }: Span): number =>
    fromMs > atMs + LATE_MS ? fromMs : Math.max(0, fromMs - atMs, atMs - untilMs);
  const near = episodes.toSorted((a, b) => distanceOf(a) - distanceOf(b)).slice(0, count);
  return episodes.filter((it) => near.includes(it));
}
