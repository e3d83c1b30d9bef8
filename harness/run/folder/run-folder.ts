import {
  closeSync,
  existsSync,
  fstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { HarnessError, messageOf } from "../../core/errors.ts";
import type { Plan } from "../../core/plan.ts";
import { makeFolder, writeWhole } from "../../history/files.ts";
import { readPlanFile } from "./plan-file.ts";

export type RunFile =
  | "plan.json"
  | "history.jsonl"
  | "messages.json.gz"
  | "verdict.json"
  | "report.html"
  | "junit.xml";

/** One run on disk. Every file of it can be made again from those before it. */
export interface RunFolder {
  readonly path: string;
  file(name: RunFile): string;
  /** Where the nodes' own folders are. */
  readonly nodesPath: string;
}

export interface NewRunFolder extends RunFolder {
  /** Takes back that there was a run, unless something was recorded in it. */
  discard(): void;
}

/** Where the run of this plan is kept below `results`. */
export function runPath(results: string, { seed, startedAt, system, workload }: Plan): string {
  const time = startedAt.replace(/[-:]/g, "");
  return resolve(results, `${system}-${workload}`, `${time}-seed${seed}`);
}

/**
 * Makes the folder of a new run below `results` and points `results/latest` at it.
 *
 * @throws HarnessError when the file system refuses.
 */
export function createRunFolder(results: string, plan: Plan): NewRunFolder {
  const path = runPath(results, plan);
  const latest = latestIn(results);
  makeFolder(join(path, "nodes"));
  pointLatestAt(resolve(results), path);
  const folder = openRunFolder(path);
  writeWhole(folder.file("plan.json"), `${JSON.stringify(plan, null, 2)}\n`);
  const discard = (): void => {
    const history = folder.file("history.jsonl");
    if (existsSync(history) && statSync(history).size > 0) return;
    rmSync(path, { recursive: true, force: true });
    if (readdirSync(dirname(path)).length === 0) rmSync(dirname(path), { recursive: true });
    if (latest === null) rmSync(join(results, "latest"), { force: true });
    else pointLatestAt(resolve(results), latest);
  };
  return { ...folder, discard };
}

/** The folder of an earlier run; nothing is read yet. */
export function openRunFolder(path: string): RunFolder {
  return { path, file: (name) => join(path, name), nodesPath: join(path, "nodes") };
}

/** Whether `path` is the folder of a run. */
export function isRunFolder(path: string): boolean {
  return existsSync(join(path, "history.jsonl")) && statSync(path).isDirectory();
}

/** @throws UsageError as {@link readPlanFile}. */
export function readPlan(folder: RunFolder): Plan {
  return readPlanFile(folder.file("plan.json"));
}

export interface NodeLogTail {
  readonly node: string;
  readonly name: string;
  readonly tail: string;
  /** How much of the beginning is not shown. */
  readonly truncatedBytes: number;
}

/** The ends of the nodes' logs; a folder without any gives none. */
export function readNodeLogTails(folder: RunFolder, maxBytes: number): readonly NodeLogTail[] {
  if (!existsSync(folder.nodesPath)) return [];
  const tails: NodeLogTail[] = [];
  for (const node of readdirSync(folder.nodesPath).sort()) {
    const path = join(folder.nodesPath, node, "stderr.log");
    if (!existsSync(path)) continue;
    tails.push({ node, name: basename(path), ...tailOf(path, maxBytes) });
  }
  return tails;
}

function tailOf(path: string, maxBytes: number): Pick<NodeLogTail, "tail" | "truncatedBytes"> {
  const file = openSync(path, "r");
  try {
    const { size } = fstatSync(file);
    const truncatedBytes = Math.max(0, size - maxBytes);
    const bytes = Buffer.alloc(size - truncatedBytes);
    const count = readSync(file, bytes, 0, bytes.length, truncatedBytes);
    return { tail: bytes.toString("utf8", 0, count), truncatedBytes };
  } finally {
    closeSync(file);
  }
}

/** The run that `results/latest` points at; null: there is none. */
function latestIn(results: string): string | null {
  try {
    return resolve(results, readlinkSync(join(results, "latest")));
  } catch {
    return null;
  }
}

/** A new link renamed over the old one: readers never see `latest` missing. */
function pointLatestAt(results: string, runPath: string): void {
  const next = join(results, `.latest-${process.pid}`);
  try {
    rmSync(next, { force: true });
    symlinkSync(relative(dirname(next), runPath), next);
    renameSync(next, join(results, "latest"));
  } catch (cause) {
    throw new HarnessError(
      `Cannot point ${join(results, "latest")} at the run: ${messageOf(cause)}`,
      {
        cause,
        hint: "Choose another folder with --out.",
      },
    );
  }
}
