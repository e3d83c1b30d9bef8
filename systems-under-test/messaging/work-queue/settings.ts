import {
  choice,
  defineSettings,
  integer,
  type ValuesOf,
} from "../../../harness/system/settings.ts";
import type { Setup } from "../../kit/program-system.ts";
import type { WorkQueueBug } from "./bugs.ts";

export const WORK_QUEUE_SETTINGS = defineSettings("work-queue", {
  order: choice(
    ["standard", "fifo"],
    "standard",
    "standard: workers receive any visible job; fifo: a queue delivers its next job only when the previous job is finished",
  ),
  ack: choice(
    ["manual", "auto"],
    "manual",
    "when a job is deleted: manual (when its worker acknowledges it), auto (when it is delivered)",
  ),
  "visibility-timeout-ms": integer(300, "how long a delivered job is hidden from other workers", {
    least: 10,
    most: 2_000,
  }),
  "max-deliveries": integer(
    3,
    "number of failed deliveries after which a job moves to the dead-letter queue",
  ),
});

export type WorkQueueSetup = Setup<ValuesOf<typeof WORK_QUEUE_SETTINGS>, WorkQueueBug>;
