import { existsSync } from "node:fs";
import { join } from "node:path";
import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { UsageError } from "../../core/errors.ts";
import { asJson } from "../../core/text/as-json.ts";
import { countOf } from "../../core/text/numbers.ts";
import { READ_BEFORE_SHARING } from "../../report/report.ts";
import { writeBundle } from "../../run/bundle/bundle.ts";
import { formsOf, type Secret } from "../../run/bundle/secrets.ts";
import { isRunFolder, openRunFolder, readPlan } from "../../run/folder/run-folder.ts";
import type { Command } from "../command.ts";
import { print, printStatus } from "../output.ts";

export const bundleCommand: Command = {
  builder: (yargs) =>
    yargs
      .positional("run", { describe: "a run folder", type: "string" })
      .option("out", {
        describe:
          "the archive to write, or a folder for it [default: SYSTEM-WORKLOAD-seedN.tar.gz]",
        type: "string",
        requiresArg: true,
      })
      .option("include", {
        describe:
          "a file or folder of your project to add, such as the nodes' program (repeatable)",
        type: "string",
        requiresArg: true,
      })
      .option("redact", {
        describe: "a further value to remove from every file, such as a host name (repeatable)",
        type: "string",
        requiresArg: true,
      })
      .option("json", { type: "boolean", default: false, describe: "print JSON on stdout" })
      .example("$0 bundle results/latest", "write an archive to attach to a bug report"),
  handler: async (argv) => {
    const run = String(argv.run);
    if (!isRunFolder(run))
      throw new UsageError(`${run} ${existsSync(run) ? "is not a run folder" : "does not exist"}`, {
        hint: "Name a folder that has a history.jsonl, such as results/latest.",
      });
    const folder = openRunFolder(run);
    const { seed, system, workload } = readPlan(folder);
    const name = `${system}-${workload}-seed${seed}.tar.gz`.replaceAll(/[^\w.-]/g, "_");
    const extra = [argv.redact ?? []].flat().map((value) => secretOf(String(value)));
    const include = [argv.include ?? []].flat().map(String);
    const bundle = await writeBundle(folder, archivePath(argv.out, name), SYSTEMS, extra, include);
    const { bytes, files, omitted, path, projectFiles, redacted, warnings } = bundle;
    const lines = [
      `${path}: ${countOf(files.length, "file")}, ${Math.ceil(bytes / 1_024)} KiB`,
      projectFiles.length > 0 && `From your project: ${projectFiles.join(", ")}.`,
      omitted.length > 0 &&
        `Not included: ${omitted.join(", ")}. So that others can replay the run, add your programs with --include PATH.`,
      redacted.length === 0
        ? "No secrets were removed."
        : `Removed as secrets: ${redacted.join(", ")}.`,
    ];
    print(argv.json ? asJson({ schema: 1, ...bundle }) : `${lines.filter(Boolean).join("\n")}\n`);
    for (const line of [...warnings, READ_BEFORE_SHARING]) printStatus(line);
  },
};

function archivePath(out: unknown, name: string): string {
  const given = String([out ?? "."].flat().at(-1));
  if (/\.(tar\.gz|tgz)$/.test(given)) return given;
  if (!/\.(zip|tar|gz|7z)$/.test(given)) return join(given, name);
  throw new UsageError(`--out ${given}: a bundle is a gzipped tar archive`, {
    hint: "Use a name that ends in .tar.gz, or name a folder.",
  });
}

function secretOf(value: string): Secret {
  if (formsOf(value).includes(value)) return { name: "--redact", value };
  throw new UsageError(`--redact '${value}': the value is too short to be recognized`, {
    hint: "Give at least four characters.",
  });
}
