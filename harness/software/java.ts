import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { findInCache } from "./cache.ts";
import { condaPackageNamed } from "./conda.ts";
import { outputOf, rememberedOutputOf } from "./programs.ts";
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
    find: () => candidates(condaPackage).find(fits) ?? null,
  };
}

/** A JDK with its compiler and its C headers. `find` returns the real `bin` folder, also for the one in PATH. */
export function javaKit(from: number): Runtime {
  const condaPackage = { name: "openjdk", version: String(from) };
  const realFolderOf = (bin: string): string | null => {
    const printed = outputOf([join(bin, "java"), "-XshowSettings:properties", "-version"]) ?? "";
    const home = /java\.home = (.+)/.exec(printed)?.[1] ?? "";
    const isRecent = Number(/java\.specification\.version = (.+)/.exec(printed)?.[1]) >= from;
    const isKit = ["bin/javac", "include/jvmti.h"].every((it) => existsSync(join(home, it)));
    return isRecent && isKit ? join(home, "bin") : null;
  };
  return {
    program: "javac",
    condaPackage,
    debianPackages: ["default-jdk-headless", `openjdk-${from}-jdk-headless`],
    find: () =>
      candidates(condaPackage).reduce<string | null>(
        (found, it) => found ?? realFolderOf(it),
        null,
      ),
  };
}

/** The folders that may have a `java`. The first is empty, and stands for PATH. */
function candidates({ name, version }: Runtime["condaPackage"]): readonly string[] {
  const cached = findInCache(condaPackageNamed(name), version);
  const names = existsSync(SYSTEM_FOLDER) ? readdirSync(SYSTEM_FOLDER) : [];
  const homes = [...(cached ? [cached.folder] : []), ...names.map((it) => join(SYSTEM_FOLDER, it))];
  return ["", ...homes.map((it) => join(it, "bin"))];
}
