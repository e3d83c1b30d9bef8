import type { Fault } from "../../fault.ts";
import {
  PARTITION_TARGETS,
  PartitionNemesis,
  START_PARTITION,
  STOP_PARTITION,
} from "./partition-nemesis.ts";

export const partition: Fault = {
  name: "partition",
  summary: "Partitions the network between nodes, in one or both directions. Some partitions flap.",
  needsLinks: true,
  targets: PARTITION_TARGETS,
  firstTargets: ["followers", "leader"],
  start: START_PARTITION,
  stop: STOP_PARTITION,
  flaps: true,
  create: ({ clock = null, cluster, usesScenarios = false, seed }) =>
    new PartitionNemesis(cluster, seed, clock, usesScenarios),
};
