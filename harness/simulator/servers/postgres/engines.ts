import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { delimiter, dirname, join } from "node:path";
import { assertPackages } from "../../../core/optional-packages.ts";
import { whyNoLockstep } from "../lockstep/native-libraries.ts";
import type { Engine, Installation } from "../server.ts";
import { PGLITE_LIMIT } from "./pglite/limits.ts";

const PGLITE_PACKAGE = "@electric-sql/pglite";
/** Debian keeps the programs of each major version in a folder outside PATH. */
const DEBIAN_FOLDER = "/usr/lib/postgresql";
const OLDEST_MAJOR = 14;

/** A hunt asks once for each seed. */
const found = new Map<string | null, readonly Installation[]>();

const POSTGRES: Engine = {
  name: "postgres",
  limits: [],
  installHint: `Install PostgreSQL ${OLDEST_MAJOR} or later and a C compiler, on Linux: npx faultline doctor --fix postgresql`,
  installations(folder) {
    if (!found.has(folder)) found.set(folder, postgresInstallations(folder));
    return found.get(folder) ?? [];
  },
  load: async () => (await import("./real/runner.ts")).POSTGRES_RUNNER,
};

const PGLITE: Engine = {
  name: "pglite",
  limits: [PGLITE_LIMIT],
  installHint: `Install it in the same project as Faultline: npm install -D ${PGLITE_PACKAGE}@0.6`,
  installations: pgliteInstallations,
  async load() {
    await assertPackages("PostgreSQL in the simulator", [PGLITE_PACKAGE]);
    return (await import("./pglite/runner.ts")).PGLITE_RUNNER;
  },
};

export const POSTGRES_ENGINES: readonly Engine[] = [POSTGRES, PGLITE];

function postgresInstallations(folder: string | null): readonly Installation[] {
  const programs = (folder === null ? usualFolders() : [join(folder, "bin")])
    .filter((bin) => existsSync(join(bin, "postgres")))
    .map((bin) => realpathSync(join(bin, "postgres")));
  if (programs.length === 0 || whyNoLockstep() !== null) return [];
  return [...new Set(programs)].flatMap((path) => {
    const { stdout } = spawnSync(path, ["--version"], { encoding: "utf8" });
    const version = /\(PostgreSQL\) (\d\S*)/.exec(stdout ?? "")?.[1] ?? "";
    return Number.parseInt(version, 10) >= OLDEST_MAJOR ? [{ version, path }] : [];
  });
}

/** In the order in which `--on local` looks for the server. */
function usualFolders(): readonly string[] {
  const majors = existsSync(DEBIAN_FOLDER) ? readdirSync(DEBIAN_FOLDER) : [];
  return [
    ...(process.env.PATH ?? "").split(delimiter),
    ...majors.sort((a, b) => Number(b) - Number(a)).map((it) => join(DEBIAN_FOLDER, it, "bin")),
  ];
}

function pgliteInstallations(): readonly Installation[] {
  try {
    const path = createRequire(import.meta.url).resolve(PGLITE_PACKAGE);
    const { version } = JSON.parse(readFileSync(join(dirname(path), "../package.json"), "utf8"));
    return [{ version, path }];
  } catch {
    return [];
  }
}
