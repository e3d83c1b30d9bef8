import type { FaultName } from "../../../harness/core/faults/faults.ts";
import type { Claim } from "../../../harness/system/system.ts";
import { DEFAULT_TOLERATED_FAULTS } from "../../kit/program-system.ts";
import type { TwoPhaseSettings } from "./settings.ts";

const TWO_PHASES: Claim = {
  models: ["strict-serializable"],
  tolerates: DEFAULT_TOLERATED_FAULTS,
  assumptions:
    "Synced data is never lost. Nodes can crash, restart and pause, clocks can be wrong, and messages can be lost, " +
    "delayed, duplicated and reordered. The protocol blocks: a transaction needs every node whose keys it uses, and a " +
    "participant that voted yes keeps its locks until it reaches a node that knows the decision.",
};

/** Every other fault can make a live node appear to be down. */
const CRASHES: readonly FaultName[] = [
  "kill",
  "terminate",
  "power-loss",
  "memory",
  "disk-full",
  "clock",
];

const THREE_PHASES: Claim = {
  models: ["strict-serializable"],
  tolerates: CRASHES,
  assumptions:
    "Synced data is never lost. Nodes can crash and restart, and clocks can be wrong. Messages are delivered, and a live " +
    "node responds within suspect-after-ms. A transaction does not block while one of its participants stays up. Partitions, " +
    "pauses and packet loss make live nodes appear down, so a transaction can commit on one node and abort on another.",
};

export function claimOf({ protocol }: TwoPhaseSettings): Claim {
  return protocol === "three-phase" ? THREE_PHASES : TWO_PHASES;
}
