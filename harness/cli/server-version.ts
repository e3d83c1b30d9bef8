import { UsageError } from "../core/errors.ts";
import { text } from "../options/kinds.ts";
import { inGroup, option } from "../options/option.ts";
import { flagsOf, type Given } from "../options/parse-options.ts";
import { SUBJECT } from "../options/run-options.ts";
import { traitsOf } from "../system/node-traits.ts";
import type { System } from "../system/system.ts";
import { hasVersions } from "../system/system-of.ts";

export const VERSION_FLAG = inGroup("System", {
  serverVersion: option(
    text("a version such as 3.5.0", /^\w[\w.+~-]*$/),
    "the version of the server, short for --set version=VERSION",
    { formerly: "version" },
  ),
});

/**
 * Turns `--server-version` into the setting `version`.
 * @throws UsageError if the system has no versions, or if `--set` names another one.
 */
export function withServerVersion(command: string, argv: Given, system: System): Given {
  const table = { ...VERSION_FLAG, settings: SUBJECT.settings };
  const { serverVersion: version, settings } = flagsOf(command)(table, argv);
  if (version === undefined) return argv;
  const flag = `--${argv.version === undefined ? "server-" : ""}version ${version}`;
  const { server } = traitsOf(system);
  const isDeclared = system.settings.some((it) => it.name === "version");
  if (!isDeclared && !(server && hasVersions(server)))
    throw new UsageError(`${flag}: ${system.name} has no versions to choose from`, {
      hint: "Remove the flag. It is short for --set version=VERSION, and needs a server with a package, an image or a declared setting of that name.",
    });
  if ((settings.version ?? version) !== version)
    throw new UsageError(`${flag} contradicts --set version=${settings.version}`, {
      hint: "Remove one of them.",
    });
  return { ...argv, set: { ...settings, version } };
}
