import type { Gap, Timeliness } from "./verdict.ts";

export const TIMELY_RESPONSES = "timely responses";
/** Fewer requests with one outcome can be chance. */
export const MIN_REQUESTS = 10;

/** The gap of a run or a hunt, if most of its requests that no fault affected timed out. */
export function timeoutGaps({ late, timely }: Timeliness): readonly Gap[] {
  if (late < MIN_REQUESTS || late <= timely) return [];
  const reason = `${late} of ${late + timely} requests timed out with no fault to explain it, so the checkers saw little of the system. If it is just slow, lower --rate or raise callTimeout.`;
  return [{ subject: TIMELY_RESPONSES, reason }];
}
