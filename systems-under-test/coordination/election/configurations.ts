import type { ConfigurationSpec } from "../../kit/program-system.ts";

/** What `faultline hunt election --every-configuration` compares. */
export const ELECTION_CONFIGURATIONS: readonly ConfigurationSpec[] = [
  {
    name: "quorum",
    rationale:
      "any two majorities intersect, and a leader's lease expires before its followers can elect another",
  },
  ...(["bully", "ring"] as const).map((algorithm) => ({
    name: algorithm,
    settings: { algorithm },
    breaks: ["linearizable", "sequential"] as const,
    rationale:
      "no quorum is required, so each side of a partition elects its own leader and counts its own terms",
  })),
];
