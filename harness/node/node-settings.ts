import { z } from "zod";
import { UsageError } from "../core/errors.ts";

/** The environment variable that carries {@link NodeSettings} as JSON. */
export const NODE_SETTINGS_VARIABLE = "FAULTLINE_NODE";

const schema = z
  .object({
    bugs: z.array(z.string()).readonly().default([]),
    settings: z.record(z.string(), z.string()).readonly().default({}),
    /** The absolute path of the node's data folder. Null: data is kept in memory and lost on exit. */
    dataFolder: z.string().nullable().default(null),
    /** Different for each incarnation of each node. */
    seed: z.number().int().nonnegative().default(0),
    /** The initial skew of the node's wall clock. */
    clock: z
      .object({ offsetMs: z.number().int(), driftPpm: z.number().int() })
      .readonly()
      .default({ offsetMs: 0, driftPpm: 0 }),
    /** For servers: run the version in the `upgrade` setting. */
    isUpgraded: z.boolean().exactOptional(),
    /** Run the Byzantine implementation instead of the normal program. */
    isByzantine: z.boolean().exactOptional(),
    /** All disk writes fail. */
    diskFull: z.boolean().default(false),
    /** Record each file's durable length, so that the driver can simulate power loss. */
    durableMarks: z.boolean().exactOptional(),
    /** The ports to listen on, and the host names or addresses of all nodes. Null: use stdin and stdout. */
    tcp: z
      .object({
        peerPort: z.number().int().positive(),
        clientPort: z.number().int().positive(),
        hosts: z.record(z.string(), z.string()).readonly(),
      })
      .readonly()
      .nullable()
      .default(null),
  })
  .readonly();

/** The settings of one incarnation of a built-in node. All have defaults, so plain Maelstrom can start it too. */
export type NodeSettings = z.infer<typeof schema>;

/** @throws UsageError if `text` is not JSON or does not match the schema. */
export function parseNodeSettings(text: string | undefined): NodeSettings {
  if (text === undefined || text === "") return schema.parse({});
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (cause) {
    throw new UsageError(`${NODE_SETTINGS_VARIABLE} is not JSON: ${text}`, {
      hint: "Unset it to use the defaults.",
      cause,
    });
  }
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  throw new UsageError(`${NODE_SETTINGS_VARIABLE} is invalid: ${z.prettifyError(parsed.error)}`, {
    hint: 'Example: {"bugs":[],"settings":{},"dataFolder":"/some/folder","seed":1}.',
    cause: parsed.error,
  });
}
