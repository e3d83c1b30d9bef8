import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseDocument } from "yaml";
import { z } from "zod";
import { messageOf, UsageError } from "../../core/errors.ts";

const table = z.record(z.string(), z.unknown()).catch({});
const patterns = z
  .union([
    z.array(z.string()),
    z.object({ packages: z.array(z.string()) }).transform((it) => it.packages),
  ])
  .catch([]);
const packageSchema = z.object({
  scripts: z.record(z.string(), z.string()).catch({}),
  main: z.string().catch(""),
  bin: z.union([z.string(), table]),
  dependencies: table,
  optionalDependencies: table,
  workspaces: patterns,
});

/** The folder's package.json. A missing file counts as empty. */
export function packageIn(folder: string): z.infer<typeof packageSchema> {
  const file = join(folder, "package.json");
  try {
    return packageSchema.parse({ bin: {}, ...JSON.parse(textOf(file) || "{}") });
  } catch (cause) {
    throw new UsageError(`${file} cannot be read: ${messageOf(cause)}`, { cause });
  }
}

/** The project's dependencies, and those of its workspace packages and of the packages whose programs its scripts start. */
export function dependenciesIn(folder: string, startLine: string): readonly string[] {
  const words = startLine.split(/[\s/]+/);
  return Object.entries(packageIn(folder).dependencies).flatMap(([name, version]) => {
    const { bin, dependencies, optionalDependencies } = packageIn(
      join(folder, "node_modules", name),
    );
    const programs = [
      name,
      ...(typeof bin === "string" ? [name.replace(/.*\//, "")] : Object.keys(bin)),
    ];
    const isApplication =
      programs.some((it) => words.includes(it)) || /^workspace:/.test(`${version}`);
    return [
      name,
      ...(isApplication ? Object.keys({ ...dependencies, ...optionalDependencies }) : []),
    ];
  });
}

/** The folders of a monorepo's packages, relative to its root. */
export function workspacesIn(root: string): readonly string[] {
  const ofPnpm = patterns.parse(parseDocument(textOf(join(root, "pnpm-workspace.yaml"))).toJS());
  return [...packageIn(root).workspaces, ...ofPnpm].flatMap((pattern) => {
    const parent = pattern.replace(/[^/]*\*.*/, "");
    if (!existsSync(join(root, parent))) return [];
    return parent === pattern
      ? [pattern]
      : readdirSync(join(root, parent))
          .sort()
          .map((it) => join(parent, it));
  });
}

export function textOf(file: string): string {
  return existsSync(file) ? readFileSync(file, "utf8").replace(/^\uFEFF/, "") : "";
}
