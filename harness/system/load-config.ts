import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { RESERVED_SYSTEM_NAMES } from "../compat/old-names.ts";
import { messageOf, UsageError } from "../core/errors.ts";
import { unknownName } from "../core/unknown-name.ts";
import { compiledEntry } from "../node/compiled-entry.ts";
import { parseConfig, type ResolvedConfig, type Suite } from "./config.ts";

export const CONFIG_FILE = "faultline.config.ts";

/**
 * Loads a TypeScript or JavaScript configuration with jiti, because Node.js 20 cannot strip types. Imports of
 * `faultline` resolve to this package, even if it is not installed near the file.
 * @throws UsageError if the file is missing, fails to load, or is invalid.
 */
export async function loadConfig(path: string = CONFIG_FILE): Promise<ResolvedConfig> {
  const file = resolve(path);
  if (!existsSync(file))
    throw new UsageError(`There is no configuration at ${file}`, {
      hint: "Create one (see docs/ci.md), or pass its path with --config.",
    });
  (await import("../simulator/nodejs/randomness.ts")).patchRandomnessEarly();
  const { createJiti } = await import("jiti");
  const packages = resolve(dirname(file), "node_modules");
  const jiti = createJiti(dirname(file), {
    alias: {
      faultline: compiledEntry("harness/api/index.js"),
      "faultline/servers": compiledEntry("harness/api/servers.js"),
      "faultline/parts": compiledEntry("harness/api/parts.js"),
    },
    moduleCache: false,
    // The default can be the temporary folder, where other users could read the compiled file.
    fsCache: existsSync(packages) && resolve(packages, ".cache", "jiti"),
  });
  let document: unknown;
  try {
    document = await jiti.import(file, { default: true });
  } catch (cause) {
    // The file can have its own copy of Faultline, whose errors are not instances of our classes.
    const { hint: own } = Object(cause);
    const hint =
      typeof own === "string"
        ? own
        : "The file must be valid TypeScript or JavaScript, saved as UTF-8.";
    throw new UsageError(`Cannot load ${path}: ${messageOf(cause)}`, { cause, hint });
  }
  const config = parseConfig(document, path);
  const taken = RESERVED_SYSTEM_NAMES.find((name) => name in config.systems);
  if (!taken) return config;
  throw new UsageError(`${path}: systems.${taken} has the name of a built-in system`, {
    hint: "Rename your system.",
  });
}

/** @throws UsageError with the closest name when there is no such suite. */
export function suiteNamed({ suites }: ResolvedConfig, name: string): Suite {
  const suite = suites[name];
  if (suite === undefined) throw unknownName("suite", name, Object.keys(suites));
  return suite;
}
