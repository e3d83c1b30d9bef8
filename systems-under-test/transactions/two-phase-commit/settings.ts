import {
  choice,
  defineSettings,
  integer,
  type ValuesOf,
} from "../../../harness/system/settings.ts";

export const TWO_PHASE_SETTINGS = defineSettings("two-phase-commit", {
  protocol: choice(
    ["two-phase", "three-phase"],
    "two-phase",
    "two-phase, or three-phase, which does not block but can violate atomicity during partitions",
  ),
  deadlock: choice(
    ["wound-wait", "wait-die"],
    "wound-wait",
    "the deadlock prevention scheme: wound-wait or wait-die",
  ),
  "request-timeout-ms": {
    ...integer(400, "how long a coordinator waits for votes before it aborts"),
    stress: ["200"],
  },
  "retry-ms": { ...integer(80, "interval between retries of unanswered messages"), stress: ["40"] },
  // No stress value, because the claim of three-phase commit depends on it.
  "suspect-after-ms": integer(600, "three-phase: time until a silent node is presumed down"),
  "checkpoint-every": integer(200, "number of log records between checkpoints"),
});

export type TwoPhaseSettings = ValuesOf<typeof TWO_PHASE_SETTINGS>;
