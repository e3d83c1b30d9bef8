import { z } from "zod";
import { WORKLOADS } from "../../workloads/registry.ts";
import { rolesOf } from "../cluster/server/roles.ts";
import type { Role, Server } from "../cluster/server/server.ts";
import { evidentRequestsOf, requestsOf } from "../cluster/server/server-requests.ts";
import { assert } from "../core/assert.ts";
import { UsageError } from "../core/errors.ts";
import { FAULT_NAMES } from "../core/faults/faults.ts";
import { hasAnyVersion, isPackaged } from "../software/software.ts";
import { inDependencyOrder, type ParsedDefinition } from "./definition-schema.ts";
import { NODE_FIELDS, type ParsedRole, roleFrom } from "./role-schema.ts";
import { anyText, defineSettings } from "./settings.ts";
import { strictOptions } from "./strict-options.ts";
import type { Claim, Settings, System } from "./system.ts";
import { faultsSchema, modelsSchema } from "./system-fields.ts";

/** A client waits for each response, so only many clients can keep up the load on a system that has slowed down. */
const OVERLOAD_CLIENTS = "100";

/** The system for a valid definition. */
export function systemOf(definition: ParsedDefinition): System & { readonly nodes: Server } {
  const { bugs, callTimeout, configurations, count, experimental, name, runDefaults } = definition;
  const {
    failOnLog,
    ignoreLog,
    knownFailures,
    settings: declared,
    summary,
    workloads,
  } = definition;
  const defaults = Object.fromEntries(declared?.map((it) => [it.name, it.initial]) ?? []);
  const nodes = serverOf(definition, defaults);
  const { overload, recoveryTimeout, toleratedOutage } = definition;
  const { needsOperator = [nodes, ...rolesOf(nodes)].some(({ recover }) => recover) } = definition;
  const longestMs = (field: "failoverTime" | "rejoinTime"): number =>
    1_000 *
    Math.max(...[definition, ...Object.values(definition.roles ?? {})].map((it) => it[field] ?? 0));
  const listed = typeof workloads === "object" ? workloads : undefined;
  const [first] = listed ?? [];
  const rate = typeof first === "object" ? first.rate : undefined;
  const implied = hasVersions(nodes) ? ["version", "upgrade"] : [];
  const table =
    declared &&
    defineSettings(name, {
      ...Object.fromEntries(implied.map((it) => [it, anyText("", "")])),
      ...Object.fromEntries(declared.map((it) => [it.name, it])),
    });
  return {
    name,
    summary,
    nodes,
    bugs,
    settings:
      declared?.map(({ name, summary, initial, simulatedStress, stress }) => ({
        name,
        summary,
        initial,
        ...(stress && { stress }),
        ...(simulatedStress && { simulatedStress }),
      })) ?? [],
    checkSettings(given, version) {
      definition.checkSettings?.(given, version);
      table?.read(given);
    },
    workloads:
      listed?.map((it) => (typeof it === "string" ? it : it.name)) ?? suitableWorkloads(nodes),
    ...huntTraitsOf(definition, defaults),
    ownWorkloads: listed?.filter((it) => typeof it !== "string") ?? [],
    ...(typeof workloads === "function" && {
      workloadsFor: (given) => workloads({ ...defaults, ...given }),
    }),
    claimOf: (given, ...context) => claimOf(definition, { ...defaults, ...given }, ...context),
    hasLeaders: rolesOf(nodes).some(({ isLeader }) => isLeader !== undefined),
    ...(count && { nodeCount: typeof count === "number" ? count : count(defaults) }),
    ...(configurations && { configurations }),
    ...(runDefaults && { runDefaults }),
    ...(rate && { runDefaults: { rate, ...runDefaults } }),
    ...(overload && {
      overload,
      runDefaults: { concurrency: OVERLOAD_CLIENTS, ...runDefaults },
    }),
    ...(failOnLog && { failOnLog }),
    ...(ignoreLog && { ignoreLog }),
    ...(knownFailures && { knownFailures }),
    ...(experimental && { experimental }),
    ...(callTimeout && { callTimeoutMs: Math.ceil(1_000 * callTimeout) }),
    ...(needsOperator && { needsOperator }),
    ...(definition.startTime && { startTime: definition.startTime }),
    ...(definition.repairsOnRequest && { repairsOnRequest: true }),
    ...(recoveryTimeout && { recoveryTimeoutMs: recoveryTimeout }),
    ...(toleratedOutage && { toleratedOutageMs: Math.ceil(1_000 * toleratedOutage) }),
    ...(longestMs("failoverTime") > 0 && { failoverMs: longestMs("failoverTime") }),
    ...(longestMs("rejoinTime") > 0 && { rejoinMs: longestMs("rejoinTime") }),
  };
}

/** Whether the setting `version` can select a package or an image. */
export function hasVersions(server: Server): boolean {
  return rolesOf(server).some((it) => it.image ?? isPackaged(it));
}

/** What a hunt on real nodes may vary. */
function huntTraitsOf(
  definition: ParsedDefinition,
  defaults: Settings,
): Pick<System, "canAudit" | "guessesWorkloads" | "loadShapes" | "nodeCounts"> {
  const { nodeCounts, workloads } = definition;
  return {
    canAudit: (given) => definition.canAudit?.({ ...defaults, ...given }) ?? true,
    guessesWorkloads: workloads === undefined,
    nodeCounts:
      nodeCounts &&
      ((given) =>
        typeof nodeCounts === "function" ? nodeCounts({ ...defaults, ...given }) : nodeCounts),
    loadShapes: definition.loadShapes,
  };
}

function serverOf(definition: ParsedDefinition, defaults: Settings): Server {
  const { existing: given, recover, setup, sharesNetwork } = definition;
  const named = namedRolesOf(definition);
  const offersVersions = (it: ParsedRole): boolean => it.image !== undefined || hasAnyVersion(it);
  const hasVersionedRole = Object.values(named ?? {}).some(
    (it) => !it.origin && offersVersions(it),
  );
  const all =
    named &&
    inDependencyOrder(named).map((name): [string, Role] => {
      const role = named[name] as ParsedRole;
      const keepsVersion = hasVersionedRole && !role.origin && !offersVersions(role);
      return [name, { ...roleFrom(role, role.client !== undefined, defaults), keepsVersion }];
    });
  const onceRoles = all?.filter(([name]) => named?.[name]?.once) ?? [];
  const roles = all?.filter(([name]) => !named?.[name]?.once);
  const first = roles?.find(([, { client }]) => client) ?? roles?.[0];
  // The system's version is that of its main role.
  if (first) first[1] = { versionCommand: definition.versionCommand, ...first[1] };
  const main = roles ? first?.[1] : roleFrom(nodeFieldsOf(definition), true, defaults);
  assert(main !== undefined, "the schema requires a role");
  const services = roles?.map(([name, { service = name }]) => service) ?? [];
  const existing =
    given && "project" in given ? { ...given, services: given.services ?? services } : given;
  return {
    ...main,
    kind: "server",
    existing,
    sharesNetwork,
    setup,
    recover,
    ...(roles && { roles: Object.fromEntries(roles) }),
    ...(onceRoles.length > 0 && { onceRoles: Object.fromEntries(onceRoles) }),
  };
}

/** Each selector of a Kubernetes workload is a role. In a system without `roles`, the top-level fields describe them all. */
function namedRolesOf(definition: ParsedDefinition): ParsedDefinition["roles"] {
  const { existing, roles } = definition;
  if (!existing || !("kubernetes" in existing)) return roles;
  const { recover: _, setup: __, ...fields } = nodeFieldsOf(definition);
  const onceNames = Object.keys(roles ?? {}).filter((name) => roles?.[name]?.once);
  const names = [...Object.keys(existing.kubernetes.roles), ...onceNames];
  return Object.fromEntries(names.map((name) => [name, roles ? (roles[name] ?? {}) : fields]));
}

export function nodeFieldsOf<Definition extends object>(
  definition: Definition,
): Pick<Definition, keyof typeof NODE_FIELDS & keyof Definition> {
  const fields = Object.entries(definition).filter(([key]) => key in NODE_FIELDS);
  return Object.fromEntries(fields) as Definition;
}

/** The workloads whose requests all clients support. Those that the clients evidently support come first. */
function suitableWorkloads(server: Server): readonly string[] {
  const clients = rolesOf(server).flatMap(({ client }) => client ?? []);
  if (clients.length === 0) return [];
  const fitting = (methodsOf: typeof requestsOf): readonly string[] =>
    WORKLOADS.filter(({ requests }) =>
      clients.every((client) => requests.every((request) => methodsOf(client).includes(request))),
    ).map(({ name }) => name);
  return [...new Set([...fitting(evidentRequestsOf), ...fitting(requestsOf)])];
}

const claimSchema = strictOptions({
  models: modelsSchema.nullable(),
  tolerates: faultsSchema.optional(),
  assumptions: z.string().optional(),
  sources: z.array(z.url()).optional(),
});

function claimOf(
  definition: ParsedDefinition,
  settings: Settings,
  workload?: string,
  version?: string,
): Claim {
  const { claims, name, tolerates = FAULT_NAMES } = definition;
  if (typeof claims !== "function")
    return { models: claims ?? null, tolerates, assumptions: claims ? "" : "unspecified" };
  const given = claims(settings, workload, version);
  const parsed = claimSchema.safeParse(Array.isArray(given) ? { models: given } : given);
  if (parsed.success) {
    const { assumptions = "", models, sources, tolerates: own = tolerates } = parsed.data;
    return { models, tolerates: own, assumptions, ...(sources && { sources }) };
  }
  const problems = parsed.error.issues.map(({ message, path }) => `${path.join(".")}: ${message}`);
  throw new UsageError(`The claims of ${name} are invalid: ${problems.join("; ")}`, {
    hint: 'Return a list of models such as ["linearizable"], or { models, tolerates, assumptions }.',
  });
}
