import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { z } from "zod";
import { HarnessError, messageOf } from "../../core/errors.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

/** A docker CLI context: a named daemon address. */
export interface Context {
  readonly name: string;
  readonly host: string;
  /** The folder that contains its ca.pem, cert.pem and key.pem. */
  readonly tlsFolder: string | null;
  /** Whether to verify the daemon's certificate. */
  readonly mustVerify: boolean;
}

/** The name that the docker CLI uses when no context is selected. */
const DEFAULT_CONTEXT = "default";

const configSchema = z.object({ currentContext: z.string().optional() });

const metaSchema = z.object({
  Endpoints: z.object({
    docker: z.object({ Host: z.string().min(1), SkipTLSVerify: z.boolean().optional() }),
  }),
});

/** The docker CLI's configuration folder. */
export function configFolder(env: Environment): string {
  return env.DOCKER_CONFIG || path.join(env.HOME || os.homedir(), ".docker");
}

/**
 * The context named by DOCKER_CONTEXT, otherwise the current context. Null if none is selected.
 * @throws HarnessError if the context does not exist or a docker CLI file cannot be parsed.
 */
export function chosenContext(env: Environment): Context | null {
  const folder = configFolder(env);
  const name = env.DOCKER_CONTEXT || currentContext(path.join(folder, "config.json"));
  if (!name || name === DEFAULT_CONTEXT) return null;
  // The docker CLI names a context's folders after the hash of its name.
  const id = createHash("sha256").update(name).digest("hex");
  const metaFile = path.join(folder, "contexts", "meta", id, "meta.json");
  if (!existsSync(metaFile))
    throw new HarnessError(`The docker context "${name}" does not exist (no ${metaFile}).`, {
      hint: "List contexts with `docker context ls`, then unset DOCKER_CONTEXT or run `docker context use default`.",
    });
  const { Host: host, SkipTLSVerify: skip } = readJson(metaFile, metaSchema).Endpoints.docker;
  const tlsFolder = path.join(folder, "contexts", "tls", id, "docker");
  return {
    name,
    host,
    mustVerify: skip !== true,
    tlsFolder: existsSync(tlsFolder) ? tlsFolder : null,
  };
}

function currentContext(configFile: string): string | undefined {
  return existsSync(configFile) ? readJson(configFile, configSchema).currentContext : undefined;
}

function readJson<T>(file: string, schema: z.ZodType<T>): T {
  try {
    return schema.parse(JSON.parse(readFileSync(file, "utf8")));
  } catch (cause) {
    const why = cause instanceof z.ZodError ? z.prettifyError(cause) : messageOf(cause);
    throw new HarnessError(`Cannot parse ${file}: ${why}`, {
      hint: "This file belongs to the docker CLI. Fix it, or set DOCKER_HOST so that it is not needed.",
      cause,
    });
  }
}
