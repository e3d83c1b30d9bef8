import type { Fault } from "../../fault.ts";
import {
  OTHER_PARTITION_TARGETS,
  PARTITION_OPERATIONS,
  PARTITION_TARGETS,
  PartitionNemesis,
} from "./partition-nemesis.ts";
import { PARTITION_SHRINKING } from "./partition-shrinking.ts";

export const partition: Fault = {
  ...PARTITION_OPERATIONS,
  summary: "Partitions the network between nodes, in one or both directions. Some partitions flap.",
  deposes: true,
  isReplaceable: true,
  needsLinks: true,
  targets: PARTITION_TARGETS,
  otherTargets: OTHER_PARTITION_TARGETS,
  between: (sides) => ({
    grudge: Object.fromEntries(
      sides.flatMap((side) => side.map((node) => [node, sides.filter((it) => it !== side).flat()])),
    ),
  }),
  firstTargets: ["followers", "leader"],
  flaps: true,
  shrinking: PARTITION_SHRINKING,
  create: ({ clock = null, cluster, usesEpisodes = false, seed }) =>
    new PartitionNemesis(cluster, seed, clock, usesEpisodes),
};
