import { asJson } from "../../report/text/as-json.ts";
import { parseBisectFlags } from "../../suite/bisect/bisect-flags.ts";
import { type Bisected, bisectJob } from "../../suite/bisect/bisect-run.ts";
import type { Command } from "../command.ts";
import { listenForInterrupts } from "../interrupts.ts";
import { print, printStatus } from "../output.ts";

export const bisectCommand: Command = {
  builder: (yargs) =>
    yargs
      .positional("suite", { describe: "the suite that found the violation", type: "string" })
      .positional("cell", { describe: "a job ID or a fingerprint", type: "string" })
      .option("good", { describe: "a passing commit", requiresArg: true, demandOption: true })
      .option("bad", { describe: "a failing commit", default: "HEAD", requiresArg: true })
      .option("rate", {
        describe: "how often the violation reproduces, 0 to 1 [default: as measured by the suite]",
        requiresArg: true,
      })
      .option("build", {
        describe: "command that builds a checkout; a commit is skipped if it fails",
        default: "npm ci --silent && npm run --silent build",
        requiresArg: true,
      })
      .option("faultline", {
        describe: "command that runs Faultline in a checkout",
        default: "npx faultline",
        requiresArg: true,
      })
      .option("out", { describe: "suites folder", default: "results/suites", requiresArg: true })
      .option("json", { type: "boolean", default: false, describe: "print JSON on stdout" })
      .example(
        "$0 bisect nightly 3f9a1c0b7e42 --good v1.0",
        "bisect a violation by its fingerprint",
      ),
  handler: async (argv) => {
    const flags = parseBisectFlags(argv);
    const interrupts = listenForInterrupts(printStatus, "Stopping.");
    try {
      const found = await bisectJob(flags, interrupts.signal, printStatus);
      print(flags.json ? asJson(found) : bisectText(found));
    } finally {
      interrupts.stop();
    }
  },
};

function bisectText({ confidence, repeats, suspects }: Bisected): string {
  const percent = `${(100 * confidence).toFixed(1)} %`;
  const [good = "", ...bad] = suspects;
  const first =
    bad.length === 1
      ? `${bad[0]} is the first bad commit`
      : `one of these is the first bad commit (some were skipped):\n  ${bad.join("\n  ")}\n`;
  return `${first}; ${good} is good. Confidence ${percent}, with up to ${repeats} runs per commit.\n`;
}
