import { UsageError } from "../core/errors.ts";
import { installedVersion, versionProblem } from "../core/optional-packages.ts";
import { unknownName } from "../core/unknown-name.ts";
import type { RoleDefinition, SystemDefinition } from "./definition.ts";
import { roleSchema } from "./role-schema.ts";
import type { System } from "./system.ts";
import { nodeFieldsOf } from "./system-of.ts";

/** The definition behind `system.with(options)`. */
export function withOptions(
  own: SystemDefinition,
  options: Partial<SystemDefinition>,
): SystemDefinition {
  const derived: Writable<SystemDefinition> = merged(own, options);
  if (options.settings) derived.settings = mergedSettings(own, options.settings);
  if (own.roles) derived.roles = { ...own.roles, ...options.roles };
  // The original's sizes and shapes of load describe its own cluster and client.
  if (typeof options.count === "number") derived.nodeCounts = options.nodeCounts ?? [options.count];
  if (options.client) derived.loadShapes = options.loadShapes ?? [];
  if (own.asRole && !options.asRole) derived.asRole = { ...own.asRole, ...probesIn(options) };
  if (own.checkSettings && !options.checkSettings) derived.checkSettings = checkOfOwnSettings(own);
  return derived;
}

type Writable<T> = { -readonly [Field in keyof T]: T[Field] };

/** A system's own check does not know the settings that were added to it. */
function checkOfOwnSettings(own: SystemDefinition): NonNullable<SystemDefinition["checkSettings"]> {
  const names = Object.keys(settingsByName(own.settings));
  return (given, version) => {
    const known = Object.entries(given).filter(([name]) => names.includes(name));
    return own.checkSettings?.(Object.fromEntries(known), version);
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
  if (own.administration && options.administration)
    added.push([
      "administration",
      mergedAdministration(own.administration, options.administration),
    ]);
  const keepsPorts = options.port === undefined && options.ports === undefined;
  return { ...(keepsPorts ? own : (others as Own)), ...options, ...Object.fromEntries(added) };
}

type AdminOptions = NonNullable<RoleDefinition["administration"]>;

/** A definition with its own `changeMembers` is complete. Any other adds to the system's operations. */
function mergedAdministration(own: AdminOptions, added: AdminOptions): AdminOptions {
  if (added.changeMembers) return added;
  // The schema reports a table of the wrong type.
  if (typeof added.maintenance !== "object" || Array.isArray(added.maintenance))
    return { ...own, ...added };
  return { ...own, ...added, maintenance: { ...own.maintenance, ...added.maintenance } };
}

type SettingsByName = Exclude<SystemDefinition["settings"], readonly unknown[] | undefined>;

function mergedSettings(
  own: SystemDefinition,
  added: SystemDefinition["settings"],
): SettingsByName {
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
    settings.map(({ initial, name, ...others }) => [name, { default: initial, ...others }]),
  );
}

/** The definition behind `system.role(options)`. @throws UsageError for an unknown option. */
export function asRole(
  system: System,
  definition: SystemDefinition,
  options: object,
): RoleDefinition {
  const { name } = system;
  if (definition.roles ?? definition.existing)
    throw new UsageError(`${name} cannot be a role, because it has roles or existing nodes`, {
      hint: `To reuse its roles, write roles: { ...system.definition.roles }.`,
    });
  const settingNames = [...new Set([...system.settings.map((it) => it.name), "version"])];
  const known = [...settingNames, ...Object.keys(roleSchema.shape)];
  const entries = Object.entries(options);
  for (const [key] of entries)
    if (!known.includes(key)) throw unknownName(`setting or role option of ${name}`, key, known);
  const given = Object.fromEntries(
    entries.filter(([key]) => settingNames.includes(key)).map(([key, it]) => [key, String(it)]),
  );
  system.checkSettings(given);
  const defaults = Object.fromEntries(system.settings.map((it) => [it.name, it.initial]));
  const { administration, client, count = 1, ...all } = nodeFieldsOf(definition);
  const settings = { ...defaults, ...given };
  const hasOwnClient = client && Reflect.get(options, "client") === client;
  // Only the probes of `asRole` work without the client's packages.
  const needsClient = !definition.asRole || hasOwnClient;
  const fields = needsClient ? all : withoutClientPackages(all, definition.asRole);
  const own: RoleDefinition = {
    ...fields,
    // Maintenance acts on the data of the system's own client, and needs its packages.
    ...(administration &&
      needsClient && {
        administration: hasOwnClient
          ? administration
          : { ...administration, maintenance: undefined },
      }),
    ...(!(fields.port ?? fields.ports) && { port: 8_080 }),
    origin: { system: name, settings, count: typeof count === "number" ? count : count(settings) },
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
