import { createHash } from "node:crypto";
import { closeSync, openSync, readSync, statSync } from "node:fs";
import { basename } from "node:path";
import type { CodeTable, NoSites } from "../table.ts";
import { cachedDigest, cachedTable, cacheTable } from "../table-cache.ts";
import { addNativeSites } from "./dwarf/native-sites.ts";
import { Elf } from "./elf.ts";
import { isForeign, isSystemLibrary } from "./foreign.ts";
import { addGoSites } from "./go/go-sites.ts";
import { TableBuilder } from "./table-builder.ts";

/** Part of each digest. Increase it when a file gets another table, because plans name sites by digest and index. */
const READER_VERSION = 3;
const MAX_KNOWN_FILES = 1_000;
const BUILD_HINT =
  "Build C and C++ with -g, and Rust with debug = 1 in its Cargo profile. Do not strip the program.";

const known = new Map<string, CodeTable | NoSites>();

/** Returns the code sites of a program or a shared library, or the reason why it has none. Never throws. */
export function tableOfBinary(path: string): CodeTable | NoSites {
  try {
    const stats = statSync(path, { bigint: true });
    if (!stats.isFile()) throw new Error("it is not a regular file");
    // A reproducible build or `cp -p` can keep the inode, the size and the mtime.
    const identity = [
      READER_VERSION,
      stats.dev,
      stats.ino,
      stats.size,
      stats.mtimeNs,
      stats.ctimeNs,
    ].join("-");
    const key = `${identity}/${basename(path)}`;
    const result = known.get(key) ?? readFile(path, identity);
    if (known.size >= MAX_KNOWN_FILES) known.clear();
    known.set(key, result);
    return result;
  } catch (error) {
    return unreadable(path, error);
  }
}

function readFile(path: string, identity: string): CodeTable | NoSites {
  const descriptor = openSync(path, "r");
  try {
    return readTable(path, identity, descriptor);
  } catch (error) {
    return unreadable(path, error);
  } finally {
    closeSync(descriptor);
  }
}

function readTable(path: string, identity: string, descriptor: number): CodeTable | NoSites {
  const name = basename(path);
  const elf = new Elf(descriptor);
  const isGo = elf.has(".go.buildinfo");
  if (!isGo && isForeign(name, elf)) return foreign(name);
  if (!isGo && !(elf.has(".debug_line") && elf.has(".symtab"))) return withoutLines(path);
  const digest = cachedDigest(identity, () => digestOf(descriptor));
  let table = cachedTable(digest);
  if (table === null) {
    const builder = new TableBuilder(elf);
    const parking = isGo ? addGoSites(elf, builder) : null;
    if (!isGo) addNativeSites(elf, builder);
    table = { digest, name, runtime: isGo ? "go" : "native", parking, ...builder.finish() };
    cacheTable(table);
  }
  if (table.offsets.length === 0) return isGo ? foreign(name) : withoutLines(path);
  return table.name === name ? table : { ...table, name };
}

function digestOf(descriptor: number): string {
  const hash = createHash("sha256").update(`${READER_VERSION}\n`);
  const chunk = Buffer.allocUnsafe(2 ** 18);
  for (let size = readSync(descriptor, chunk); size > 0; size = readSync(descriptor, chunk))
    hash.update(chunk.subarray(0, size));
  return hash.digest("hex").slice(0, 32);
}

function foreign(name: string): NoSites {
  return {
    why: "foreign",
    message: `${name} is part of the operating system or of a language's runtime.`,
    hint: "Code sites need a program in Go, Rust, C, C++ or a JVM language.",
  };
}

function withoutLines(path: string): NoSites {
  if (isSystemLibrary(path)) return foreign(basename(path));
  return {
    why: "no lines",
    message: `${basename(path)} has no line tables for its own code.`,
    hint: BUILD_HINT,
  };
}

function unreadable(path: string, error: unknown): NoSites {
  // A system error's message has the path, which differs in each run.
  const { syscall, code, message } = error as NodeJS.ErrnoException;
  const reason = error instanceof RangeError ? "its tables are truncated or corrupt" : message;
  return {
    why: "unreadable",
    message: `Faultline cannot read the code sites of ${basename(path)}: ${syscall ? code : reason}.`,
    hint: "Rebuild it for x86-64 or arm64 with gcc, clang, rustc, or Go 1.18 or later. Do not pack or obfuscate it.",
  };
}
