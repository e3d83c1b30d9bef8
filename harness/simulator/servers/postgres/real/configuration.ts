import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** These name files or libraries of a real node, start other programs, or would redirect the log. */
const NOT_SIMULATED =
  /^\s*(ssl|archive_|include|logging_collector|log_destination|\w+_(file|directory|libraries)\b)/i;

/** Applies the role's `postgresql.conf` and `pg_hba.conf` to a data folder, as the role's start script does on real drivers. */
export function installConfiguration(
  files: Readonly<Record<string, string>>,
  folder: string,
): void {
  writeFileSync(join(folder, "pg_hba.conf"), files["pg_hba.conf"] ?? "host all all all trust\n");
  const lines = files["postgresql.conf"]?.split("\n").filter((line) => !NOT_SIMULATED.test(line));
  if (lines) appendFileSync(join(folder, "postgresql.conf"), `${lines.join("\n")}\n`);
}

/** The settings that a command passes to the server, as `-c name=value` or `--name=value`. */
export function settingsIn(command: readonly string[]): Readonly<Record<string, string>> {
  const server = command.findIndex((word) => /(^|\/)(postgres|start)$/.test(word));
  const entries = (server < 0 ? [] : command.slice(server)).flatMap((word) => {
    const [, flag, value] = /^(?:--|-c\s*)?([\w.-]+)=(.*)$/.exec(word) ?? [];
    const name = flag?.replaceAll("-", "_");
    return name === undefined || NOT_SIMULATED.test(name) ? [] : [[name, value]];
  });
  return Object.fromEntries(entries);
}
