import { isUtf8 } from "node:buffer";
import {
  createReadStream,
  createWriteStream,
  existsSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { FaultlineError, HarnessError, messageOf, UsageError } from "../../core/errors.ts";
import { makeFolder, writeWhole } from "../../core/files/files.ts";
import type { History } from "../../core/history/history.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { asJson } from "../../core/text/as-json.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import type { VerdictDocument } from "../../core/verdicts/verdict-document.ts";
import { readHistory } from "../../history/histories.ts";
import { renderBugReport, renderRun } from "../../report/report.ts";
import type { RunData } from "../../report/run-data.ts";
import { loadConfig } from "../../system/load-config.ts";
import type { Registry } from "../../system/registry.ts";
import type { System } from "../../system/system.ts";
import { analyze } from "../analyze.ts";
import { recordedCase, recordedSystem, SEED_VARIABLE } from "../case.ts";
import { LOG_TAIL_BYTES } from "../finish.ts";
import { openRunFolder, type RunFolder, readNodeLogTails, readPlan } from "../folder/run-folder.ts";
import { declaredIn, systemFactsOf } from "../folder/system-facts.ts";
import { readTimedLines } from "../logs/timed-lines.ts";
import { updatedReproduceCommand } from "../plan/updated-command.ts";
import { bundledFiles } from "./bundled-files.ts";
import { findSecrets } from "./find-secrets.ts";
import { kindOf, type Project, projectOf } from "./project-files.ts";
import { redactedLine, redactedPlan } from "./redact-run.ts";
import { Redactor, type Secret } from "./secrets.ts";

export interface Bundle {
  readonly path: string;
  readonly bytes: number;
  /** The files in the archive's folder. */
  readonly files: readonly string[];
  /** The names of the values that were removed. */
  readonly redacted: readonly string[];
  /** The names of the values that look like secrets, but that a replay or a check needs. */
  readonly kept: readonly string[];
  /** The user's own files among `files`. */
  readonly projectFiles: readonly string[];
  /** Files that the run needs, but that are not in the archive. */
  readonly omitted: readonly string[];
  readonly warnings: readonly string[];
}

/**
 * Writes a run as a `.tar.gz` archive for a bug report. Secrets are removed from a copy of each file, and the report is
 * rendered from those copies, so that its compressed data has none either.
 * @param extra further values to remove.
 * @param include files and folders of the user's project to add.
 * @throws UsageError if the run has not been checked; HarnessError if a file cannot be read or written.
 */
export async function writeBundle(
  folder: RunFolder,
  path: string,
  registry: Registry,
  extra: readonly Secret[] = [],
  include: readonly string[] = [],
): Promise<Bundle> {
  const plan = readPlan(folder);
  if (!existsSync(folder.file("verdict.json")))
    throw new UsageError(`${folder.path} has no verdict.json`, {
      hint: `Wait for the run to end. If it was killed, first run: faultline check ${shellWord(folder.path)}`,
    });
  const copy = openRunFolder(mkdtempSync(join(tmpdir(), "faultline-bundle-")));
  const partial = `${path}.${process.pid}.partial`;
  try {
    const project = projectOf(folder, plan, include);
    const declared = declaredIn(folder, { plan, system: await systemOf(folder, plan, registry) });
    const { needed, removable } = await findSecrets(folder, plan, project, declared, extra);
    const redactor = new Redactor(removable, needed);
    const rewritten = ["plan.json", "system.json", "history.jsonl"];
    const copied = [...bundledFiles(folder), "verdict.json"].filter(
      (it) => !rewritten.includes(it),
    );
    const ofRun = [...rewritten, ...copied];
    const generated = ["README.md", "report.html"];
    const projectFiles = [...project.files.keys()].filter(
      (it) => ![...generated, ...ofRun].includes(it),
    );
    const warnings = copyProject(project, projectFiles, copy, redactor);
    const bundledPlan = redactedPlan(plan, project.config, redactor);
    writeWhole(copy.file("plan.json"), asJson(bundledPlan));
    writeWhole(copy.file("system.json"), redactor.json(asJson(declared), "settings"));
    for (const file of copied) await copyRedacted(folder, copy, file, redactor);
    const inHistory = await copyHistory(folder, copy, redactor, registry);
    const listed = (names: Iterable<string>) =>
      [...new Set([...names].map((it) => redactor.text(it)))].sort();
    const kept = listed([...needed.map(({ name }) => name), ...inHistory]);
    if (kept.length > 0)
      warnings.push(
        `NOT removed, because the run might no longer replay or check the same: ${kept.join(", ")}. If these are real secrets, do not share this archive.`,
      );
    if (
      JSON.stringify([plan.settings, plan.binary]) !==
      JSON.stringify([bundledPlan.settings, bundledPlan.binary])
    )
      warnings.push(
        "Secrets were removed from plan.json. If a replay needs their real values, put them back.",
      );
    const data = await runDataOf(copy, registry);
    writeWhole(copy.file("report.html"), renderRun(data, "html"));
    const omitted = [...project.omitted, ...project.lostImports];
    const contents = { redacted: listed(redactor.names), kept, projectFiles, omitted, warnings };
    const canCheck =
      !plan.hasOwnWorkload || (project.config !== undefined && project.lostImports.length === 0);
    writeWhole(join(copy.path, "README.md"), renderBugReport(data, { ...contents, canCheck }));
    const files = [...generated, ...ofRun, ...projectFiles];
    makeFolder(dirname(path));
    await writeArchive(copy.path, files, basename(path).replace(/\.(tar\.gz|tgz)$/, ""), partial);
    renameSync(partial, path);
    return { path, bytes: statSync(path).size, files, ...contents };
  } catch (cause) {
    if (cause instanceof FaultlineError) throw cause;
    throw new HarnessError(`Cannot bundle ${folder.path} as ${path}: ${messageOf(cause)}`, {
      cause,
      hint: "Check that the run folder is complete, and that --out names a file that you can write.",
    });
  } finally {
    rmSync(copy.path, { recursive: true, force: true });
    if (existsSync(partial)) rmSync(partial);
  }
}

/** Runs of earlier releases did not store their system's default settings. The configuration in this folder may have them. */
async function systemOf(folder: RunFolder, plan: Plan, registry: Registry): Promise<System> {
  const isNeeded = plan.service !== undefined && !existsSync(folder.file("system.json"));
  const config = isNeeded ? await loadConfig().catch(() => null) : null;
  return config?.systems[plan.system] ?? recordedSystem(plan, registry);
}

/** @returns warnings. */
function copyProject(
  project: Project,
  files: readonly string[],
  to: RunFolder,
  redactor: Redactor,
): string[] {
  return [...project.files].flatMap(([file, { bytes, mode }]) => {
    if (!files.includes(file))
      return file.startsWith("definition/")
        ? []
        : `Your ${file} was left out, because the archive has its own.`;
    const text = isUtf8(bytes) ? redactor.text(String(bytes), kindOf(file)) : null;
    makeFolder(dirname(join(to.path, file)));
    writeFileSync(join(to.path, file), text ?? bytes, { mode });
    if (text === null) return `${file} is not text, so no secrets were removed from it.`;
    if (text === String(bytes)) return [];
    return `Secrets were removed from ${file}. If a replay needs their real values, put them back.`;
  });
}

async function copyRedacted(from: RunFolder, to: RunFolder, file: string, redactor: Redactor) {
  const [source, target] = [join(from.path, file), join(to.path, file)];
  const kind = file.startsWith("definition/") ? "source" : "log";
  const redacted = (text: string): string => {
    try {
      if (/\.jsonl?$/.test(file)) return redactor.json(text, kind);
    } catch {
      // The last line of a run that was killed can be incomplete.
    }
    return redactor.text(text, kind);
  };
  makeFolder(dirname(target));
  // Logs have a size limit, and are read whole so that a key that spans lines is recognized.
  if (file.endsWith(".jsonl")) await copyLines(source, target, redacted);
  else writeWhole(target, redacted(readFileSync(source, "utf8")));
}

/**
 * Redacts the results of operations too, unless the checkers would then give other results, or cannot be asked.
 * @returns the names of the secrets that stay.
 */
async function copyHistory(
  from: RunFolder,
  to: RunFolder,
  redactor: Redactor,
  registry: Registry,
): Promise<Iterable<string>> {
  const [probe, ofResults] = [redactor.fresh(), redactor.fresh()];
  const copy = async (results: boolean) => {
    const finder = redactor.fresh();
    let hasChangedResults = false;
    await copyLines(from.file("history.jsonl"), to.file("history.jsonl"), (line) => {
      try {
        if (probe.json(line) === line) return line;
        const careful = redactedLine(line, redactor, false);
        const redacted = results ? redactedLine(careful, ofResults, true) : careful;
        hasChangedResults ||= redacted !== careful;
        finder.json(redacted, "results");
        return redacted;
      } catch {
        return redactor.text(line);
      }
    });
    return { hasChangedResults, kept: finder.names };
  };
  const { hasChangedResults, kept } = await copy(true);
  if (!hasChangedResults) return kept;
  const resultsOf = ({ checkers }: VerdictDocument): string =>
    JSON.stringify(
      Object.entries(checkers).map(([name, { findings, valid }]) => [
        name,
        valid,
        findings?.map(({ ops }) => ops),
      ]),
    );
  const checked = await recordedCase(readPlan(from), registry)
    .then(async (testCase) => resultsOf(await analyze(await historyIn(to), testCase)))
    .catch(() => null);
  if (checked !== resultsOf(verdictIn(from))) return (await copy(false)).kept;
  for (const name of ofResults.names) redactor.names.add(name);
  return kept;
}

/** Line by line, because a history can be larger than a string. */
function copyLines(
  source: string,
  target: string,
  change: (line: string) => string,
): Promise<void> {
  return pipeline(async function* () {
    for await (const line of createInterface({ input: createReadStream(source) }))
      yield `${change(line)}\n`;
  }, createWriteStream(target));
}

function historyIn(folder: RunFolder): Promise<History> {
  return readHistory(folder.file("history.jsonl"), { format: "jsonl", keyIn: "field" });
}

function verdictIn(folder: RunFolder): VerdictDocument {
  return JSON.parse(readFileSync(folder.file("verdict.json"), "utf8"));
}

async function runDataOf(folder: RunFolder, registry: Registry): Promise<RunData> {
  const plan = readPlan(folder);
  return {
    plan,
    verdict: { ...verdictIn(folder), reproduce: updatedReproduceCommand(plan) },
    history: await historyIn(folder),
    trace: null,
    nodeLogs: readNodeLogTails(folder, LOG_TAIL_BYTES),
    logLines: readTimedLines(folder),
    system: systemFactsOf(folder, { plan, system: recordedSystem(plan, registry) }),
    replay: replayOf(plan),
  };
}

/** What a test defines cannot be replayed by name. */
function replayOf({ driver, reproduce }: Plan): NonNullable<RunData["replay"]> {
  if (reproduce.startsWith(`${SEED_VARIABLE}=`)) return "impossible";
  return driver === "sim" ? "simulated" : "same-driver";
}

async function writeArchive(root: string, files: readonly string[], name: string, path: string) {
  const archive = (await import("tar-stream")).pack();
  const add = async (): Promise<void> => {
    for (const file of files) {
      const { mode, size } = statSync(join(root, file));
      const entry = archive.entry({
        name: `${name}/${file}`,
        size,
        mode: mode & 0o100 ? 0o755 : 0o644,
      });
      await pipeline(createReadStream(join(root, file)), entry);
    }
    archive.finalize();
  };
  await Promise.all([pipeline(archive, createGzip(), createWriteStream(path)), add()]);
}
