import {
  createReadStream,
  createWriteStream,
  existsSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { readNodeCommand } from "../../cluster/server/command-file.ts";
import { FaultlineError, HarnessError, messageOf, UsageError } from "../../core/errors.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { makeFolder, writeWhole } from "../../history/files.ts";
import { readHistory } from "../../history/reading/read-history.ts";
import { renderBugReport } from "../../report/bug-report.ts";
import { renderHtmlReport } from "../../report/html-report.tsx";
import type { RunData } from "../../report/run-data.ts";
import type { Registry } from "../../system/registry.ts";
import { recordedSystem, SEED_VARIABLE } from "../case.ts";
import { LOG_TAIL_BYTES } from "../finish.ts";
import { openRunFolder, type RunFolder, readNodeLogTails, readPlan } from "../folder/run-folder.ts";
import { systemFactsOf } from "../folder/system-facts.ts";
import { readTimedLines } from "../logs/timed-lines.ts";
import { bundledFiles } from "./bundled-files.ts";
import { readPlacedSecrets } from "./secret-places.ts";
import { Redactor, type Secret, secretsAmong, secretsInCommand, secretsInText } from "./secrets.ts";

export interface Bundle {
  readonly path: string;
  readonly bytes: number;
  /** The files in the archive's folder. */
  readonly files: readonly string[];
  /** The names of the values that were removed. */
  readonly redacted: readonly string[];
}

/**
 * Writes a run as a `.tar.gz` archive for a bug report. Secrets are removed from a copy of each file, and the report is
 * rendered from those copies, so that its compressed data has none either.
 * @param extra further values to remove.
 * @throws UsageError if the run has not been checked; HarnessError if a file cannot be read or written.
 */
export async function writeBundle(
  folder: RunFolder,
  path: string,
  registry: Registry,
  extra: readonly Secret[] = [],
): Promise<Bundle> {
  const plan = readPlan(folder);
  if (!existsSync(folder.file("verdict.json")))
    throw new UsageError(`${folder.path} has no verdict.json`, {
      hint: `Wait for the run to end. If it was killed, first run: faultline check ${folder.path}`,
    });
  const copy = openRunFolder(mkdtempSync(join(tmpdir(), "faultline-bundle-")));
  const partial = `${path}.${process.pid}.partial`;
  try {
    const redactor = new Redactor([...extra, ...secretsOf(folder, plan)]);
    const copied = [...bundledFiles(folder), "verdict.json"];
    for (const file of copied) await copyRedacted(folder, copy, file, redactor);
    const name = basename(path).replace(/\.(tar\.gz|tgz)$/, "");
    const data = await runDataOf(copy, registry);
    writeWhole(copy.file("report.html"), renderHtmlReport(data));
    const redacted = [...new Set([...redactor.names].map((it) => redactor.text(it)))].sort();
    writeWhole(join(copy.path, "README.md"), renderBugReport(data, redacted));
    const files = ["README.md", "report.html", ...copied];
    makeFolder(dirname(path));
    await writeArchive(copy.path, files, name, partial);
    renameSync(partial, path);
    return { path, bytes: statSync(path).size, files, redacted };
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

/** A secret that is recognized in one place, such as a command line, is removed from all others too. */
function secretsOf(folder: RunFolder, plan: Plan): readonly Secret[] {
  const commands = plan.nodes.map((it) => readNodeCommand(join(folder.nodesPath, it))?.command);
  const definitions = bundledFiles(folder).filter((file) => file.startsWith("definition/"));
  return [
    ...readPlacedSecrets(folder),
    ...secretsAmong(process.env),
    ...secretsAmong(plan.settings),
    ...[...commands, plan.binary?.args].flatMap((words) => secretsInCommand(words ?? [])),
    ...definitions.flatMap((it) =>
      secretsInText(readFileSync(join(folder.path, it), "utf8"), true),
    ),
  ];
}

/** Line by line, because a history can be larger than a string. */
async function copyRedacted(from: RunFolder, to: RunFolder, file: string, redactor: Redactor) {
  const [source, target] = [join(from.path, file), join(to.path, file)];
  const redacted = (text: string): string => {
    try {
      if (/\.jsonl?$/.test(file)) return redactor.json(text);
    } catch {
      // The last line of a run that was killed can be incomplete.
    }
    return redactor.text(text, file.startsWith("definition/"));
  };
  makeFolder(dirname(target));
  // Logs have a size limit, and are read whole so that a key that spans lines is recognized.
  if (!file.endsWith(".jsonl")) return writeWhole(target, redacted(readFileSync(source, "utf8")));
  await pipeline(async function* () {
    for await (const line of createInterface({ input: createReadStream(source) }))
      yield `${redacted(line)}\n`;
  }, createWriteStream(target));
}

async function runDataOf(folder: RunFolder, registry: Registry): Promise<RunData> {
  const plan = readPlan(folder);
  const format = { format: "jsonl", keyIn: "field" } as const;
  return {
    plan,
    verdict: JSON.parse(readFileSync(folder.file("verdict.json"), "utf8")),
    history: await readHistory(folder.file("history.jsonl"), format),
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
      const { size } = statSync(join(root, file));
      const entry = archive.entry({ name: `${name}/${file}`, size, mode: 0o644 });
      await pipeline(createReadStream(join(root, file)), entry);
    }
    archive.finalize();
  };
  await Promise.all([pipeline(archive, createGzip(), createWriteStream(path)), add()]);
}
