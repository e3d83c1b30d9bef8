import { z } from "zod";
import { programProbesOf } from "../cluster/server/client-program.ts";
import type { ServerNode } from "../cluster/server/endpoint.ts";
import { listens } from "../cluster/server/listens.ts";
import type {
  MaintenanceOperation,
  Role,
  ServerAdministration,
  ServerHook,
} from "../cluster/server/server.ts";
import type { ServerClients } from "../cluster/server/server-client.ts";
import { whyAmbiguous } from "../compat/old-names.ts";
import { UsageError } from "../core/errors.ts";
import { IN_PLAIN_ENGLISH } from "../core/plain-issues.ts";
import { MOST } from "../core/plans/limits.ts";
import { func, strictOptions, valueOrFunction } from "./strict-options.ts";
import type { Settings } from "./system.ts";
import { nameSchema, secondsSchema } from "./system-fields.ts";

const DEFAULT_PORT = 8_080;

const portSchema = z.number().int().min(1).max(65_535);
const portsSchema = z
  .record(nameSchema, portSchema)
  .refine(
    (it) => Object.keys(it).length > 0,
    "expected at least one port, such as { client: 2379 }",
  );
const stringsSchema = z.record(z.string(), z.string());
const commandSchema = z.array(z.string(), 'expected a list such as ["node", "server.js"]').min(1);
const namesSchema = z.array(nameSchema);
const ofNode = <Value>(schema: z.ZodType<Value>) =>
  valueOrFunction<Value, (node: ServerNode) => Value>(schema).optional();
const ofIndex = <Value>(schema: z.ZodType<Value>) =>
  valueOrFunction<Value, (index: number) => Value>(schema).optional();

const maintenanceSchema =
  func<NonNullable<ServerAdministration["compaction"]>>("async ({ url }) => {}");
const operationSchema = z.preprocess(
  (it) => (typeof it === "object" ? it : { run: it }),
  strictOptions({
    run: maintenanceSchema,
    on: z.enum(["leader", "one"]).optional(),
    when: func<MaintenanceOperation["when"]>("(settings) => true").optional(),
  }),
);
const transferSchema = func<NonNullable<ServerAdministration["transferLeadership"]>>(
  "async ({ url }, to) => {}",
);
const isLeaderSchema = func<NonNullable<Role["isLeader"]>>("async ({ url }) => true");
const hookSchema = func<ServerHook>("async ({ nodes }) => {}");

const administrationSchema = strictOptions({
  members: func<ServerAdministration["members"]>('async ({ url }) => ["n1", "n2"]').optional(),
  changeMembers: func<ServerAdministration["changeMembers"]>(
    "async ({ url }, { add, remove }) => {}",
  ).optional(),
  maintenance: z
    .record(z.string().regex(/^\w([\w .-]*\w)?$/), operationSchema, {
      error: ({ code }) =>
        code === "invalid_key"
          ? "expected a name of letters, digits and hyphens, such as vacuum-full"
          : "expected named operations, such as { reindex: async ({ url }) => {} }",
    })
    .optional(),
  transferLeadership: transferSchema.optional(),
  handOver: transferSchema.optional(),
  compaction: maintenanceSchema.optional(),
  defragmentation: maintenanceSchema.optional(),
})
  .refine((it) => it.members || !it.changeMembers, {
    path: ["members"],
    error:
      'changeMembers needs a function that lists the members, such as async ({ url }) => ["n1", "n2"]',
  })
  .superRefine((options, context) => {
    const message = whyAmbiguous(options, "transferLeadership");
    if (message !== null)
      context.addIssue({ code: "custom", message, path: ["transferLeadership"] });
  })
  .transform(
    ({ handOver, ...rest }): ServerAdministration =>
      handOver ? { ...rest, transferLeadership: handOver } : rest,
  );

/** The fields of `NodeDefinition`. */
export const NODE_FIELDS = {
  count: z.number().int().positive().max(MOST.nodes).optional(),
  command: ofNode<readonly string[]>(commandSchema),
  image: nameSchema.optional(),
  commandInImage: z.boolean().optional(),
  packages: namesSchema.min(1).optional(),
  condaPackage: z
    .string()
    .regex(/^[\w.-]+(=[\w.]+)?$/, "expected a package such as valkey-server=9.1.0")
    .optional(),
  mavenArtifacts: z
    .array(z.string().regex(/^[\w.-]+(:[\w.-]+){1,2}$/, "expected group:artifact:version"))
    .min(1)
    .refine(
      ([server = "", ...others]) =>
        others.every(
          (it) => it.split(":").length === 3 || it.startsWith(server.replace(/:.*/, "")),
        ),
      "expected a version for each artifact outside the group of the first, as in org.slf4j:slf4j-simple:2.0.13",
    )
    .optional(),
  javaVersions: z
    .strictObject({ from: z.int().min(8).optional(), before: z.int().min(9).optional() })
    .refine(
      ({ from = 0, before = Infinity }) => from < before,
      "expected `from` to be less than `before`",
    )
    .optional(),
  goModule: z
    .string()
    .regex(
      /^\w[\w./~-]+(@v?\d[\w.+-]*)?$/,
      "expected a main package such as github.com/nats-io/nats-server/v2@2.10.1",
    )
    .optional(),
  program: nameSchema.optional(),
  versionCommand: namesSchema.min(1).optional(),
  runningVersion: func<NonNullable<Role["runningVersion"]>>(
    'async ({ url }) => "1.2.3"',
  ).optional(),
  clientPackages: namesSchema.optional(),
  port: ofIndex(portSchema),
  ports: ofIndex(portsSchema),
  env: ofNode(stringsSchema),
  files: ofNode(stringsSchema),
  dataFolder: z.string().startsWith("/", "expected an absolute path in the container").optional(),
  diskMegabytes: z.number().int().min(16).max(65_536).optional(),
  logs: namesSchema.optional(),
  restartOnExit: z.boolean().optional(),
  gracePeriod: secondsSchema.optional(),
  ready: func<Role["ready"]>("async ({ url }) => (await fetch(url)).ok").optional(),
  readyTimeout: secondsSchema.optional(),
  isLeader: isLeaderSchema.optional(),
  leads: isLeaderSchema.optional(),
  administration: administrationSchema.optional(),
  failoverTime: secondsSchema.optional(),
  rejoinTime: secondsSchema.optional(),
  client: z
    .custom<ServerClients>(
      (value) => typeof value === "function" || typeof Object(value).open === "function",
      "expected a client class, or { open: ({ url }) => ({ read, write }) }",
    )
    .refine(
      (it) =>
        typeof it === "function" || z.array(z.string()).optional().safeParse(it.methods).success,
      'expected methods to be a list of names, such as ["read", "write"]',
    )
    .optional(),
  setup: hookSchema.optional(),
  recover: hookSchema.optional(),
};

export const roleSchema = strictOptions({
  ...NODE_FIELDS,
  count: valueOrFunction<number, (settings: Settings) => number>(
    NODE_FIELDS.count.unwrap(),
  ).optional(),
  dependsOn: namesSchema.optional(),
  once: z.boolean().optional(),
  service: nameSchema.optional(),
  mock: z.custom<Role["mock"]>().optional(),
  origin: z
    .object({ system: nameSchema, settings: stringsSchema, count: NODE_FIELDS.count })
    .optional(),
});
export type ParsedRole = z.output<typeof roleSchema>;

/**
 * Turns the options of a role into the form that drivers use.
 * @param needsPort whether a role without ports gets the default port.
 */
export function roleFrom(options: ParsedRole, needsPort: boolean, defaultSettings: Settings): Role {
  const { command, commandInImage, count, env, files, gracePeriod, leads, readyTimeout, ...rest } =
    options;
  const { failoverTime: _, rejoinTime: __, once: ___, port, ports, ...same } = rest;
  const portsAt = (index: number): Role["ports"] => {
    const named = typeof ports === "function" ? ports(index) : ports;
    const client = typeof port === "function" ? port(index) : port;
    if (!named && client === undefined) return needsPort ? { client: DEFAULT_PORT } : {};
    return checked("ports", `node ${index}`, portsSchema, named ?? { client });
  };
  const hasPort = Object.keys(portsAt(0)).length > 0;
  const isOpen: Role["ready"] = hasPort ? listens : () => true;
  const { isLeader, ready } = programProbesOf(options.client);
  return {
    ...same,
    defaultSettings,
    ports: portsAt(0),
    ...((typeof port === "function" || typeof ports === "function") && { portsAt }),
    ...(count !== undefined && { count: typeof count === "function" ? count : () => count }),
    ...(command && { command: resultOf("command", commandSchema, command) }),
    ...(files && { files: resultOf("files", stringsSchema, files) }),
    env:
      typeof env === "function"
        ? resultOf("env", stringsSchema, env)
        : ({ host, name, port }) => ({
            // Elsewhere, a node has its own network, and its image may give HOST another value.
            ...(hasPort && (host === "127.0.0.1" || options.mock) && { HOST: host }),
            ...(hasPort && { PORT: String(port) }),
            NODE: name,
            ...env,
          }),
    isImageWhole: options.image !== undefined && !commandInImage,
    // A program that connects as it starts would exit again and again while the port is closed.
    ready: options.ready ?? (ready ? async (it) => (await isOpen(it)) && ready(it) : isOpen),
    gracePeriodMs: gracePeriod && Math.ceil(1_000 * gracePeriod),
    readyTimeoutMs: readyTimeout && Math.ceil(1_000 * readyTimeout),
    isLeader: options.isLeader ?? leads ?? isLeader,
  };
}

const EXAMPLES = {
  command: 'a list of strings, such as ["node", "server.js", String(node.port)]',
  env: "an object of strings, such as { PORT: String(node.port) }",
  files: 'an object of strings, such as { "server.conf": "..." }',
  ports: "port numbers from 1 to 65535",
};

/** A user's function can return anything, so validate the result of each call. */
function resultOf<Value extends object>(
  option: keyof typeof EXAMPLES,
  schema: z.ZodType<Value>,
  given: Value | ((node: ServerNode) => Value),
): (node: ServerNode) => Value {
  return (node) =>
    typeof given === "function" ? checked(option, node.name, schema, given(node)) : given;
}

function checked<Value>(
  option: keyof typeof EXAMPLES,
  node: string,
  schema: z.ZodType<Value>,
  result: unknown,
): Value {
  const parsed = schema.safeParse(result, IN_PLAIN_ENGLISH);
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.map(({ path, message }) => `${path.join(".")}: ${message}`);
  const what = option === "env" ? "environment" : "value";
  throw new UsageError(
    `${option} returned an invalid ${what} for ${node}: ${problems.join(", ")}`,
    {
      hint: `Return ${EXAMPLES[option]}.`,
    },
  );
}
