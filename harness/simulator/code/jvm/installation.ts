// The agent ships as source. Its Java is compiled into ASM's folder of the cache, so that a container needs no JDK.

import { execFileSync } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import { copyFileSync, existsSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { delimiter, join } from "node:path";
import { HarnessError, messageOf, UsageError } from "../../../core/errors.ts";
import { packageRoot } from "../../../node/compiled-entry.ts";
import {
  findInstallation,
  installVersion,
  jdkHomeOf,
  type Progress,
} from "../../../software/software.ts";
import { compiled, LIBRARY_FLAGS } from "../../native/compile.ts";

export const OLDEST_JAVA = 17;
export const INSTALL_HINT =
  "Run `npx faultline doctor SYSTEM --fix`, with the name of your system.";
/** Where a node sees the library, as in agent/ld.so.preload. */
const AGENT_PATH = "/faultline/jvm-agent.so";

const ASM_VERSION = "9.10.1";
const SHA256_OF_JARS = {
  [`asm-${ASM_VERSION}.jar`]: "ed825d10ab1399c8c0cb669e688cf0c8c82629b4c8399b58352b68e92ca10fcb",
  [`asm-tree-${ASM_VERSION}.jar`]:
    "3dfb0d5b6a106cd40b5b250e39935fbf2f927f4477546a5369a3ac609cf0506b",
};
export const ASM = {
  mavenArtifacts: [`org.ow2.asm:asm-tree:${ASM_VERSION}`],
  javaVersions: { from: OLDEST_JAVA },
};

interface AgentFiles {
  readonly version: string;
  readonly library: string;
  /** The class that the rewritten classes call. */
  readonly sitesClass: Buffer;
  /** The class path of the rewriter. */
  readonly rewriter: string;
}

let version: string | undefined;
let files: AgentFiles | undefined;

/** A digest of the agent's source, for plans. Undefined unless the agent is installed. */
export function installedAgent(): string | undefined {
  return builtFolder() === null ? undefined : agentVersion();
}

/** Installs ASM, and a JDK if there is none, and compiles the agent's Java. @throws HarnessError */
export async function installAgent(progress: Progress): Promise<void> {
  if (builtFolder() !== null) return;
  await installVersion("ASM", ASM, ASM_VERSION, progress);
  const jdk = await jdkHomeOf(OLDEST_JAVA, progress);
  const asm = findInstallation(ASM)?.folder as string;
  progress.onProgress("Compiling the JVM agent.");
  const jars = checkedJars(asm);
  const partial = join(asm, randomUUID());
  try {
    compileJava(jdk, jars, partial);
    for (const name of ["jni.h", "jvmti.h"])
      copyFileSync(join(jdk, "include", name), join(partial, name));
    copyFileSync(join(jdk, "include", process.platform, "jni_md.h"), join(partial, "jni_md.h"));
    renameSync(partial, join(asm, agentVersion()));
  } catch (thrown) {
    rmSync(partial, { recursive: true, force: true });
    if (builtFolder() !== null) return;
    throw new HarnessError(`Cannot compile the JVM agent with ${jdk}: ${messageOf(thrown)}`, {
      hint: `Put a complete JDK ${OLDEST_JAVA} or later first in your PATH.`,
    });
  }
}

/** The files that give each JVM of a node the agent, by their paths there. */
export function agentBinds(): readonly (readonly [string, string])[] {
  return [
    [AGENT_PATH, agentFiles().library],
    ["/etc/ld.so.preload", join(sourceFolder("agent"), "ld.so.preload")],
  ];
}

/** Compiles the library on first use. @throws UsageError if the agent is not installed. */
export function agentFiles(): AgentFiles {
  if (files) return files;
  const folder = builtFolder();
  if (folder === null)
    throw new UsageError("This plan runs with the JVM agent, which is not installed", {
      hint: INSTALL_HINT,
    });
  files = {
    version: agentVersion(),
    library: compiled({
      name: "jvm-agent.so",
      purpose: "the JVM agent",
      sources: sourcesIn("agent", ".c"),
      flags: ["-D_GNU_SOURCE", `-DAGENT_PATH="${AGENT_PATH}"`, `-I${folder}`, ...LIBRARY_FLAGS],
    }),
    sitesClass: readFileSync(join(folder, "java/lang/FaultlineSites.class")),
    rewriter: [folder, ...checkedJars(join(folder, ".."))].join(delimiter),
  };
  return files;
}

/** @throws HarnessError unless the jars of ASM's installation have their pinned checksums. */
export function checkedJars(asm: string): readonly string[] {
  return Object.entries(SHA256_OF_JARS).map(([name, expected]) => {
    const jar = join(asm, "lib", name);
    if (
      existsSync(jar) &&
      createHash("sha256").update(readFileSync(jar)).digest("hex") === expected
    )
      return jar;
    throw new HarnessError(`${jar} does not have the SHA-256 checksum ${expected}`, {
      hint: `Check your Maven mirror. Delete ${asm} and ~/.m2/repository/org/ow2/asm. ${INSTALL_HINT}`,
    });
  });
}

function builtFolder(): string | null {
  const asm = findInstallation(ASM)?.folder;
  return asm && existsSync(join(asm, agentVersion())) ? join(asm, agentVersion()) : null;
}

function agentVersion(): string {
  version ??= [
    ...sourcesIn("agent", ".c"),
    ...sourcesIn("agent", ".java"),
    ...sourcesIn("rewriter", ".java"),
  ]
    .reduce((hash, it) => hash.update(readFileSync(it)), createHash("sha256").update(ASM_VERSION))
    .digest("hex")
    .slice(0, 12);
  return version;
}

function compileJava(jdk: string, jars: readonly string[], output: string): void {
  const release = String(OLDEST_JAVA);
  const common = ["-J-XX:TieredStopAtLevel=1", "-XDstringConcat=inline", "-d", output];
  for (const words of [
    ["--release", release, "-cp", jars.join(delimiter), ...sourcesIn("rewriter", ".java")],
    // --release would hide the internal classes.
    [
      "-source",
      release,
      "-target",
      release,
      `--patch-module=java.base=${sourceFolder("agent")}`,
      ...sourcesIn("agent", ".java"),
    ],
  ])
    execFileSync(join(jdk, "bin", "javac"), [...common, ...words], { stdio: "pipe" });
}

function sourcesIn(part: string, extension: string): readonly string[] {
  return readdirSync(sourceFolder(part), { encoding: "utf8", recursive: true })
    .filter((it) => it.endsWith(extension))
    .sort()
    .map((it) => join(sourceFolder(part), it));
}

function sourceFolder(part: string): string {
  return join(packageRoot(), "harness/simulator/code/jvm", part);
}
