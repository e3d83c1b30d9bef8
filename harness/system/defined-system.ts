import { z } from "zod";
import { storedFaultName, whyAmbiguous } from "../api/compat/old-names.ts";
import { listens } from "../cluster/server/listens.ts";
import type {
  Server,
  ServerAdministration,
  ServerClients,
  ServerNode,
} from "../cluster/server/server.ts";
import type { MaintenanceOperation } from "../core/administration.ts";
import { CONSISTENCY_MODELS, type PromisedModel, TRANSACTION_MODELS } from "../core/consistency.ts";
import { UsageError } from "../core/errors.ts";
import { FAULT_NAMES, type FaultName } from "../core/faults.ts";

const port = z.number().int().min(1).max(65_535);
const name = z.string().min(1);
/** Checks only that the value is a function. Callers validate its result. */
const func = <F>(example: string) =>
  z.custom<F>((value) => typeof value === "function", `expected a function such as ${example}`);
const variablesSchema = z.record(z.string(), z.string());
const folder = z.string().startsWith("/", "expected an absolute path in the container");

/** A system defined in a user's configuration. */
export interface DefinedSystem {
  readonly summary: string;
  readonly settings: readonly {
    readonly name: string;
    readonly summary: string;
    readonly initial: string;
  }[];
  /** Default: all workloads whose requests the system's client supports. */
  readonly workloads?: readonly string[] | undefined;
  /** The guarantees that the system claims with these settings. Default: unspecified. */
  readonly claimOf?: (
    settings: Settings,
    workload?: string,
  ) => {
    readonly models: readonly PromisedModel[] | null;
    readonly tolerates: readonly FaultName[];
    readonly assumptions: string;
  };
  readonly nodes: Server;
}

type Environment = NonNullable<Server["env"]>;
type Settings = ServerNode["settings"];

const clientSchema = z.custom<ServerClients>(
  (value) =>
    typeof value === "function" ||
    typeof (value as { readonly open?: unknown } | null)?.open === "function",
  "expected a client class, or { open: ({ url }) => ({ read, write }) }",
);

const maintenanceSchema =
  func<NonNullable<ServerAdministration[MaintenanceOperation]>>("async ({ url }) => {}");
const transferSchema = func<NonNullable<ServerAdministration["transferLeadership"]>>(
  "async ({ url }, to) => {}",
);
const isLeaderSchema = func<NonNullable<Server["isLeader"]>>("async ({ url }) => true");

const hasOneName =
  (option: "isLeader" | "transferLeadership") =>
  (options: object, context: z.RefinementCtx): void => {
    const message = whyAmbiguous(options, option);
    if (message !== null) context.addIssue({ code: "custom", message, path: [option] });
  };

const administrationSchema = z
  .strictObject({
    members: func<ServerAdministration["members"]>('async ({ url }) => ["n1", "n2"]'),
    changeMembers: func<ServerAdministration["changeMembers"]>(
      "async ({ url }, { add, remove }) => {}",
    ),
    transferLeadership: transferSchema.optional(),
    /** @deprecated Use `transferLeadership`. */
    handOver: transferSchema.optional(),
    compaction: maintenanceSchema.optional(),
    defragmentation: maintenanceSchema.optional(),
  })
  .superRefine(hasOneName("transferLeadership"))
  .transform(
    ({ handOver, ...rest }): ServerAdministration =>
      handOver ? { ...rest, transferLeadership: handOver } : rest,
  );

const existingSchema = z.union([
  z.strictObject({ project: name, services: z.array(name).min(1) }),
  z.strictObject({ addresses: z.array(name).min(1) }),
]);

const commonFields = {
  image: name.optional(),
  command: func<NonNullable<Server["command"]>>('() => ["./server"]').optional(),
  env: func<Environment>("({ name }) => ({ NODE: name })").optional(),
  existing: existingSchema.optional(),
  ready: func<Server["ready"]>("async ({ url }) => (await fetch(url)).ok").default(() => listens),
  isLeader: isLeaderSchema.optional(),
  /** @deprecated Use `isLeader`. */
  leads: isLeaderSchema.optional(),
  administration: administrationSchema.optional(),
  files: func<NonNullable<Server["files"]>>('() => ({ "server.conf": "..." })').optional(),
  diskMegabytes: z.number().int().min(16).max(65_536).optional(),
  client: clientSchema,
};

const NOT_STARTABLE = {
  message:
    "expected an image (for --on docker), a command (for --on local), both, or existing nodes",
};

const serverSchema = z
  .strictObject({
    ...commonFields,
    kind: z.literal("server").default("server"),
    packages: z.array(name).min(1).optional(),
    program: name.optional(),
    versionedPackage: name.optional(),
    ports: z
      .record(name, port)
      .refine(
        (ports) => Object.keys(ports).length > 0,
        "expected at least one port, such as { client: 2379 }",
      ),
    dataFolder: folder.optional(),
    isImageWhole: z.boolean().optional(),
    sharesNetwork: z.boolean().optional(),
    readyTimeoutMs: z.number().int().positive().optional(),
  })
  .refine(isStartable, NOT_STARTABLE)
  .superRefine(hasOneName("isLeader"))
  .transform(checked);

const claimSchema = z.strictObject({
  models: z.array(z.enum([...CONSISTENCY_MODELS, ...TRANSACTION_MODELS])).nullable(),
  tolerates: z
    .array(
      z.enum([...FAULT_NAMES, "leader-transfer"]).transform((it) => storedFaultName<FaultName>(it)),
    )
    .default([...FAULT_NAMES]),
  assumptions: z.string().default(""),
});

/** The full form, which the bundled server definitions also use: a server plus its settings and claims. */
const systemSchema = z
  .strictObject({
    summary: z.string().default("User-defined system"),
    settings: z
      .array(z.strictObject({ name, summary: z.string(), initial: z.string() }))
      .default([]),
    workloads: z.array(name).min(1).optional(),
    claimOf: func<(settings: Settings, workload?: string) => z.input<typeof claimSchema>>(
      '() => ({ models: ["linearizable"] })',
    ).optional(),
    nodes: serverSchema,
  })
  .transform(
    ({ claimOf, ...defined }): DefinedSystem => ({
      ...defined,
      ...(claimOf && {
        claimOf: (settings, workload) => claimSchema.parse(claimOf(settings, workload)),
      }),
    }),
  );

/** The short form: only a server, with one or two ports. */
const serviceSchema = z
  .strictObject({
    ...commonFields,
    port,
    peerPort: port.optional(),
    data: folder.optional(),
    readyTimeout: z.number().positive().max(86_400).default(10),
  })
  .refine(isStartable, NOT_STARTABLE)
  .superRefine(hasOneName("isLeader"))
  .transform(({ data, peerPort, port: client, readyTimeout, ...rest }): DefinedSystem => {
    const ports = peerPort === undefined ? { client } : { client, peer: peerPort };
    const readyTimeoutMs = 1_000 * readyTimeout;
    const nodes = checked({
      ...rest,
      kind: "server",
      isImageWhole: true,
      sharesNetwork: true,
      ports,
      dataFolder: data,
      readyTimeoutMs,
    });
    return { summary: "User-defined system", settings: [], nodes };
  });

type SystemInput = z.input<typeof systemSchema> | z.input<typeof serviceSchema>;

/** Accepts either form. The `nodes` key selects the schema, so that errors refer to the form that the user meant. */
export const definedSystemSchema = z
  .custom<SystemInput>((value) => typeof value === "object" && value !== null, "expected an object")
  .transform((input, context): DefinedSystem => {
    const parsed = ("nodes" in input ? systemSchema : serviceSchema).safeParse(input);
    if (parsed.success) return parsed.data;
    for (const { message, path } of parsed.error.issues)
      context.issues.push({ code: "custom", message, path, input: input });
    return z.NEVER;
  });

/** Renames `leads` to `isLeader`, and wraps the `env` function so that its result is validated. */
function checked({ leads, ...server }: Server & { readonly leads?: Server["isLeader"] }): Server {
  const { env } = server;
  return {
    ...server,
    ...(leads && { isLeader: leads }),
    ...(env && { env: checkedEnvironment(env) }),
  };
}

function isStartable({
  command,
  existing,
  image,
}: Partial<Pick<Server, "command" | "existing" | "image">>): boolean {
  return [command, existing, image].some((it) => it !== undefined);
}

/** A user's `env` function can return anything, so validate the result of each call. */
function checkedEnvironment(env: Environment): Environment {
  return (node) => {
    const parsed = variablesSchema.safeParse(env(node));
    if (parsed.success) return parsed.data;
    const problems = parsed.error.issues.map(
      ({ path, message }) => `${path.join(".")}: ${message}`,
    );
    throw new UsageError(
      `env returned an invalid environment for ${node.name}: ${problems.join(", ")}`,
      {
        hint: "Return an object of strings, such as { PORT: String(node.port) }.",
      },
    );
  };
}
