import { spawnSync } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import { accessSync, constants, existsSync, mkdirSync, readFileSync, renameSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, parse } from "node:path";
import { HarnessError } from "../../core/errors.ts";
import { packageRoot } from "../../node/compiled-entry.ts";
import { scratchFolder } from "./scratch-folder.ts";

export interface Compilation {
  /** The name of the file, such as `sync-io.so`. */
  readonly name: string;
  /** The subject of "... needs a C compiler". */
  readonly purpose: string;
  readonly sources: readonly string[];
  /** Other files on which the result depends. */
  readonly includes?: readonly string[];
  readonly flags: readonly string[];
}

export const LIBRARY_FLAGS = ["-O2", "-shared", "-fPIC", "-pthread", "-ldl"] as const;

/**
 * The path of a program or a library. It is compiled on first use, so that installing Faultline needs no compiler, and
 * cached by the hash of its source.
 * @throws HarnessError if it cannot be built.
 */
export function compiled({ flags, includes = [], name, purpose, sources }: Compilation): string {
  const hash = createHash("sha256").update(flags.join(" ").replaceAll(packageRoot(), ""));
  for (const file of [...sources, ...includes]) hash.update(readFileSync(file));
  const { ext, name: stem } = parse(name);
  const unique = `${stem}-${process.arch}-${hash.digest("hex").slice(0, 12)}${ext}`;
  const cached = join(homedir(), ".cache", "faultline", unique);
  if (existsSync(cached)) return cached;
  const file = canCreate(cached) ? cached : join(scratchFolder("compiled"), name);
  // Several workers may build at once, and none may load half a file.
  const partial = `${file}.${randomUUID()}`;
  const compiler = process.env.CC ?? "cc";
  const words = ["-o", partial, ...sources, ...flags];
  const { error, status, stderr } = spawnSync(compiler, words, { encoding: "utf8" });
  if (status !== 0)
    throw new HarnessError(
      error
        ? `${purpose} needs a C compiler, and '${compiler}' is not installed`
        : `'${compiler}' could not compile ${name}: ${stderr.trim()}`,
      { hint: "Run `npx faultline doctor --fix`, or install gcc and libc6-dev." },
    );
  renameSync(partial, file);
  return file;
}

/** A user in a container often has no home folder. */
export function canCreate(file: string): boolean {
  try {
    mkdirSync(dirname(file), { recursive: true });
    accessSync(dirname(file), constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
