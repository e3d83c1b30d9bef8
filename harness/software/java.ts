import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { findInCache } from "./cache.ts";
import { condaPackageNamed } from "./conda.ts";
import { rememberedOutputOf } from "./programs.ts";
import type { Runtime, Software } from "./source.ts";

/** The default of Debian 12, and so of the base image. */
const USUAL = 17;
const SYSTEM_FOLDER = "/usr/lib/jvm";

/** A Java in the range. Each candidate is started, because macOS has a `java` that only offers to install one. */
export function javaRuntime({
  from = 0,
  before = Infinity,
}: Software["javaVersions"] = {}): Runtime {
  const version = Math.min(Math.max(from, USUAL), before - 1);
  const condaPackage = { name: "openjdk", version: String(version) };
  const debianPackage = `openjdk-${version}-jre-headless`;
  const isAny = from === 0 && before === Infinity;
  const fits = (bin: string): boolean => {
    const printed = rememberedOutputOf([join(bin, "java"), "-version"]);
    const major = Number(/version "(?:1\.)?(\d+)/.exec(printed ?? "")?.[1]);
    return printed !== null && (isAny || (major >= from && major < before));
  };
  return {
    program: isAny ? "java" : `java ${version}`,
    condaPackage,
    debianPackages:
      before === Infinity && from <= USUAL
        ? ["default-jre-headless", debianPackage]
        : [debianPackage],
    find() {
      const cached = findInCache(condaPackageNamed(condaPackage.name), condaPackage.version);
      const names = existsSync(SYSTEM_FOLDER) ? readdirSync(SYSTEM_FOLDER) : [];
      const homes = [
        ...(cached ? [cached.folder] : []),
        ...names.map((it) => join(SYSTEM_FOLDER, it)),
      ];
      return ["", ...homes.map((it) => join(it, "bin"))].find(fits) ?? null;
    },
  };
}
