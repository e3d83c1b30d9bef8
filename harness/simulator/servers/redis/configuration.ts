import { writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { UsageError } from "../../../core/errors.ts";
import type { EngineOptions } from "../server.ts";

/** The simulator reads the server's state as this ACL user, so that it needs none of the role's passwords. */
export const OWN_USER = "faultline";
const OWN_USER_RULE = `user ${OWN_USER} on nopass +@all`;

/** These follow the role's own configuration, and override it. Threads would make the server's work overlap. */
const OVERRIDES = [
  "port 0",
  "unixsocket ../socket",
  "dir data",
  "daemonize no",
  'logfile ""',
  'pidfile ""',
  "io-threads 1",
  "jemalloc-bg-thread no",
];
const ESCAPING_SETTING = /^\s*(replicaof|slaveof|loadmodule|cluster-enabled\s+"?yes).*/im;

type Files = NonNullable<EngineOptions["files"]>;

/** Writes `redis.conf` for a server that starts in `folder`, keeps its files in `data` and listens on `socket`. */
export function writeConfiguration(options: EngineOptions, folder: string): void {
  const { files = {} } = options;
  const own = configurationOf(options);
  const lines = [own.replace(linesOf("dir"), ""), ...OVERRIDES];
  const aclPath = settingIn(own, "aclfile");
  const aclFile = aclPath && fileNamed(aclPath, files);
  // The server refuses to take users from both places.
  if (aclFile) {
    writeFileSync(join(folder, "users.acl"), `${files[aclFile]}\n${OWN_USER_RULE}\n`);
    lines.push("aclfile ../users.acl");
  } else if (!aclPath) lines.push(OWN_USER_RULE);
  writeFileSync(join(folder, "redis.conf"), lines.join("\n"));
}

/**
 * The role's `redis.conf` with the files that it includes, followed by the options of the role's command.
 * @throws UsageError if the simulator cannot run that.
 */
function configurationOf({ command, files = {} }: EngineOptions): string {
  const text = withIncludes(files["redis.conf"] ?? "", files) + optionsIn(command ?? []);
  const [line] = ESCAPING_SETTING.exec(text) ?? [];
  if (line === undefined) return text;
  throw new UsageError(`The simulator cannot run Redis with '${line.trim()}'`, {
    hint: "It runs one Redis server on its own. Use --on local.",
  });
}

function withIncludes(text: string, files: Files): string {
  return text.replace(linesOf("include"), (line, path) => {
    const name = fileNamed(path, files);
    // Emptying the file ends a cycle of includes.
    return name ? withIncludes(files[name] ?? "", { ...files, [name]: "" }) : line;
  });
}

/** Turns `redis-server --name value` into lines, as the server itself does. */
function optionsIn([program = "", ...args]: readonly string[]): string {
  const first = args.findIndex((word) => word.startsWith("--"));
  if (first < 0 || !/^(redis|valkey)-server$/.test(basename(program))) return "";
  const words = args.slice(first);
  return words
    .map((it) => (it.startsWith("--") ? `\n${it.slice(2)}` : JSON.stringify(it)))
    .join(" ");
}

/** The last value that a configuration gives to a setting. */
export function settingIn(configuration: string, name: string): string | undefined {
  return [...configuration.matchAll(linesOf(name))].at(-1)?.[1];
}

function linesOf(setting: string): RegExp {
  return new RegExp(`^[ \\t]*${setting}[ \\t]+["']?(.*?)["']?[ \\t]*$`, "gim");
}

/** A path can be relative to the data folder, or absolute. */
function fileNamed(path: string, files: Files): string | undefined {
  return Object.keys(files).find((name) => `/${path}`.endsWith(`/${name}`));
}
