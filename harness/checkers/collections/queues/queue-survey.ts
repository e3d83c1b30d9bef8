import type { History } from "../../../core/history.ts";
import { healedAtNs, SETTLE_MS } from "../../consistency/convergence/settling.ts";
import { type Shortage, shortageOf } from "./missing-elements.ts";
import { type QueueHistory, queueHistories } from "./queue-history.ts";

/** One queue and its missing elements. */
export interface QueueSurvey {
  readonly queue: QueueHistory;
  readonly shortage: Shortage;
}

/** @throws UsageError as {@link queueHistories} does. */
export function surveysOf(history: History, settleMs = SETTLE_MS): readonly QueueSurvey[] {
  const healedNs = healedAtNs(history);
  return queueHistories(history).map((queue) => ({
    queue,
    shortage: shortageOf(queue, healedNs, settleMs),
  }));
}
