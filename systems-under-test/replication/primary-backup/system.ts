import type { ConsistencyModel } from "../../../harness/core/verdicts/consistency.ts";
import { programSystem } from "../../kit/program-system.ts";
import { PRIMARY_BACKUP_BUGS } from "./bugs.ts";
import { PRIMARY_BACKUP_CONFIGURATIONS } from "./configurations.ts";
import { createPrimaryBackupInvariants } from "./invariants.ts";
import { PrimaryBackupNode } from "./primary-backup-node.ts";
import { isLossless, PRIMARY_BACKUP_SETTINGS, type PrimaryBackupSettings } from "./settings.ts";

export const primaryBackup = programSystem({
  name: "primary-backup",
  group: "replication",
  summary:
    "a primary with backups and automatic failover: synchronous, semi-synchronous, asynchronous or chain replication",
  settings: PRIMARY_BACKUP_SETTINGS,
  bugs: PRIMARY_BACKUP_BUGS,
  start: (env, setup) => new PrimaryBackupNode(env, setup),
  invariants: createPrimaryBackupInvariants,
  workloads: ["sessions", "set", "register", "nondeterministic"],
  workloadsFor,
  // A majority is not enough if it has no eligible node, or if a link of the chain is cut.
  servesWhenWhole: "all",
  configurations: PRIMARY_BACKUP_CONFIGURATIONS,
  claimOf: (settings) => ({
    models: modelsOf(settings),
    assumptions: [
      "Synced data is never lost. Nodes can crash, restart and pause, clocks can be wrong, and messages can be lost, delayed, duplicated and reordered.",
      ...(isLossless(settings) ? [] : ["A failover can discard acknowledged writes."]),
      ...(settings.log === "row" ? [] : ["Replicas diverge on a nondeterministic statement."]),
    ].join(" "),
  }),
  draws: { "failure-timeout-ms": [300, 600] },
});

function modelsOf(settings: PrimaryBackupSettings): readonly ConsistencyModel[] {
  if (settings.log === "statement") return [];
  if (!isLossless(settings)) return ["convergence"];
  if (settings.reads === "primary") return ["linearizable"];
  const eventual = ["no-lost-writes", "convergence"] as const;
  return settings.reads === "session" ? ["sequential", ...eventual] : eventual;
}

/** The default workload is the one that shows the weakness of the settings. `set` counts lost writes. */
function workloadsFor(settings: PrimaryBackupSettings): readonly string[] {
  if (settings.log === "statement") return ["nondeterministic"];
  if (settings.reads !== "primary") return ["sessions", "set", "nondeterministic"];
  return isLossless(settings)
    ? ["sessions", "set", "register", "nondeterministic"]
    : ["set", "sessions", "nondeterministic"];
}
