import type { ConfigurationSpec } from "../../kit/program-system.ts";

/** What `faultline hunt spanner-kv --every-configuration` compares. */
export const SPANNER_CONFIGURATIONS: readonly ConfigurationSpec[] = [
  {
    name: "commit wait",
    rationale:
      "strictly serializable: each timestamp lies between the start and the end of its transaction (Corbett et al. 2012)",
  },
  {
    name: "no commit wait",
    settings: { "commit-wait": "false", "uncertainty-ms": "200", "clock-error-ms": "200" },
    breaks: ["strict-serializable"],
    rationale:
      "serializable: a commit can have a timestamp in the future, so a later read on a slower clock misses it",
  },
  {
    name: "clock error beyond the bound",
    settings: { "uncertainty-ms": "5", "clock-error-ms": "300" },
    faults: ["clock"],
    breaks: ["strict-serializable"],
    rationale: "commit wait is too short if TrueTime's interval misses the true time",
  },
  {
    name: "stale reads",
    settings: { "staleness-ms": "300" },
    breaks: ["strict-serializable"],
    rationale:
      "serializable: a read in the past sees a consistent snapshot without the newest commits",
  },
];
