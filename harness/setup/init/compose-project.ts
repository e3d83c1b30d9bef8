import { join, relative } from "node:path";
import { execaSync } from "execa";
import { parse } from "yaml";
import { z } from "zod";
import { UsageError } from "../../core/errors.ts";
import {
  type ComposeProject,
  composeFilesIn,
  projectName,
  readComposeFiles,
} from "./compose-files.ts";
import { type Variables, withEnvFiles } from "./compose-variables.ts";

/** The environment in which `init` runs. */
export interface Shell {
  readonly env: Variables;
  readonly warn: (message: string) => void;
}

/** The Compose project of a folder, and its main file. Null if the folder has none. */
export function composeProjectIn(
  folder: string,
  shell: Shell,
): (ComposeProject & { readonly file: string; readonly files: readonly string[] }) | null {
  const { env, warn } = shell;
  const files = composeFilesIn(folder, readableVariablesIn(folder, env));
  if (files[0] === undefined) return null;
  const file = relative(folder, files[0]);
  const resolved = askDocker(folder, shell);
  if (resolved !== null) return { ...resolved, file, files };
  const variables = withEnvFiles(env, [join(folder, ".env")], warn);
  return { ...readComposeFiles(files, { variables, warn }), file, files };
}

/** `.env` can name the Compose files, but it may also belong to another tool. Its errors count only if Faultline needs it. */
function readableVariablesIn(folder: string, env: Variables): Variables {
  try {
    return withEnvFiles(env, [join(folder, ".env")], () => {});
  } catch (error) {
    if (error instanceof UsageError) return env;
    throw error;
  }
}

const TIMEOUT_MS = 20_000;
/** What the Docker client says when the Compose plugin is not installed. */
const NO_PLUGIN = /unknown command|not a docker command|unknown flag/;

const resolvedSchema = z.object({
  name: z.string().optional(),
  services: z.record(z.string(), z.record(z.string(), z.unknown())),
});

/** `docker compose config` needs no daemon. Null if it is not installed or fails. */
function askDocker(folder: string, { env, warn }: Shell): ComposeProject | null {
  const { code, failed, shortMessage, stderr, stdout } = execaSync(
    "docker",
    ["compose", "config", "--format", "json"],
    { cwd: folder, env, extendEnv: false, reject: false, stdin: "ignore", timeout: TIMEOUT_MS },
  );
  if (failed && (code === "ENOENT" || NO_PLUGIN.test(stderr))) return null;
  const project = failed ? undefined : projectFrom(stdout);
  if (project === undefined) {
    const why = stderr || shortMessage || "its output is not a Compose project";
    warn(`docker compose config failed, so Faultline reads the Compose files itself: ${why}`);
    return null;
  }
  if (stderr !== "") warn(`docker compose config: ${stderr}`);
  return { name: projectName(project.name, folder), services: project.services };
}

/** Some versions of Compose print YAML whatever the format; a YAML parser reads both. */
function projectFrom(output: string): z.infer<typeof resolvedSchema> | undefined {
  try {
    return resolvedSchema.parse(parse(output));
  } catch {
    return undefined;
  }
}
