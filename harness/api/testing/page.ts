import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { execa } from "execa";
import { packageRoot } from "../../node/compiled-entry.ts";

const PAGE = readFileSync(join(packageRoot(), "docs/in-your-tests.md"), "utf8");
const VITEST = dirname(createRequire(import.meta.url).resolve("vitest/package.json"));

/** The files of docs/in-your-tests.md: a name alone on a line, and the block below it. */
export const files = new Map(
  [...PAGE.matchAll(/^`([\w.]+)`\n\n```\w+\n([\s\S]*?)^```$/gm)].map(([, name = "", text = ""]) => [
    name,
    text,
  ]),
);

/** Puts packages into a project, as npm would. */
export function install(project: string, packages: Readonly<Record<string, string>>): void {
  mkdirSync(join(project, "node_modules"), { recursive: true });
  for (const [name, folder] of Object.entries({ vitest: VITEST, ...packages }))
    symlinkSync(folder, join(project, "node_modules", name));
}

/** Runs one of its tests, as people do. */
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
