import { existsSync } from "node:fs";
import { join } from "node:path";
import { writeWhole } from "../../core/files/files.ts";
import { asJson } from "../../core/text/as-json.ts";
import { countOf } from "../../core/text/numbers.ts";
import { renderRunsPage } from "../../report/report.ts";
import { listRuns } from "../../run/folder/list-runs.ts";
import type { Command } from "../command.ts";
import { print, printStatus } from "../output.ts";

export const indexCommand: Command = {
  builder: (yargs) =>
    yargs
      .positional("results", {
        describe: "the results folder (the --out of your runs)",
        type: "string",
        default: "results",
      })
      .option("json", {
        type: "boolean",
        default: false,
        describe: "print the list as JSON on stdout instead of writing the page",
      })
      .example("$0 index results", "write results/index.html, which links to every report"),
  handler: (argv) => {
    const results = String(argv.results);
    const runs = listRuns(results, Date.now());
    for (const { path, reason, state } of runs)
      if (state === "unreadable") printStatus(`Cannot read ${join(results, path)}: ${reason}`);
    if (argv.json) {
      print(asJson({ schema: 1, runs }));
      return;
    }
    const path = join(results, "index.html");
    const isNew = !existsSync(path);
    writeWhole(path, renderRunsPage(runs));
    print(`${path}: ${countOf(runs.length, "run")}${isNew ? "" : ", updated"}\n`);
  },
};
