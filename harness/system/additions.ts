import { WORKLOADS } from "../../workloads/registry.ts";
import { hidesMethods } from "../cluster/server/server-requests.ts";
import { traitsOf } from "./node-traits.ts";
import { isBuiltIn } from "./registry.ts";
import type { System } from "./system.ts";

/** The additions to a user's definition that would let a hunt test more, most valuable first. */
export function additionsFor(system: System, nodeCount: number): readonly string[] {
  const { clientMethods = [], server } = traitsOf(system);
  if (server === null || isBuiltIn(system)) return [];
  const { administration = {}, existing } = server;
  const has = (method: string): boolean => clientMethods.includes(method);
  const isHidden = hidesMethods(server.client);
  const lacks = (method: string): boolean => !isHidden && !has(method);
  const isCluster = nodeCount > 1;
  const unlisted = unlistedWorkloads(system, has);
  const absent = ["changeMembers", "transferLeadership", "maintenance"].filter(
    (it) => !(it in administration),
  );
  return [
    isHidden &&
      'methods next to open, as in methods: ["read", "write", "scan"], because the source of open does not show them all',
    unlisted.length > 0 &&
      `${unlisted.join(" or ")} to workloads, so that hunts call more of the client's methods`,
    isCluster &&
      system.hasLeaders === false &&
      "isLeader, if the system has a leader, so that faults can follow it",
    !existing &&
      !system.settings.some((it) => it.stress?.length) &&
      "stress values to its settings, such as a short timeout and frequent snapshots",
    isCluster &&
      lacks("readReplica") &&
      "the client method readReplica, so that each node's copy is checked",
    has("write") &&
      lacks("delete") &&
      "the client methods delete and scan, for the workload ranges",
    has("txn") && lacks("rows") && "the client method rows, for the workload of that name",
    isCluster &&
      absent.length > 0 &&
      `administration (${absent.join(", ")}), so that admin operations overlap with faults`,
    isCluster && !existing && !system.nodeCounts && "nodeCounts, with an even size among them",
    !existing &&
      server.image !== undefined &&
      !server.dataFolder &&
      "dataFolder, so that data survives a kill, and disks can fail",
  ].filter((it) => it !== false);
}

/** The built-in workloads that suit the client, and call a method that no workload of a hunt calls. */
function unlistedWorkloads(system: System, has: (method: string) => boolean): readonly string[] {
  const isHidden = hidesMethods(traitsOf(system).server?.client);
  const listed = system.workloadsFor?.({}) ?? system.workloads ?? [];
  const hunted = system.guessesWorkloads ? listed.slice(0, 1) : listed;
  const known = [...(system.ownWorkloads ?? []), ...WORKLOADS];
  const called = [
    "readReplica",
    // These methods of an `open` function are only assumed.
    ...(isHidden ? ["read", "write", "cas"] : []),
    ...known.flatMap((it) => (hunted.includes(it.name) ? it.requests : [])),
  ];
  return WORKLOADS.filter(
    ({ keys, requests }) =>
      keys && requests.every(has) && requests.some((it) => !called.includes(it)),
  ).map(({ name }) => name);
}
