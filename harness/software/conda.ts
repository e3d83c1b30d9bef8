import { readdirSync } from "node:fs";
import { join } from "node:path";
import { isProgramHere } from "./programs.ts";
import type { CachedPackage, Source } from "./source.ts";

const INSTALLERS = ["micromamba", "mamba", "conda"] as const;

/** `valkey-server=9.1.0`: an environment with that package of conda-forge. */
export const conda: Source = ({ condaPackage }) => {
  if (condaPackage === undefined) return null;
  const [name = "", defaultVersion] = condaPackage.split("=");
  return condaPackageNamed(name, defaultVersion);
};

export function condaPackageNamed(name: string, defaultVersion?: string): CachedPackage {
  return {
    kind: "cached",
    source: "conda-forge",
    name,
    defaultVersion,
    // Only an install searches PATH. A hunt looks its packages up for each seed.
    get tool() {
      return { program: INSTALLERS.find(isProgramHere) ?? INSTALLERS[0] };
    },
    async install(version, folder, run) {
      const channel = ["--override-channels", "-c", "conda-forge"];
      await run(["create", "-y", "-p", folder, ...channel, `${name}=${version}`]);
      const records = readdirSync(join(folder, "conda-meta")).map(
        (file) => /^(?<name>.+)-(?<version>[^-]+)-[^-]+\.json$/.exec(file)?.groups,
      );
      return records.find((it) => it?.name === name)?.version ?? version;
    },
  };
}
