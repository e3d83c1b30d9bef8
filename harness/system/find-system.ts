import { existsSync } from "node:fs";
import { RESERVED_SYSTEM_NAMES } from "../compat/old-names.ts";
import { UsageError } from "../core/errors.ts";
import { findNamed } from "../core/find-named.ts";
import { unknownName } from "../core/unknown-name.ts";
import { CONFIG_FILE, loadConfig } from "./load-config.ts";
import type { Registry } from "./registry.ts";
import type { System } from "./system.ts";
import { systemGivenBy } from "./user-systems.ts";

/** The flags that select a system. */
interface Named {
  readonly args?: readonly string[];
  readonly bin?: string | undefined;
  readonly config?: string | undefined;
  readonly system?: string | undefined;
}

/**
 * Resolves a request to a built-in system, a system in the user's configuration, or a `--bin` program.
 * A user's system hides a built-in one whose name is not reserved, so that a new built-in system breaks no configuration.
 * @throws UsageError if the configuration fails to load or the name is unknown.
 */
export async function findSystem(request: Named, registry: Registry): Promise<System> {
  const { bin, config = CONFIG_FILE, system: name } = request;
  const mayBeOwn = bin === undefined && name !== undefined && !RESERVED_SYSTEM_NAMES.includes(name);
  if (!mayBeOwn || (request.config === undefined && !existsSync(config)))
    return builtInOrGiven(request, registry);
  const { systems } = await loadConfig(config);
  const defined = systems[name] ?? registry.find((it) => it.name === name);
  if (defined) return defined;
  throw unknownName("system", name, [...Object.keys(systems), ...registry.map((it) => it.name)]);
}

/** Like `findSystem`, but without loading the configuration. */
export function builtInOrGiven({ args = [], bin, system }: Named, registry: Registry): System {
  if (system !== undefined && bin !== undefined)
    throw new UsageError(`Pass a system or --bin, not both: got '${system}' and '${bin}'`, {
      hint: "Put the program's arguments after --, for example: faultline run --bin ./node.py -- --verbose",
    });
  if (system !== undefined) return findNamed("system", system, registry);
  if (bin !== undefined) return systemGivenBy({ path: bin, args });
  throw new UsageError("No system given", {
    hint: `Try faultline run ${registry[0]?.name}, or faultline run --bin ./program -w lin-kv. To see all systems, run faultline list systems.`,
  });
}
