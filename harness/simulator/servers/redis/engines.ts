import { spawnSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import type { Engine, Installation } from "../server.ts";

export const REDIS_ENGINES: readonly Engine[] = [
  engine("redis", "Install Redis with `faultline doctor redis --fix`."),
  engine("valkey", "Install Valkey with `faultline doctor valkey-cluster --fix`."),
];

/** What `--version` printed, by program. A hunt asks once for each seed. */
const printed = new Map<string, string>();

function engine(name: "redis" | "valkey", installHint: string): Engine {
  const program = `${name}-server`;
  return {
    name,
    limits: [],
    installHint,
    installations: (folder) =>
      (folder === null ? searchPath(program) : [join(folder, "bin")]).flatMap((bin) =>
        installationAt(name, join(bin, program)),
      ),
    load: async () => (await import("./runner.ts")).REDIS_RUNNER,
  };
}

/** The folders of PATH, and then those that `doctor --fix` has installed from conda-forge. */
function searchPath(condaPackage: string): readonly string[] {
  const cache = join(homedir(), ".cache", "faultline");
  const names = existsSync(cache) ? readdirSync(cache).sort().reverse() : [];
  return [
    ...(process.env.PATH ?? "").split(delimiter),
    ...names.filter((it) => it.startsWith(`${condaPackage}-`)).map((it) => join(cache, it, "bin")),
  ];
}

/** Valkey also installs itself as `redis-server`, so the program must say which server it is. */
function installationAt(name: string, path: string): readonly Installation[] {
  if (!existsSync(path)) return [];
  const output = printed.get(path) ?? spawnSync(path, ["--version"], { encoding: "utf8" }).stdout;
  printed.set(path, output ?? "");
  const [, product = "", version] = /^(\w+).* v=([\d.]+)/.exec(output ?? "") ?? [];
  return version && /^redis$/i.test(product) === (name === "redis") ? [{ version, path }] : [];
}
