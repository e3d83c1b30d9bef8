import { delimiter, dirname, join } from "node:path";
import { HarnessError, messageOf, UsageError } from "../core/errors.ts";
import { shellWord } from "../core/text/shell-word.ts";
import { addToCache, findInCache } from "./cache.ts";
import { condaPackageNamed } from "./conda.ts";
import { installPackages } from "./debian.ts";
import { javaKit } from "./java.ts";
import { hostPlatform, type Platform } from "./platform.ts";
import { isProgramHere, outputOf, runWithProgress } from "./programs.ts";
import type { CachedPackage, Installation, Progress, Runtime, Software, Tool } from "./source.ts";
import {
  assertVersion,
  findInstallation,
  hasAnyVersion,
  isPackaged,
  packagesOf,
} from "./sources.ts";

/**
 * Installs a version from the first source that has it, and any tool that is missing.
 * @param name the server's name, for messages.
 * @throws HarnessError with each source's reason. The cache is then unchanged.
 */
export async function installVersion(
  name: string,
  software: Software,
  version: string,
  progress: Progress,
  platform = hostPlatform(),
): Promise<void> {
  assertVersion(`The version of ${name}`, version);
  // A package serves every driver, so an image is pulled only if it is the one source.
  const preferred = isPackaged(software) ? { ...software, image: undefined } : software;
  const isForHost = platform === hostPlatform();
  const title = `${name} ${version}${isForHost ? "" : ` for ${platform}`}`;
  const before = findInstallation(software, version, platform)?.version;
  // A prefix can have a newer match than the installed one, which is good enough if no source responds.
  if (before !== version)
    await installFromAnySource(title, preferred, version, progress, platform).catch((thrown) => {
      if (before === undefined || progress.signal.aborted) throw thrown;
      progress.onProgress(`Keeping ${name} ${before}.`);
    });
  const runtime = findInstallation(software, version)?.runtime;
  if (isForHost && runtime?.find() === null) await installRuntime(runtime, progress);
}

/** The folder of a JDK of this version or a later one, which is installed if necessary. @throws HarnessError */
export async function jdkHomeOf(version: number, progress: Progress): Promise<string> {
  const kit = javaKit(version);
  if (kit.find() === null) await installRuntime(kit, progress);
  const bin = kit.find();
  if (bin !== null) return dirname(bin);
  throw new HarnessError(`Cannot install JDK ${version}`, {
    hint: "Install a JDK, and add it to your PATH.",
  });
}

export function installCommand(name: string, version = "VERSION"): string {
  return `faultline doctor ${shellWord(name)} --fix --server-version ${shellWord(version)}`;
}

/**
 * The error for a run that cannot get its version.
 * @param found the version that would have run instead.
 */
export function versionNotInstalled(
  name: string,
  software: Software,
  version: string | undefined,
  found?: string,
): UsageError {
  const install = `Run \`${installCommand(name, version)}\``;
  if (version === undefined)
    return new UsageError(`No version of ${name} is selected, and it has no default`, {
      hint: `${install}, and pass --set version=VERSION.${software.image ? " Or run its image with --on docker." : ""}`,
    });
  const otherwise = software.image
    ? "Run that tag of its image with --on docker."
    : "It comes only from Debian. For other versions, give its definition a condaPackage, mavenArtifacts, a goModule or an image.";
  return new UsageError(
    `${name} ${version} is not installed${found ? `; found ${found} instead` : ""}`,
    {
      hint: hasAnyVersion(software) ? `${install}.` : otherwise,
    },
  );
}

/** Whether the software needs conda, which is the one tool that Faultline cannot install. */
export function lacksConda(software: Software): boolean {
  const [first] = packagesOf(software);
  return (
    first?.kind === "cached" && !first.tool.debianPackage && !isProgramHere(first.tool.program)
  );
}

async function installFromAnySource(
  title: string,
  software: Software,
  version: string,
  progress: Progress,
  platform: Platform,
): Promise<void> {
  const reasons: string[] = [];
  const packages = packagesOf(software, platform);
  for (const it of packages)
    try {
      if (it.kind === "system" && it.has(version)) return;
      progress.onProgress(`Installing ${title} from ${it.source}.`);
      if (it.kind === "cached") await installInCache(it, version.replace(/^v/, ""), progress);
      else await it.install(version, progress);
      return;
    } catch (thrown) {
      progress.signal.throwIfAborted();
      progress.onProgress(`  That failed: ${messageOf(thrown).split("\n")[0]}`);
      reasons.push(`\n  From ${it.source}: ${messageOf(thrown).replaceAll("\n", "\n    ")}`);
    }
  const advice = packages.flatMap((it) => (it.kind === "cached" && it.tool.advice) || []);
  throw new HarnessError(`Cannot install ${title}.${reasons.join("")}`, {
    hint: [
      "Check that this version exists, and that your tools are recent enough for it. A prefix, such as 3.5, selects the newest version that starts with it.",
      ...advice,
    ].join(" "),
  });
}

async function installInCache(
  cached: CachedPackage,
  version: string,
  progress: Progress,
): Promise<void> {
  const tool = await installTool(cached.tool, progress);
  const folders = [process.env.PATH, tool && join(tool.folder, "bin")].filter(Boolean);
  // Maven prefers the machine's Java, which trusts the machine's certificates, unless that is the stub of macOS.
  if (tool && cached.runtime && outputOf(["java", "-version"]) === null) folders.reverse();
  const toolEnv = { PATH: folders.join(delimiter) };
  await addToCache(cached, version, progress, (folder) =>
    cached.install(
      version,
      folder,
      (args, env) => {
        const options = { cwd: dirname(folder), env: { ...toolEnv, ...env } };
        return runWithProgress(cached.tool.program, args, options, progress);
      },
      progress,
    ),
  );
}

/** Prefers conda-forge, which needs no root and has a recent Go. @returns null if the tool is in PATH. */
async function installTool(
  { condaPackage, debianPackage, program }: Tool,
  progress: Progress,
): Promise<Installation | null> {
  if (isProgramHere(program)) return null;
  if (!condaPackage || !debianPackage)
    throw new Error(`${program} is not installed. Install it, and run this command again.`);
  const cached = condaPackageNamed(condaPackage.name);
  if (findInCache(cached, condaPackage.version) === null) {
    progress.onProgress(`Installing ${program} first.`);
    if (isProgramHere(cached.tool.program))
      await installInCache(cached, condaPackage.version, progress);
    else await installPackages([debianPackage]);
  }
  return findInCache(cached, condaPackage.version);
}

async function installRuntime(
  { condaPackage, debianPackages, find }: Runtime,
  progress: Progress,
): Promise<void> {
  const cached = condaPackageNamed(condaPackage.name);
  progress.onProgress(`Installing ${condaPackage.name} ${condaPackage.version}.`);
  if (isProgramHere(cached.tool.program))
    await installInCache(cached, condaPackage.version, progress);
  for (const name of debianPackages) if (find() === null) await installPackages([name]);
}
