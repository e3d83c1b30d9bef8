import type { Configuration } from "../../../harness/system/system.ts";

/** What `faultline hunt two-phase-commit --every-configuration` compares. */
export const TWO_PHASE_CONFIGURATIONS: readonly Configuration[] = [
  {
    name: "two-phase",
    settings: {},
    workload: "list-append",
    breaks: [],
    rationale:
      "strict two-phase locking with atomic commit is strictly serializable, but can block (Bernstein et al. 1987)",
  },
  {
    name: "three-phase",
    settings: { protocol: "three-phase" },
    workload: "list-append",
    breaks: [],
    rationale:
      "strictly serializable and non-blocking, as long as a silent node has really crashed (Skeen 1981)",
  },
  {
    name: "three-phase, partitioned",
    settings: { protocol: "three-phase" },
    workload: "list-append",
    faults: ["partition"],
    breaks: ["strict-serializable"],
    rationale:
      "each side of a partition assumes that the other is down, so one can commit while the other aborts",
  },
];
