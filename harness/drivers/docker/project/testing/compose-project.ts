import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { execa } from "execa";
import { onTestFinished } from "vitest";
import { compiledEntry } from "../../../../node/compiled-entry.ts";

/** A folder with these files, for the current test. Its Compose project is removed with it. */
export function composeProject(files: Readonly<Record<string, string>>) {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "faultline-compose-")));
  const name = basename(cwd).toLowerCase();
  for (const [file, text] of Object.entries(files)) writeFileSync(join(cwd, file), text);
  const options = { cwd, env: { COMPOSE_PROJECT_NAME: name, NO_COLOR: "1" }, all: true } as const;
  // Debian 12 has only Compose v1, which is a separate program.
  const plugin = execa("docker", ["compose", "version"], { reject: false });
  const compose = async (...args: readonly string[]) =>
    (await plugin).failed
      ? execa("docker-compose", args, options)
      : execa("docker", ["compose", ...args], options);
  onTestFinished(async () => {
    await compose("kill").catch(() => {});
    await compose("down", "--volumes", "--remove-orphans", "--timeout", "0");
    rmSync(cwd, { recursive: true });
  }, 60_000);
  return {
    cwd,
    name,
    compose,
    /** Runs the CLI as a plain process, whose event loop no test runner keeps alive. */
    faultline: (...args: readonly string[]) =>
      execa(process.execPath, [compiledEntry("harness/cli/main.js"), ...args], {
        ...options,
        reject: false,
      }),
  };
}
