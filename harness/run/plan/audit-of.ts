import type { Workload } from "../../../workloads/registry.ts";
import type { Capabilities } from "../../cluster/cluster.ts";
import { rolesOf } from "../../cluster/server/roles.ts";
import { requestsOf } from "../../cluster/server/server-requests.ts";
import { UsageError } from "../../core/errors.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { System } from "../../system/system.ts";
import type { RunFlags } from "./run-request.ts";

const DEFAULT_TIMEOUT_S = 20;

/** The audit of a plan, if the flags or the workload ask for one. @throws UsageError if it is not possible. */
export function auditOf(
  { audit, auditTimeout, settings }: RunFlags,
  system: System,
  { name, requests, writesOnce }: Workload,
  capabilities: Capabilities,
): Pick<Plan, "audit"> {
  if (!audit && !(writesOnce && requests.includes("readReplica"))) {
    if (auditTimeout === undefined) return {};
    throw new UsageError(`--audit-timeout ${auditTimeout} has no effect without an audit`, {
      hint: "Add --audit.",
    });
  }
  if (!system.readsReplicas && !mayHave(system, "readReplica"))
    throw new UsageError(`The replicas of ${system.name} cannot be audited`, {
      hint: "Its client needs the method readReplica(keys), which reads one node's own copy of each key.",
    });
  if (system.canAudit?.(settings) === false)
    throw new UsageError(`The replicas of ${system.name} cannot be audited with these settings`, {
      hint: "Remove --audit, or use the default settings.",
    });
  if (writesOnce === undefined)
    throw new UsageError(`--audit does not work with the workload ${name}`, {
      hint: "The audit needs data that later writes do not replace. Pass -w write-once, -w ranges or -w set.",
    });
  return {
    audit: {
      operation: writesOnce,
      restarts: capabilities.kill === null && system.claimOf(settings).tolerates.includes("kill"),
      timeoutMs: Math.round(1_000 * (auditTimeout ?? DEFAULT_TIMEOUT_S)),
      repairsOnRequest: system.repairsOnRequest === true,
    },
  };
}

/** Whether the clients can have a method. Those of an `open` function or a `--bin` program show only in a run. */
export function mayHave(system: System, method: string): boolean {
  const { binary, server } = traitsOf(system);
  if (server === null) return binary !== null;
  return rolesOf(server).every(
    ({ client }) => !client || "open" in client || requestsOf(client).includes(method),
  );
}
