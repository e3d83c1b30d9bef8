import { delimiter, join } from "node:path";
import { UsageError } from "../core/errors.ts";
import { findInCache } from "./cache.ts";
import { conda } from "./conda.ts";
import { debian } from "./debian.ts";
import { go } from "./go.ts";
import { image } from "./image.ts";
import { maven } from "./maven.ts";
import { hostPlatform } from "./platform.ts";
import type { CachedPackage, Installation, Software, Source, SystemPackage } from "./source.ts";

/** The sources by their option, in the order in which they are tried. */
const SOURCES = {
  mavenArtifacts: maven,
  goModule: go,
  condaPackage: conda,
  packages: debian,
  image,
} satisfies Partial<Record<keyof Software, Source>>;

export function packagesOf(
  software: Software,
  platform = hostPlatform(),
): readonly (CachedPackage | SystemPackage)[] {
  return Object.values(SOURCES).flatMap((source) => source(software, platform) ?? []);
}

/** Whether Faultline can install the programs, and build an image from them. */
export function isPackaged(software: Software): boolean {
  return software.packages !== undefined || hasAnyVersion(software);
}

/** Whether a source offers more than the one version that Debian has. */
export function hasAnyVersion(software: Software): boolean {
  return cachedPackagesOf(software).length > 0;
}

/** The version that runs unless a setting selects another. Undefined for the machine's own program. */
export function defaultVersionOf(software: Software): string | undefined {
  return cachedPackagesOf(software).find((it) => it.defaultVersion)?.defaultVersion;
}

/**
 * A version becomes part of a Dockerfile, a POM and a path. The rarer characters are for epochs (`5:7.0`, `1!2.0`),
 * apt's wildcard and the digest of an image.
 * @param source where the version comes from, for the message.
 * @throws UsageError if the text is not a version.
 */
export function assertVersion(source: string, version: string): void {
  if (/^[\w*][\w.+~:!*@-]*$/.test(version)) return;
  throw new UsageError(
    `${source} is ${JSON.stringify(version)}: expected a version number or tag`,
    {
      hint: "Write it as in 3.5.0, 7.0-alpine or 5:7.0.15-1~deb12u1, without spaces, quotes or slashes.",
    },
  );
}

/** Whether any source has installed the version. */
export function hasVersion(software: Software, version: string): boolean {
  return packagesOf(software).some((it) =>
    it.kind === "cached" ? findInCache(it, version) !== null : it.has(version),
  );
}

/** The newest match in the cache. Null if there is none, or if no version is selected. */
export function findInstallation(
  software: Software,
  version = defaultVersionOf(software),
  platform = hostPlatform(),
): Installation | null {
  if (version === undefined) return null;
  return (
    cachedPackagesOf(software, platform).flatMap((it) => findInCache(it, version) ?? [])[0] ?? null
  );
}

/** The variables with which a command finds the installation's programs before those in `path`. */
export function environmentOf(
  installation: Installation | null,
  path = process.env.PATH,
): Readonly<Record<string, string>> {
  if (installation === null) return {};
  const folders = [join(installation.folder, "bin"), installation.runtime?.find(), path];
  return { PATH: folders.filter(Boolean).join(delimiter), ...installation.env };
}

function cachedPackagesOf(software: Software, platform = hostPlatform()): readonly CachedPackage[] {
  return packagesOf(software, platform).filter((it) => it.kind === "cached");
}
