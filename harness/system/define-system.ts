import { z } from "zod";
import { WORKLOADS } from "../../workloads/registry.ts";
import { rolesOf } from "../cluster/server/roles.ts";
import type { Role, Server } from "../cluster/server/server.ts";
import { evidentRequestsOf, requestsOf } from "../cluster/server/server-requests.ts";
import { assert } from "../core/assert.ts";
import { UsageError } from "../core/errors.ts";
import { FAULT_NAMES } from "../core/faults/faults.ts";
import { installedVersion, versionProblem } from "../core/optional-packages.ts";
import { unknownName } from "../core/unknown-name.ts";
import { isPackaged } from "../software/software.ts";
import { callingFile } from "./calling-file.ts";
import type { SettingNames } from "./checked-names.ts";
import type {
  DeclaredSettings,
  RoleDefinition,
  SettingValue,
  SystemDefinition,
} from "./definition.ts";
import { definitionSchema, inDependencyOrder, type ParsedDefinition } from "./definition-schema.ts";
import { NODE_FIELDS, type ParsedRole, roleFrom, roleSchema } from "./role-schema.ts";
import { anyText, defineSettings } from "./settings.ts";
import { strictOptions } from "./strict-options.ts";
import type { Claim, Settings, System } from "./system.ts";
import { faultsSchema, modelsSchema, parseDefinition } from "./system-fields.ts";

/** A system that works in `defineConfig`, `run`, `hunt` and `withCluster`. */
export interface DefinedSystem<Roles extends string = string, Key extends string = string>
  extends System {
  /** Never set. It lets the compiler check the names in the options of a run. */
  readonly names?: { readonly role: Roles; readonly setting: Key };
  readonly nodes: Server;
  /** The options that the system was defined with. */
  readonly definition: SystemDefinition;
  /**
   * A copy of the system with these options replaced. A `settings` object changes defaults and adds settings, and an
   * `env` or `files` object adds to the system's own.
   */
  with(options: Partial<SystemDefinition>): DefinedSystem;
  /**
   * The system as a role of another system. The role has no client, unless you pass one.
   * @param options values for the system's settings, and options of the role such as `count` and `dependsOn`.
   */
  role<Name extends string = never>(
    options?: RoleDefinition<Name> | Readonly<Record<string, SettingValue | readonly Name[]>>,
  ): Omit<RoleDefinition<NoInfer<Name>>, "client">;
}

/**
 * Defines a system to test: its roles, how to start their nodes, and how clients talk to them.
 * @throws UsageError listing the invalid options.
 */
export function defineSystem<
  Methods extends object,
  Name extends string = string,
  Declared extends DeclaredSettings = DeclaredSettings,
  const Workloads extends string = string,
>(
  given: SystemDefinition<Methods, Name, Declared, Workloads>,
): DefinedSystem<Name, SettingNames<Declared>> {
  const system = systemOf(parseDefinition(definitionSchema, given));
  // The role names only serve to check the caller's functions.
  const definition = given as unknown as SystemDefinition;
  return {
    ...system,
    definedIn: callingFile(),
    definition,
    with: (options) => defineSystem(withOptions(definition, options)),
    role: <Other extends string>(options = {}) =>
      asRole(system, definition, options) as unknown as RoleDefinition<Other>,
  };
}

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
  const hasVersions = rolesOf(nodes).some((it) => it.image ?? isPackaged(it));
  const implied = hasVersions ? ["version", "upgrade"] : [];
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
    settings: declared?.map(({ name, summary, initial }) => ({ name, summary, initial })) ?? [],
    checkSettings(given, version) {
      definition.checkSettings?.(given, version);
      table?.read(given);
    },
    workloads:
      listed?.map((it) => (typeof it === "string" ? it : it.name)) ?? suitableWorkloads(nodes),
    ownWorkloads: listed?.filter((it) => typeof it !== "string") ?? [],
    ...(typeof workloads === "function" && {
      workloadsFor: (given) => workloads({ ...defaults, ...given }),
    }),
    claimOf: (given, ...context) => claimOf(definition, { ...defaults, ...given }, ...context),
    hasLeaders: rolesOf(nodes).some(({ isLeader }) => isLeader !== undefined),
    ...(count && { nodeCount: count }),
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
    ...(recoveryTimeout && { recoveryTimeoutMs: recoveryTimeout }),
    ...(toleratedOutage && { toleratedOutageMs: Math.ceil(1_000 * toleratedOutage) }),
    ...(longestMs("failoverTime") > 0 && { failoverMs: longestMs("failoverTime") }),
    ...(longestMs("rejoinTime") > 0 && { rejoinMs: longestMs("rejoinTime") }),
  };
}

function serverOf(definition: ParsedDefinition, defaults: Settings): Server {
  const { existing: given, recover, setup, sharesNetwork } = definition;
  const named = namedRolesOf(definition);
  const all =
    named &&
    inDependencyOrder(named).map((name): [string, Role] => {
      const role = named[name] as ParsedRole;
      return [name, roleFrom(role, role.client !== undefined, defaults)];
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

function nodeFieldsOf<Definition extends object>(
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

function withOptions(own: SystemDefinition, options: Partial<SystemDefinition>): SystemDefinition {
  const settings = mergedSettings(own, options.settings);
  const roles = (own.roles ?? options.roles) && { ...own.roles, ...options.roles };
  const { checkSettings } = own;
  const ownNames = Object.keys(settingsByName(own.settings));
  return {
    ...merged(own, options),
    ...(settings && { settings }),
    ...(roles && { roles }),
    ...(own.asRole && { asRole: options.asRole ?? { ...own.asRole, ...probesIn(options) } }),
    // The system's own check does not know the added settings.
    ...(checkSettings &&
      !options.checkSettings && {
        checkSettings: (given, version) =>
          checkSettings(
            Object.fromEntries(Object.entries(given).filter(([key]) => ownNames.includes(key))),
            version,
          ),
      }),
  };
}

function probesIn({ isLeader, ready, setup }: Partial<SystemDefinition>) {
  return { ...(isLeader && { isLeader }), ...(ready && { ready }), ...(setup && { setup }) };
}

function merged<Own extends RoleDefinition>(own: Own, options: Partial<Own>): Own {
  const { port, ports, ...others } = own;
  const added = (["env", "files"] as const).flatMap((field): [string, unknown][] => {
    const [first, extra] = [own[field], options[field]];
    if (first === undefined || typeof extra !== "object") return [];
    if (typeof first === "object") return [[field, { ...first, ...extra }]];
    return [[field, (node: never) => ({ ...first(node), ...extra })]];
  });
  const keepsPorts = options.port === undefined && options.ports === undefined;
  return { ...(keepsPorts ? own : (others as Own)), ...options, ...Object.fromEntries(added) };
}

type SettingsByName = Exclude<SystemDefinition["settings"], readonly unknown[] | undefined>;

function mergedSettings(
  own: SystemDefinition,
  added: SystemDefinition["settings"],
): SettingsByName | undefined {
  if (added === undefined) return undefined;
  const known = settingsByName(own.settings);
  const changes = Object.entries(settingsByName(added)).map(([name, setting]) => {
    const before = known[name];
    if (typeof before !== "object" || typeof setting === "object") return [name, setting];
    own.checkSettings?.({ [name]: String(setting) });
    return [name, { ...before, default: setting }];
  });
  return { ...known, ...Object.fromEntries(changes) };
}

function settingsByName(settings: SystemDefinition["settings"] = {}): SettingsByName {
  if (!Array.isArray(settings)) return settings as SettingsByName;
  return Object.fromEntries(
    settings.map(({ initial, name, summary }) => [name, { default: initial, summary }]),
  );
}

function asRole(system: System, definition: SystemDefinition, options: object): RoleDefinition {
  const { name, nodeCount } = system;
  if (definition.roles ?? definition.existing)
    throw new UsageError(`${name} cannot be a role, because it has roles or existing nodes`, {
      hint: `To reuse its roles, write roles: { ...system.definition.roles }.`,
    });
  const settingNames = system.settings.map((it) => it.name);
  const known = [...settingNames, ...Object.keys(roleSchema.shape)];
  const entries = Object.entries(options);
  for (const [key] of entries)
    if (!known.includes(key)) throw unknownName(`setting or role option of ${name}`, key, known);
  const given = Object.fromEntries(
    entries.filter(([key]) => settingNames.includes(key)).map(([key, it]) => [key, String(it)]),
  );
  system.checkSettings(given);
  const defaults = Object.fromEntries(system.settings.map((it) => [it.name, it.initial]));
  const { client, count: _, ...all } = nodeFieldsOf(definition);
  const needsClient = !definition.asRole || (client && Reflect.get(options, "client") === client);
  const fields = needsClient ? all : withoutClientPackages(all, definition.asRole);
  const own: RoleDefinition = {
    ...fields,
    ...(!(fields.port ?? fields.ports) && { port: 8_080 }),
    origin: { system: name, settings: { ...defaults, ...given }, count: nodeCount ?? 1 },
  };
  return merged(own, Object.fromEntries(entries.filter(([key]) => !settingNames.includes(key))));
}

/** Packages that are there stay listed: in the simulator, a hook can import only the packages that were loaded before. */
function withoutClientPackages(
  { clientPackages = [], setup: _, ...fields }: RoleDefinition,
  probes: SystemDefinition["asRole"],
): RoleDefinition {
  const usable = clientPackages.filter((name) => installedVersion(name) && !versionProblem(name));
  return { ...fields, ...probes, ...(usable.length > 0 && { clientPackages: usable }) };
}
