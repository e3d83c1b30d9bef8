import { leaderChecker } from "../../harness/checkers/leader/checker.ts";
import { responseSchema } from "../../harness/checkers/leader/leaderships.ts";
import { type ClaimedModel, objectModelsIn } from "../../harness/core/verdicts/consistency.ts";
import { emit, untilOk } from "../../harness/generator/index.ts";
import { defineWorkload } from "../define-workload.ts";
import { settled } from "../final-reads/settled-reads.ts";
import type { Workload } from "../workload.ts";

export const leader: Workload = {
  ...defineWorkload({
    name: "leader",
    summary: "leader election: at most one leader at a time, and all nodes eventually agree on it",
    requests: {
      leader: {
        isRead: true,
        fields: () => ({}),
        answer: (reply) => responseSchema.safeParse(reply).data,
      },
    },
    checkers: (claimed: readonly ClaimedModel[] | null) => [
      leaderChecker({ claimed: objectModelsIn(claimed) }),
    ],
  }),
  finalGenerator: () => settled(1, () => untilOk(emit({ f: "leader", value: null }))),
};
