import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { z } from "zod";
import { cacheNameOn } from "./cache.ts";
import { hostPlatform, type Platform } from "./platform.ts";
import { isProgramHere, runWithProgress } from "./programs.ts";
import type { CachedPackage, Source } from "./source.ts";

const INSTALLERS = ["micromamba", "mamba", "conda"] as const;
const CREATE = ["create", "-y", "-p"];
const CHANNEL = ["--override-channels", "-c", "conda-forge"];
/** The solver cannot detect these for another machine. They describe the base image. */
const LINUX = {
  CONDA_OVERRIDE_GLIBC: "2.36",
  CONDA_OVERRIDE_LINUX: "5.10",
  CONDA_OVERRIDE_CUDA: "",
};

const solutionSchema = z.object({
  actions: z.object({
    FETCH: z.array(z.object({ name: z.string(), version: z.string(), url: z.string() })),
  }),
});

/** `valkey-server=9.1.0`: an environment with that package of conda-forge. */
export const conda: Source = ({ condaPackage }, platform) => {
  if (condaPackage === undefined) return null;
  const [name = "", defaultVersion] = condaPackage.split("=");
  const native = condaPackageNamed(name, defaultVersion);
  return platform === hostPlatform() ? native : forImage(native, platform);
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
      await run([...CREATE, folder, ...CHANNEL, `${name}=${version}`]);
      const records = readdirSync(join(folder, "conda-meta")).map(
        (file) => /^(?<name>.+)-(?<version>[^-]+)-[^-]+\.json$/.exec(file)?.groups,
      );
      return records.find((it) => it?.name === name)?.version ?? version;
    },
  };
}

/**
 * Downloads the archives and a micromamba for the platform, which unpacks them in the image. This machine could not
 * run their scripts, and macOS cannot store files whose names differ only in case, as those of ncurses do.
 */
function forImage(native: CachedPackage, platform: Platform): CachedPackage {
  const subdir = platform.replace("/", "-").replace("amd64", "64").replace("arm64", "aarch64");
  const listIn = (folder: string) => join(folder, "archives", "list.txt");
  return {
    ...native,
    name: cacheNameOn(platform, native.name),
    setup: (folder) => [
      `${folder}/bin/micromamba`,
      "install",
      "-y",
      "--offline",
      "-p",
      folder,
      "-f",
      listIn(folder),
    ],
    async install(version, folder, run, progress) {
      // A solution lists only the archives that are not in the package cache, so that starts empty.
      const env = {
        ...LINUX,
        CONDA_SUBDIR: subdir,
        CONDA_PKGS_DIRS: join(dirname(folder), "pkgs"),
      };
      const solve = [...CREATE, folder, ...CHANNEL, `${native.name}=${version}`, "--dry-run"];
      const solution = await run([...solve, "--json"], env).catch(async (thrown) => {
        // Without --json, the same failure has a readable message.
        await run(solve, env);
        throw thrown;
      });
      const archives = solutionSchema.parse(JSON.parse(solution)).actions.FETCH;
      await run([...CREATE, folder, ...CHANNEL, "micromamba", "--no-deps"], env);
      rmSync(env.CONDA_PKGS_DIRS, { recursive: true, force: true });
      const fileOf = ({ url }: { url: string }) => join(folder, "archives", basename(url));
      const downloads = archives.flatMap((it) => ["-o", fileOf(it), it.url]);
      await runWithProgress(
        "curl",
        [
          "-fsSL",
          "--fail-early",
          "--retry",
          "3",
          "--speed-time",
          "60",
          "--create-dirs",
          ...downloads,
        ],
        {},
        progress,
      );
      writeFileSync(
        listIn(folder),
        ["@EXPLICIT", ...archives.map((it) => pathToFileURL(fileOf(it)))].join("\n"),
      );
      return archives.find((it) => it.name === native.name)?.version ?? version;
    },
  };
}
