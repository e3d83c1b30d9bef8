import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { z } from "zod";
import { messageOf, UsageError } from "../../core/errors.ts";
import { compareTexts } from "../../core/values/text-order.ts";
import type { RunEntry } from "../../core/verdicts/run-entry.ts";
import { otherSchema } from "./plan-file.ts";
import { openRunFolder, type RunFile, type RunFolder } from "./run-folder.ts";

/** A folder with any of these files is a run folder. */
const RUN_FILES = ["plan.json", "history.jsonl", "verdict.json"] as const;

/** A run with no writes for this long counts as stopped. */
const STALE_MS = 30_000;

/**
 * All runs in a results folder, newest first. An unreadable run is listed with the reason.
 * @throws UsageError if the folder does not exist.
 */
export function listRuns(results: string, nowMs: number): readonly RunEntry[] {
  return listRunsAt(results, runPaths(results), nowMs);
}

/** The existing runs among these paths, which are relative to `root`, newest first. */
export function listRunsAt(
  root: string,
  paths: readonly string[],
  nowMs: number,
): readonly RunEntry[] {
  return paths
    .filter((path) => RUN_FILES.some((name) => existsSync(join(root, path, name))))
    .map((path) => entryOf(root, path, nowMs))
    .sort((left, right) => compareTexts(right.startedAt, left.startedAt));
}

/** The newest runs with the same system and workload as this run. Empty if they cannot be listed. */
export function runsBeside({ path }: RunFolder, most: number, nowMs: number): readonly RunEntry[] {
  const group = dirname(path);
  try {
    return [...foldersIn(group)]
      .sort()
      .slice(-most)
      .map((run) => entryOf(dirname(group), join(basename(group), run), nowMs));
  } catch {
    return [];
  }
}

/** Folders two levels below `results`; links are not followed. */
export function runPaths(results: string): readonly string[] {
  try {
    return foldersIn(resolve(results)).flatMap((group) =>
      foldersIn(join(results, group)).map((run) => join(group, run)),
    );
  } catch (cause) {
    throw new UsageError(`Cannot list the runs in ${results}: ${messageOf(cause)}`, {
      cause,
      hint: "Give the folder that you passed to faultline run --out (default: results).",
    });
  }
}

function foldersIn(path: string): readonly string[] {
  return readdirSync(path, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? [entry.name] : [],
  );
}

const planPart = z.object({
  schema: z.literal(1).optional(),
  system: z.string(),
  workload: z.string(),
  failedWorkload: z.string().optional(),
  driver: z.string(),
  seed: z.number(),
  startedAt: z.string(),
  bugs: z.array(z.string()),
  faults: z.array(z.string()),
  settings: z.record(z.string(), z.string()),
  reproduce: z.string(),
});

const verdictPart = z.object({
  schema: z.literal(1).optional(),
  valid: z.union([z.boolean(), z.literal("unknown")]),
  reason: z.string(),
  durationMs: z.number(),
  ops: z.object({
    total: z.object({ invoked: z.number(), ok: z.number(), fail: z.number(), info: z.number() }),
  }),
  nemesis: z.record(z.string(), z.object({ planned: z.number(), verified: z.number() })),
  checkers: z.record(
    z.string(),
    z.object({
      valid: z.union([z.boolean(), z.literal("unknown")]),
      findings: z.array(z.object({ anomaly: z.string() })).optional(),
      details: z.record(z.string(), z.unknown()).optional(),
    }),
  ),
});

function entryOf(results: string, path: string, nowMs: number): RunEntry {
  const folder = openRunFolder(join(results, path));
  const hasReport = existsSync(folder.file("report.html"));
  try {
    const { schema: _, failedWorkload, ...plan } = partOf(folder, "plan.json", planPart);
    const workload = failedWorkload ?? plan.workload;
    return { path, hasReport, ...plan, workload, ...verdictSummary(folder, nowMs) };
  } catch (thrown) {
    return { ...UNREADABLE, path, hasReport, reason: messageOf(thrown) };
  }
}

/** @throws Error that describes the problem with the file. */
function partOf<T>(folder: RunFolder, name: RunFile, schema: z.ZodType<T>): T {
  const file = folder.file(name);
  if (!existsSync(file)) throw new Error(`${name} is missing`);
  const document = readJson(file, name);
  const other = otherSchema(document);
  if (other !== null) throw new Error(`${name} ${other}`);
  const parsed = schema.safeParse(document);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  throw new Error(`${name} is invalid: ${issue?.path.join(".")}: ${issue?.message}`);
}

function readJson(file: string, name: string): unknown {
  try {
    return JSON.parse(readFileSync(file, "utf8"));
  } catch (cause) {
    throw new Error(`${name} is not JSON: ${messageOf(cause)}`, { cause });
  }
}

const NO_VERDICT = {
  valid: null,
  durationMs: null,
  anomalies: [],
  ops: null,
  faultCounts: null,
  longestOutageMs: null,
} as const;

const UNREADABLE = {
  ...NO_VERDICT,
  state: "unreadable",
  system: "",
  workload: "",
  driver: "",
  seed: 0,
  startedAt: "",
  reproduce: "",
  bugs: [],
  faults: [],
  settings: {},
} as const;

type VerdictSummary = Pick<
  RunEntry,
  | "state"
  | "valid"
  | "reason"
  | "durationMs"
  | "anomalies"
  | "ops"
  | "faultCounts"
  | "longestOutageMs"
>;

function verdictSummary(folder: RunFolder, nowMs: number): VerdictSummary {
  if (!existsSync(folder.file("verdict.json"))) {
    const isRunning = nowMs - lastWriteMs(folder) < STALE_MS;
    const state = isRunning ? "running" : "stopped";
    const reason = isRunning ? "The run is still in progress." : "The run ended without a verdict.";
    return { ...NO_VERDICT, state, reason };
  }
  const verdict = partOf(folder, "verdict.json", verdictPart);
  const { valid, reason, durationMs, ops, nemesis, checkers } = verdict;
  const counts = Object.values(nemesis);
  const anomalies = Object.values(checkers).flatMap((result) =>
    result.valid === false ? (result.findings ?? []).map(({ anomaly }) => anomaly) : [],
  );
  const outage = checkers.availability?.details?.longestOutageMs;
  return {
    state: "judged",
    valid,
    reason,
    durationMs,
    anomalies: [...new Set(anomalies)],
    ops: ops.total,
    faultCounts: {
      planned: counts.reduce((sum, { planned }) => sum + planned, 0),
      verified: counts.reduce((sum, { verified }) => sum + verified, 0),
    },
    longestOutageMs: typeof outage === "number" ? outage : null,
  };
}

function lastWriteMs(folder: RunFolder): number {
  const files = [folder.file("history.jsonl"), folder.file("plan.json"), folder.nodesPath];
  return Math.max(...files.map((file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0));
}
