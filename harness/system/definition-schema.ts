import { z } from "zod";
import type { Workload } from "../../workloads/registry.ts";
import { isNodeOf } from "../cluster/server/roles.ts";
import { whyAmbiguous } from "../compat/old-names.ts";
import { logPatternsSchema } from "../core/history/log-lines.ts";
import { MOST } from "../core/plans/limits.ts";
import { LOAD_SHAPES } from "../core/plans/load.ts";
import { OVERLOAD_DEFAULTS, type Overload } from "../core/plans/overload.ts";
import { startTimeSchema } from "../core/plans/start-time.ts";
import { meant } from "../core/unknown-name.ts";
import { settingsSchema } from "./declared-settings.ts";
import { NODE_FIELDS, type ParsedRole, roleSchema } from "./role-schema.ts";
import { func, strictOptions, valueOrFunction } from "./strict-options.ts";
import type { Settings } from "./system.ts";
import {
  faultsSchema,
  modelsSchema,
  nameSchema,
  SYSTEM_FIELDS,
  secondsSchema,
} from "./system-fields.ts";

const kubernetesSchema = strictOptions({
  context: z.string("expected the name of a context; the current one is never used").min(1),
  namespace: z
    .string("expected the namespace of the pods")
    .regex(/^[a-z\d]([a-z\d-]*[a-z\d])?$/, "expected the name of a namespace"),
  roles: z.record(
    z.string(),
    z.string().trim().min(1, "expected a label selector such as app=api"),
    'expected a label selector for each role, such as { api: "app=api" }',
  ),
});

const existingSchema = z.union(
  [
    strictOptions({ project: nameSchema, services: z.array(nameSchema).min(1).optional() }),
    strictOptions({ addresses: z.array(nameSchema).min(1) }),
    strictOptions({ kubernetes: kubernetesSchema }),
  ],
  "expected { project, services }, { addresses } or { kubernetes: { context, namespace, roles } }",
);

const workloadSchema = z.custom<string | Workload>(
  (it) => typeof it === "string" || typeof Object(it).openClient === "function",
  "expected the name of a built-in workload, or the result of defineWorkload",
);

const msSchema = secondsSchema.transform((seconds) => Math.ceil(1_000 * seconds));
const overloadSchema = strictOptions({
  factor: z.number().gt(1).max(1_000).default(OVERLOAD_DEFAULTS.factor),
  duration: msSchema.default(OVERLOAD_DEFAULTS.durationMs),
  window: msSchema.default(OVERLOAD_DEFAULTS.windowMs),
  recoveryTime: msSchema.default(OVERLOAD_DEFAULTS.recoveryMs),
  minThroughput: z.number().gt(0).max(1).default(OVERLOAD_DEFAULTS.minThroughput),
}).transform(
  ({ duration, recoveryTime, window, ...rest }): Overload => ({
    ...rest,
    durationMs: duration,
    windowMs: window,
    recoveryMs: recoveryTime,
  }),
);

const fieldsSchema = strictOptions({
  ...SYSTEM_FIELDS,
  ...NODE_FIELDS,
  count: roleSchema.shape.count,
  roles: z.record(z.string(), roleSchema).optional(),
  asRole: strictOptions({
    ready: NODE_FIELDS.ready,
    isLeader: NODE_FIELDS.isLeader,
    setup: NODE_FIELDS.setup,
  }).optional(),
  existing: existingSchema.optional(),
  sharesNetwork: z.boolean().optional(),
  settings: settingsSchema.optional(),
  checkSettings:
    func<(given: Settings, version?: string) => unknown>("(settings) => {}").optional(),
  workloads: valueOrFunction<
    readonly (string | Workload)[],
    (settings: Settings) => readonly string[]
  >(z.array(workloadSchema).min(1)).optional(),
  claims: valueOrFunction<
    z.output<typeof modelsSchema>,
    (settings: Settings, workload?: string, version?: string) => unknown
  >(modelsSchema).optional(),
  tolerates: faultsSchema.optional(),
  toleratedOutage: secondsSchema.optional(),
  recoveryTimeout: msSchema.optional(),
  needsOperator: z.boolean().optional(),
  nodeCounts: valueOrFunction<readonly number[], (settings: Settings) => readonly number[]>(
    z.array(z.int().min(1).max(MOST.nodes)).min(1),
  ).optional(),
  loadShapes: z.array(z.enum(LOAD_SHAPES)).optional(),
  canAudit: z
    .custom<(settings: Readonly<Record<string, string>>) => boolean>(
      (it) => typeof it === "function",
      "expected a function",
    )
    .optional(),
  repairsOnRequest: z.boolean().optional(),
  callTimeout: secondsSchema.optional(),
  startTime: startTimeSchema.optional(),
  overload: overloadSchema.optional(),
  failOnLog: logPatternsSchema.optional(),
  ignoreLog: logPatternsSchema.optional(),
  knownFailures: z.array(z.string().regex(/\w/, "expected the name of a failure")).optional(),
});
export type ParsedDefinition = z.output<typeof fieldsSchema>;

/** The schema of `SystemDefinition`. */
export const definitionSchema = fieldsSchema.superRefine((definition, context) => {
  for (const [path, message] of problemsOf(definition))
    context.addIssue({ code: "custom", message, path });
});

type Problem = readonly [path: string[], message: string];

/** With roles, these fields of a node still apply to the whole system. */
const SYSTEM_WIDE = ["setup", "recover", "failoverTime", "rejoinTime", "versionCommand"];
const ROLE_NAME = /^[A-Za-z]([\w.-]*[A-Za-z0-9])?$/;

function* problemsOf(definition: ParsedDefinition): Generator<Problem> {
  const { existing, roles } = definition;
  const lasting = Object.keys(roles ?? {}).filter((name) => !roles?.[name]?.once);
  if (existing && "kubernetes" in existing)
    yield* problemsOfSelectors(Object.keys(existing.kubernetes.roles), lasting);
  if (roles === undefined) {
    yield* problemsOfRole(definition, [], existing !== undefined);
    if (existing && "project" in existing && !existing.services)
      yield [["existing", "services"], "expected the services to test, or roles"];
    return;
  }
  const names = Object.keys(roles);
  if (names.length === 0) yield [["roles"], "expected at least one role"];
  else if (lasting.length === 0) yield [["roles"], "expected at least one role without `once`"];
  for (const field of Object.keys(NODE_FIELDS))
    if (!SYSTEM_WIDE.includes(field) && Reflect.get(definition, field) !== undefined)
      yield [[field], "a system with roles takes this option in each role"];
  if (existing && ("addresses" in existing || ("project" in existing && existing.services)))
    yield [
      ["existing"],
      "with roles, expected { project } or { kubernetes }; a role names its service",
    ];
  for (const [name, role] of Object.entries(roles)) {
    const path = ["roles", name];
    if (!ROLE_NAME.test(name)) yield [path, "expected a role name such as api or order-worker"];
    if (name === "c") yield [path, "the names c1, c2, ... belong to clients; rename the role"];
    const owner = names.find((other) => isNodeOf(other, name));
    if (owner) yield [path, `this is also the name of a node of the role ${owner}; rename one`];
    if (role.once) yield* problemsOfOnceRole(role, path);
    else yield* problemsOfRole(role, path, existing !== undefined);
    for (const needed of role.dependsOn ?? [])
      if (!names.includes(needed)) {
        const near = meant(needed, names);
        const hint = near === null ? `Known: ${names.join(", ")}` : `Did you mean '${near}'?`;
        yield [[...path, "dependsOn"], `unknown role '${needed}'. ${hint}`];
      }
  }
  const ordered = inDependencyOrder(roles);
  const stuck = names.filter((name) => !ordered.includes(name));
  if (stuck.length > 0)
    yield [["roles"], `dependsOn has a cycle, so these roles cannot start: ${stuck.join(", ")}`];
}

function* problemsOfSelectors(
  selected: readonly string[],
  defined: readonly string[],
): Generator<Problem> {
  const path = ["existing", "kubernetes", "roles"];
  if (selected.length === 0) yield [path, 'expected at least one role, such as { api: "app=api" }'];
  for (const name of defined)
    if (!selected.includes(name)) yield [path, `expected a label selector for the role ${name}`];
  for (const name of selected)
    if (!ROLE_NAME.test(name) || name === "c" || selected.some((other) => isNodeOf(other, name)))
      yield [[...path, name], "expected a role name such as api, unlike any node or client name"];
}

const ONCE_FIELDS = ["once", "command", "env", "files", "dataFolder", "dependsOn", "readyTimeout"];

function* problemsOfOnceRole(role: ParsedRole, path: string[]): Generator<Problem> {
  if (role.command === undefined) yield [path, "a role that runs once needs a command"];
  for (const [field, value] of Object.entries(role))
    if (value !== undefined && !ONCE_FIELDS.includes(field) && !(field === "count" && value === 1))
      yield [
        [...path, field],
        "does not apply to a role that runs once, which is one process on this machine; remove it",
      ];
}

function* problemsOfRole(
  role: ParsedRole,
  path: string[],
  isExisting: boolean,
): Generator<Problem> {
  if (!isExisting && role.command === undefined && role.image === undefined)
    yield [
      path,
      "expected an image (for --on docker), a command (for --on local), both, or existing nodes",
    ];
  const ambiguity = whyAmbiguous(role, "isLeader");
  if (ambiguity !== null) yield [[...path, "isLeader"], ambiguity];
  if (role.commandInImage && (role.command === undefined || role.image === undefined))
    yield [[...path, "commandInImage"], "needs both an image and a command"];
  if (role.port !== undefined && role.ports !== undefined)
    yield [[...path, "port"], "port and ports are both set; put the client port first in ports"];
}

/** The role names, each after the roles that it depends on. Roles that wait for a cycle are missing. */
export function inDependencyOrder(roles: Readonly<Record<string, ParsedRole>>): readonly string[] {
  const ordered: string[] = [];
  const isMet = (name: string): boolean => ordered.includes(name) || !Object.hasOwn(roles, name);
  for (;;) {
    const next = Object.entries(roles).find(
      ([name, { dependsOn = [] }]) => !ordered.includes(name) && dependsOn.every(isMet),
    );
    if (next === undefined) return ordered;
    ordered.push(next[0]);
  }
}
