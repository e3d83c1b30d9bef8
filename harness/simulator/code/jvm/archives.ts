// An *archive* is a jar or a folder of classes. Each is rewritten once, outside the simulation, and cached by its digest.

import { spawnSync } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import {
  type Dirent,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { HarnessError } from "../../../core/errors.ts";
import { findInstallation } from "../../../software/software.ts";
import { canCreate } from "../../native/compile.ts";
import { scratchFolder } from "../../native/scratch-folder.ts";
import type { CodeTable } from "../table.ts";
import { evict } from "../table-cache.ts";
import { ASM, agentFiles, INSTALL_HINT } from "./installation.ts";

const MAX_CACHE_BYTES = 2 ** 30;
const QUICK_START = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"];
const PACKAGE_NAME = /^(?!node_modules$)[\p{L}_$][\p{L}\d_$]*$/u;

interface RewrittenClass {
  readonly code: Buffer;
  readonly firstSite: number;
  /** Where the code needs the slot of its first site. */
  readonly constantOffset: number;
}

export interface Archive {
  readonly digest: string;
  readonly isFolder: boolean;
  /** By the hash of the original, which distinguishes the versions in a multi-release jar. */
  readonly classes: ReadonlyMap<string, RewrittenClass>;
  readonly sites: Pick<CodeTable, "files" | "functions" | "kinds" | "lines" | "remarks" | "texts">;
  /** From the manifest, or empty. */
  readonly mainClass: string;
  /** Why some classes could not be read, or empty. */
  readonly problem: string;
}

const archives = new Map<string, Archive>();
/** By inode, size and time of change, because each node has its own path to a file. */
const fileDigests = new Map<string, string>();

/**
 * Null if the path cannot be read.
 * @param nested the name of a jar inside that jar.
 * @throws HarnessError if the rewriter cannot run. To go on without it would make the run depend on the cache.
 */
export function archiveAt(path: string, nested = ""): Archive | null {
  const content = contentAt(path);
  if (content === null) return null;
  const { digests, files, isFolder } = content;
  const digest = sha256([agentFiles().version, isFolder, nested, ...digests].join());
  const input = isFolder ? ["classes", ...files] : ["jar", path, nested];
  const archive = archives.get(digest) ?? { digest, isFolder, ...rewritten(digest, input) };
  archives.set(digest, archive);
  return archive;
}

/** The jar itself, or the class that was compiled last. */
export function newestFileAt(path: string): string | undefined {
  const timeOf = (file: string) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return contentAt(path)?.files.reduce((a, b) => (timeOf(a) > timeOf(b) ? a : b), "");
}

function contentAt(path: string) {
  try {
    const isFolder = statSync(path).isDirectory();
    const files = isFolder ? classFilesIn(path).sort() : [path];
    return { isFolder, files, digests: files.map(digestOfFile) };
  } catch {
    return null;
  }
}

function classFilesIn(folder: string): string[] {
  return entriesOf(folder).flatMap((it) => {
    const path = join(folder, it.name);
    if (it.isDirectory()) return PACKAGE_NAME.test(it.name) ? classFilesIn(path) : [];
    return /^.+\.class$/.test(it.name) && existsSync(path) ? [path] : [];
  });
}

function entriesOf(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    // The JVM could not read it either.
    return [];
  }
}

function digestOfFile(path: string): string {
  const { ctimeMs, dev, ino, size } = statSync(path);
  const key = [dev, ino, size, ctimeMs].join();
  const digest = fileDigests.get(key) ?? sha256(readFileSync(path));
  fileDigests.set(key, digest);
  return digest;
}

function sha256(content: Buffer | string): string {
  return createHash("sha256").update(content).digest("hex").slice(0, 32);
}

function rewritten(digest: string, input: readonly string[]): ReturnType<typeof parse> {
  const cached = join(homedir(), ".cache", "faultline", "rewritten-classes", digest);
  try {
    return parse(readFileSync(cached));
  } catch {
    // The file is missing or truncated.
    const file = canCreate(cached) ? cached : join(scratchFolder("classes"), digest);
    evict(dirname(file), MAX_CACHE_BYTES);
    runRewriter(input, file);
    return parse(readFileSync(file));
  }
}

function runRewriter(input: readonly string[], output: string): void {
  const java = join(findInstallation(ASM)?.runtime?.find() ?? "", "java");
  const partial = `${output}.${randomUUID()}`;
  const { error, status, stderr } = spawnSync(
    java,
    [...QUICK_START, "-cp", agentFiles().rewriter, "Rewriter", partial],
    {
      encoding: "utf8",
      input: input.join("\n"),
      env: {
        ...process.env,
        JAVA_TOOL_OPTIONS: undefined,
        JDK_JAVA_OPTIONS: undefined,
        _JAVA_OPTIONS: undefined,
        LC_ALL: "C.UTF-8",
      },
    },
  );
  if (status !== 0) {
    rmSync(partial, { force: true });
    throw new HarnessError(
      `'${java}' could not rewrite the classes of ${input[1]}: ${stderr?.trim() || error?.message || "it was killed"}`,
      { hint: INSTALL_HINT },
    );
  }
  renameSync(partial, output);
}

/** Reads what Rewriter.java wrote. @throws RangeError if the data ends early. */
function parse(data: Buffer): Omit<Archive, "digest" | "isFolder"> {
  let at = 0;
  const int = (): number => {
    at += 4;
    return data.readUInt32BE(at - 4);
  };
  const bytes = (): Buffer => {
    const size = int();
    at += size;
    if (at > data.length) throw new RangeError("The rewritten classes are truncated");
    return data.subarray(at - size, at);
  };
  const text = (): string => bytes().toString();
  const classes = new Map<string, RewrittenClass>();
  const columns: [number[], number[], number[], number[], number[]] = [[], [], [], [], []];
  const [kinds, lines, files, functions, remarks] = columns;
  for (let hash = text(); hash !== ""; hash = text()) {
    classes.set(hash, { code: bytes(), constantOffset: int(), firstSite: kinds.length });
    for (let left = int(); left > 0; left--) for (const column of columns) column.push(int());
  }
  const [mainClass, problem] = [text(), text()];
  const sites = {
    kinds: new Uint8Array(kinds),
    lines: new Uint32Array(lines),
    files: new Uint32Array(files),
    functions: new Uint32Array(functions),
    remarks: new Uint32Array(remarks),
    texts: Array.from({ length: int() }, text),
  };
  return { classes, sites, mainClass, problem };
}
