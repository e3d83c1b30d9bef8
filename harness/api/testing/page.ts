import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { execa } from "execa";
import { packageRoot } from "../../node/compiled-entry.ts";

const PAGE = readFileSync(join(packageRoot(), "docs/in-your-tests.md"), "utf8");
const VITEST = dirname(createRequire(import.meta.url).resolve("vitest/package.json"));

/** The files in docs/in-your-tests.md. Each is a file name on its own line, followed by a code block. */
export const files = new Map(
  [...PAGE.matchAll(/^`([\w.]+)`\n\n```\w+\n([\s\S]*?)^```$/gm)].map(([, name = "", text = ""]) => [
    name,
    text,
  ]),
);

/** Links packages into a project's node_modules. */
export function install(project: string, packages: Readonly<Record<string, string>>): void {
  mkdirSync(join(project, "node_modules"), { recursive: true });
  for (const [name, folder] of Object.entries({ vitest: VITEST, ...packages }))
    symlinkSync(folder, join(project, "node_modules", name));
}

/** Runs one test file of the project with vitest, and returns its output. */
export async function vitest(project: string, file: string): Promise<string> {
  const args = [join(VITEST, "vitest.mjs"), "run", file];
  const { VITEST: _, ...env } = process.env;
  const options = {
    cwd: project,
    env: { ...env, NO_COLOR: "1" },
    extendEnv: false,
    reject: false,
    all: true,
  } as const;
  const { all } = await execa(process.execPath, args, options);
  return all;
}
