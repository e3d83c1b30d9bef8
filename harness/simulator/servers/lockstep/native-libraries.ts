import { spawnSync } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import { accessSync, constants, existsSync, mkdirSync, readFileSync, renameSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { HarnessError, messageOf } from "../../../core/errors.ts";
import { packageRoot } from "../../../node/compiled-entry.ts";
import { scratchFolder } from "./scratch-folder.ts";

const SOURCES = "harness/simulator/servers/lockstep";
const LIBRARIES = ["virtual-clock", "sync-io", "postgres-turns", "event-loop-steps"] as const;
export type LibraryName = (typeof LIBRARIES)[number] | "addon-hooks";

const built = new Map<LibraryName, string>();

/** Why this machine cannot run real servers in the simulator, or null if it can. Builds the libraries if necessary. */
export function whyNoLockstep(): string | null {
  try {
    for (const name of LIBRARIES) nativeLibrary(name);
    return null;
  } catch (thrown) {
    return messageOf(thrown);
  }
}

/**
 * The path of a shared library. It is compiled on first use, and cached by the hash of its source.
 * @throws HarnessError if it cannot be built.
 */
export function nativeLibrary(name: LibraryName): string {
  const file = built.get(name) ?? build(name);
  built.set(name, file);
  return file;
}

function build(name: LibraryName): string {
  if (process.platform !== "linux")
    throw new HarnessError("real servers run in the simulator only on Linux", {
      hint: "Run Faultline in a Linux container, or run this system with --on local.",
    });
  const source = join(packageRoot(), SOURCES, `${name}.c`);
  const hash = createHash("sha256").update(readFileSync(source)).digest("hex").slice(0, 12);
  const cached = join(homedir(), ".cache", "faultline", `${name}-${process.arch}-${hash}.so`);
  if (existsSync(cached)) return cached;
  const file = canCreate(cached) ? cached : join(scratchFolder("library"), `${name}.so`);
  // Several workers may build at once, and none may load half a file.
  const partial = `${file}.${randomUUID()}`;
  const compiler = process.env.CC ?? "cc";
  const flags = ["-O2", "-shared", "-fPIC", "-pthread", "-o", partial, source, "-ldl"];
  const { error, status, stderr } = spawnSync(compiler, flags, { encoding: "utf8" });
  if (status !== 0)
    throw new HarnessError(
      error
        ? `the clock library needs a C compiler, and '${compiler}' is not installed`
        : `'${compiler}' could not compile ${source}: ${stderr.trim()}`,
      { hint: "Run `npx faultline doctor --fix`, or install gcc and libc6-dev." },
    );
  renameSync(partial, file);
  return file;
}

/** A user in a container often has no home folder. */
function canCreate(file: string): boolean {
  try {
    mkdirSync(dirname(file), { recursive: true });
    accessSync(dirname(file), constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
