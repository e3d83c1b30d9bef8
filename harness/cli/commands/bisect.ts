import { asJson } from "../../core/text/as-json.ts";
import { plural } from "../../core/values/plural.ts";
import { flagsOf } from "../../options/parse-options.ts";
import { BISECT_FLAGS } from "../../suite/bisect/bisect-flags.ts";
import { type Bisected, bisectJob } from "../../suite/bisect/bisect-run.ts";
import type { Command } from "../command.ts";
import { declareFlags } from "../flags.ts";
import { listenForInterrupts } from "../interrupts.ts";
import { print, printStatus } from "../output.ts";

export const bisectCommand: Command = {
  builder: (yargs) =>
    declareFlags(yargs, BISECT_FLAGS).example(
      "$0 bisect nightly 3f9a1c0b7e42 --good v1.0",
      "bisect a violation by its fingerprint",
    ),
  handler: async (argv) => {
    const flags = flagsOf("bisect")(BISECT_FLAGS, argv);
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
  return `${first}; ${good} is good. Confidence ${percent}, with up to ${plural(repeats, "run")} per commit.\n`;
}
