import type { ConfigurationSpec } from "../../kit/program-system.ts";

/** What `faultline hunt work-queue --every-configuration` compares. */
export const WORK_QUEUE_CONFIGURATIONS: readonly ConfigurationSpec[] = [
  {
    name: "standard",
    breaks: ["sequential"],
    rationale: "at least once: no job is lost, and a redelivered job arrives after later jobs",
  },
  {
    name: "fifo",
    settings: { order: "fifo" },
    rationale: "at least once and in order: a job in flight blocks the jobs behind it",
  },
  {
    name: "automatic acknowledgment",
    settings: { ack: "auto" },
    breaks: ["no-lost-writes"],
    rationale: "at most once: a job is lost if its worker fails or the reply does not arrive",
  },
];
