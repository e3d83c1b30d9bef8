import { z } from "zod";

/** The environment variable that specifies which server a node process starts. */
export const SERVER_VARIABLE = "FAULTLINE_SERVER";

const port = z.number().int().positive();
const listenerSchema = z
  .object({ name: z.string(), host: z.string(), ports: z.record(z.string(), port).readonly() })
  .readonly();

/** The JSON content of {@link SERVER_VARIABLE}. */
export const serverNodeSpecSchema = z.object({
  /** Absolute path of the configuration file that defines the system, or null for a built-in system. */
  config: z.string().nullable(),
  /** The socket on which the controller serves the definition, or null if the node process can load it. */
  socket: z.string().nullable(),
  /** The controller's working directory. */
  workingDirectory: z.string(),
  system: z.string(),
  nodes: z.array(listenerSchema).readonly(),
  settings: z.record(z.string(), z.string()),
});
export type ServerNodeSpec = z.infer<typeof serverNodeSpecSchema>;
