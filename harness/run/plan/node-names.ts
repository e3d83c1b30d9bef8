import { nodesByRole, settingsOf } from "../../cluster/server/roles.ts";
import type { ExistingServer, Role, Server } from "../../cluster/server/server.ts";
import { UsageError } from "../../core/errors.ts";
import type { NodeId } from "../../core/ids.ts";
import { MOST } from "../../core/plans/limits.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { plural } from "../../core/values/plural.ts";
import { countPods } from "../../drivers/planning.ts";
import { SERVICE_NAMES } from "../../node/message.ts";
import { hasEngines } from "../../simulator/engines.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { System } from "../../system/system.ts";
import type { RunFlags } from "./run-request.ts";

const NODE_COUNT = 5;
/** A node's name is also used as a folder name. */
const NAME = /^[A-Za-z0-9][\w.-]*$/;
/** Names that are reserved for clients. */
const CLIENT = /^c\d+$/;

/** The nodes of a run and, if the system has named roles, the nodes of each. @throws UsageError for invalid flags. */
export function layoutOf(
  flags: RunFlags,
  system: System,
  settings: Plan["settings"],
): Pick<Plan, "nodes" | "roles"> {
  const { server } = traitsOf(system);
  const defined = countedRoles(server);
  const isSimulated = (role: Role): boolean =>
    flags.on === "sim" && server !== null && hasEngines(server, role, system.name);
  if (defined === undefined) {
    if (!server || !isSimulated(server)) return { nodes: nodesOf(flags, system, settings) };
    assertOneNode(system.name, flags.nodeCount, "Remove --node-count");
    return { nodes: nodesOf({ ...flags, nodeCount: 1 }, system, settings) };
  }
  const counted = Object.entries(defined).map(([name, role]): [string, Role] => {
    if (!isSimulated(role)) return [name, role];
    assertOneNode(`The role ${name}`, role.count?.(settingsOf(role, settings)), "Remove its count");
    return [name, { ...role, count: () => 1 }];
  });
  const roles = nodesByRole(Object.fromEntries(counted), settings);
  const nodes = Object.values(roles).flat();
  if (nodes.length > MOST.nodes)
    throw new UsageError(`The roles of ${system.name} have ${plural(nodes.length, "node")}`, {
      hint: `The maximum is ${MOST.nodes}. Lower a role's count.`,
    });
  if (flags.nodes === undefined && (flags.nodeCount ?? nodes.length) === nodes.length)
    return {
      nodes,
      roles: Object.fromEntries(Object.entries(roles).filter(([name]) => !defined[name]?.mock)),
    };
  const flag = flags.nodes === undefined ? `--node-count ${flags.nodeCount}` : "--nodes";
  throw new UsageError(
    `${flag} does not apply to ${system.name}, whose roles have the nodes ${nodes.join(", ")}`,
    {
      hint: "Change the count of a role. To vary it with --set, write count: (settings) => Number(settings.workers).",
    },
  );
}

function assertOneNode(subject: string, count: number | undefined, fix: string): void {
  if (count === undefined || count <= 1) return;
  throw new UsageError(
    `${subject} has ${count} nodes, but the simulator runs a server as one node`,
    {
      hint: `${fix}, or test replication with --on local or --on docker.`,
    },
  );
}

/** In an existing Kubernetes workload, a role without a count has as many nodes as it has pods. */
function countedRoles(server: Server | null): Server["roles"] {
  const { existing, roles } = server ?? {};
  if (!roles || !existing || !("kubernetes" in existing)) return roles;
  const counted = Object.entries(roles).map(([name, role]): [string, Role] => [
    name,
    role.origin
      ? role
      : { ...role, count: role.count ?? (() => countPods(existing.kubernetes, name)) },
  ]);
  return Object.fromEntries(counted);
}

/**
 * The node names: n1, n2, ... as in Jepsen. A `--bin` program gets Maelstrom's names instead: n0, n1, ... with
 * `--node-count`, or the names in `--nodes`.
 * @throws UsageError for invalid names.
 */
function nodesOf(
  { nodeCount, nodes }: RunFlags,
  system: System,
  settings: Plan["settings"],
): readonly NodeId[] {
  const { server } = traitsOf(system);
  const existing = server?.existing;
  if (existing && !("kubernetes" in existing)) return existingNodes(existing, nodeCount, system);
  const isBinary = traitsOf(system).binary !== null;
  if (nodes !== undefined) {
    if (isBinary && nodeCount === undefined) return namesIn(nodes);
    throw new UsageError(`--nodes ${nodes} cannot be used in this run`, {
      hint: isBinary
        ? "Pass --nodes or --node-count, not both."
        : `--nodes applies only to --bin programs. Use --node-count for ${system.name}.`,
    });
  }
  const first = isBinary && nodeCount !== undefined ? 0 : 1;
  const defined = server?.count?.(settingsOf(server, settings)) ?? system.nodeCount;
  const length = nodeCount ?? defined ?? NODE_COUNT;
  if (!Number.isInteger(length) || length < 1 || length > MOST.nodes)
    throw new UsageError(`The count of ${system.name} is ${length}`, {
      hint: `Return an integer from 1 to ${MOST.nodes} from its count function.`,
    });
  return Array.from({ length }, (_, position) => `n${first + position}`);
}

/** The names of the nodes that are already running, limited to the first `nodeCount`. */
function existingNodes(
  existing: Exclude<ExistingServer, { kubernetes: unknown }>,
  nodeCount: number | undefined,
  { name }: System,
): readonly NodeId[] {
  const all =
    "services" in existing
      ? existing.services
      : existing.addresses.map((_, position) => `n${1 + position}`);
  if (nodeCount === undefined || nodeCount <= all.length) return all.slice(0, nodeCount);
  throw new UsageError(`--node-count ${nodeCount}: ${name} has ${plural(all.length, "node")}`, {
    hint: "Faultline cannot add nodes to an existing cluster. Lower --node-count.",
  });
}

function namesIn(given: string): readonly NodeId[] {
  const names = given.split(",").map((name) => name.trim());
  const wrong = names.find(
    (name, at) =>
      !NAME.test(name) ||
      CLIENT.test(name) ||
      SERVICE_NAMES.some((service) => service === name) ||
      names.indexOf(name) !== at,
  );
  if (wrong === undefined && names.length <= MOST.nodes) return names;
  throw new UsageError(
    wrong === undefined
      ? `--nodes: ${names.length} nodes are too many`
      : `--nodes ${given}: '${wrong}' is not a valid node name`,
    {
      hint:
        wrong === undefined
          ? `The maximum is ${MOST.nodes}.`
          : "Names must be unique, contain only letters, digits, '.', '_' and '-', and differ from client names (c1) and service names (lin-kv).",
    },
  );
}
