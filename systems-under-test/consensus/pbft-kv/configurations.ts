import type { ConfigurationSpec } from "../../kit/program-system.ts";

/** What `faultline hunt pbft-kv --every-configuration` compares. */
export const PBFT_CONFIGURATIONS: readonly ConfigurationSpec[] = [
  {
    name: "up to f Byzantine nodes",
    rationale: "any two quorums of 2f + 1 nodes share an honest node (Castro and Liskov 1999)",
  },
  {
    name: "one Byzantine node too many",
    settings: { liars: "none" },
    faults: ["byzantine"],
    breaks: ["linearizable"],
    rationale:
      "with f = 0, clients trust the first reply, so a single Byzantine node exceeds the limit",
  },
];
