import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import type { Engine, Installation } from "../server.ts";

const PGLITE_PACKAGE = "@electric-sql/pglite";

const PGLITE: Engine = {
  name: "pglite",
  limits: [
    {
      kind: "simulator-limit",
      message: "Concurrent transactions: PGlite runs one transaction at a time.",
      hint: "Install PostgreSQL with `faultline doctor --fix`, and the simulator runs the real server.",
    },
  ],
  installHint: `Install it in the same project as Faultline: npm install -D ${PGLITE_PACKAGE}@0.6`,
  installations: pgliteInstallations,
  load: async () => (await import("./pglite/runner.ts")).PGLITE_RUNNER,
};

export const POSTGRES_ENGINES: readonly Engine[] = [PGLITE];

function pgliteInstallations(): readonly Installation[] {
  try {
    const path = createRequire(import.meta.url).resolve(PGLITE_PACKAGE);
    const { version } = JSON.parse(readFileSync(join(dirname(path), "../package.json"), "utf8"));
    return [{ version, path }];
  } catch {
    return [];
  }
}
