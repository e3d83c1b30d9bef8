import {
  closeSync,
  existsSync,
  fstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  renameSync,
  rmdir,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { COMMAND_FILE } from "../../cluster/server/command-file.ts";
import { HarnessError, messageOf } from "../../core/errors.ts";
import { makeFolder, writeWhole } from "../../core/files/files.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { readPlanFile } from "./plan-file.ts";

export type RunFile =
  | "plan.json"
  | "system.json"
  | "history.jsonl"
  | "log-lines.jsonl"
  | "secret-places.json"
  | "messages.json.gz"
  | "verdict.json"
  | "report.html"
  | "junit.xml";

/** One run on disk. Each `RunFile` can be regenerated from those listed before it. */
export interface RunFolder {
  readonly path: string;
  file(name: RunFile): string;
  /** The parent of the per-node folders. */
  readonly nodesPath: string;
}

export interface NewRunFolder extends RunFolder {
  /** Deletes the folder and restores `latest`, unless the history has operations. */
  discard(): void;
}

export function runPath(results: string, plan: Plan): string {
  const time = plan.startedAt.replace(/[-:]/g, "");
  const workload = plan.failedWorkload ?? plan.workload;
  return resolve(results, `${plan.system}-${workload}`, `${time}-seed${plan.seed}`);
}

/** The plan of a run whose folder is named after this one of its workloads. The same object if nothing changes. */
export function namedAfter(plan: Plan, failedWorkload = ""): Plan {
  const named = { ...plan, failedWorkload };
  const [from, to] = [relative("", runPath("", plan)), relative("", runPath("", named))];
  if (from === to || !plan.groups?.some((it) => it.workload === failedWorkload)) return plan;
  return { ...named, reproduce: plan.reproduce.replace(from, () => to) };
}

/** Moves a run within its results folder, to the place of its new plan. `latest` follows it. */
export function moveRun({ path: from }: RunFolder, plan: Plan): void {
  const results = resolve(from, "../..");
  const to = runPath(results, plan);
  makeFolder(dirname(to));
  renameSync(from, to);
  writePlan(openRunFolder(to), plan);
  if (latestIn(results) === from) pointLatestAt(results, to);
  // This fails if the folder has other runs.
  rmdir(dirname(from), () => {});
}

/**
 * Creates the folder of a new run in `results`, and points `results/latest` at it.
 * @throws HarnessError on a file system error.
 */
export function createRunFolder(results: string, plan: Plan): NewRunFolder {
  const path = runPath(results, plan);
  const latest = latestIn(results);
  makeFolder(join(path, "nodes"));
  pointLatestAt(resolve(results), path);
  const folder = openRunFolder(path);
  writePlan(folder, plan);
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

/** Does not read any file. */
export function openRunFolder(path: string): RunFolder {
  return { path, file: (name) => join(path, name), nodesPath: join(path, "nodes") };
}

export function isRunFolder(path: string): boolean {
  return existsSync(join(path, "history.jsonl")) && statSync(path).isDirectory();
}

export function writePlan(folder: RunFolder, plan: Plan): void {
  writeWhole(folder.file("plan.json"), `${JSON.stringify(plan, null, 2)}\n`);
}

/** @throws UsageError if the plan is missing or invalid. */
export function readPlan(folder: RunFolder): Plan {
  return readPlanFile(folder.file("plan.json"));
}

export interface NodeLogTail {
  readonly node: string;
  readonly name: string;
  readonly tail: string;
  /** The number of bytes omitted from the start. */
  readonly truncatedBytes: number;
}

/** The end of each node's stderr, and of the log files that were collected from it. */
export function readNodeLogTails(folder: RunFolder, maxBytes: number): readonly NodeLogTail[] {
  if (!existsSync(folder.nodesPath)) return [];
  const tails: NodeLogTail[] = [];
  for (const node of readdirSync(folder.nodesPath).sort()) {
    const own = join(folder.nodesPath, node);
    if (!statSync(own).isDirectory()) continue;
    const names = readdirSync(own, { withFileTypes: true })
      .filter((file) => file.isFile() && file.name !== COMMAND_FILE)
      .map(({ name }) => name)
      .sort((a, b) => Number(b === "stderr.log") - Number(a === "stderr.log"));
    for (const name of names) tails.push({ node, name, ...tailOf(join(own, name), maxBytes) });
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

/** The run that `results/latest` points at, or null. */
function latestIn(results: string): string | null {
  try {
    return resolve(results, readlinkSync(join(results, "latest")));
  } catch {
    return null;
  }
}

/** Renames a new link over the old one, so that readers never see `latest` missing. */
export function pointLatestAt(results: string, runPath: string): void {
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
