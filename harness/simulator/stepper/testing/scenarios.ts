import { execFileSync } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/** CI's flags for the stepper. A sanitizer's finding ends the stepper, and so fails the test. The watchdog ticks 200 times as often. */
export const CHECKED_FLAGS =
  "-DTICK_US=1000 -Wall -Wextra -Werror -g -fsanitize=address,undefined -fno-sanitize-recover=all";

export function newFolder(): string {
  return mkdtempSync(join(tmpdir(), "stepper-"));
}

/** Compiles a file of `fixtures/` into a new project folder, as `./program`. */
export function compileScenarios(name: string, ...flags: readonly string[]): string {
  const project = newFolder();
  const source = fileURLToPath(new URL(`../fixtures/${name}.c`, import.meta.url));
  const output = join(project, "program");
  execFileSync("cc", ["-D_GNU_SOURCE", "-g", "-pthread", ...flags, "-o", output, source]);
  return project;
}
