import { type ConfigurationSpec, DEFAULT_TOLERATED_FAULTS } from "../../kit/program-system.ts";

const PAUSES =
  "a client that pauses for longer than its lease resumes while another client holds the lock";

/** What `faultline hunt lock-service --every-configuration` compares. */
export const LOCK_CONFIGURATIONS: readonly ConfigurationSpec[] = [
  {
    name: "lease",
    settings: { kind: "lease" },
    breaks: ["linearizable"],
    rationale: PAUSES,
  },
  {
    name: "fenced",
    settings: { kind: "fenced" },
    breaks: ["linearizable", "regular"],
    rationale: `${PAUSES}, and clock skew ends leases early, but fencing tokens still increase`,
  },
  {
    name: "redlock",
    settings: { kind: "redlock" },
    breaks: ["linearizable"],
    rationale: `${PAUSES}, and there is no fencing token to detect this`,
  },
  {
    name: "optimistic",
    settings: { kind: "optimistic" },
    breaks: ["linearizable"],
    rationale: "clients never wait: the last client to acquire the lock wins, and the others retry",
  },
  ...(["lease", "redlock"] as const).map(
    (kind): ConfigurationSpec => ({
      name: `${kind}, wrong clocks`,
      settings: { kind },
      breaks: ["regular"],
      faults: ["clock"],
      rationale: "a clock jump makes a lease expire early (Kleppmann 2016)",
    }),
  ),
];

/** Leases rely on wall clocks, so they do not tolerate the clock fault. */
export const WITH_RIGHT_CLOCKS = DEFAULT_TOLERATED_FAULTS.filter((fault) => fault !== "clock");
