import { connectEngine } from "../../cluster/docker/engine.ts";
import { removeImages } from "../../cluster/docker/images/images.ts";
import { type HealReport, healEngine } from "../../cluster/docker/sweep.ts";
import { asJson } from "../../report/text/as-json.ts";
import type { Command } from "../command.ts";
import { print } from "../output.ts";

export const healCommand: Command = {
  builder: (yargs) =>
    yargs
      .option("all", {
        describe: "also remove runs that are still in progress, or that another machine started",
        type: "boolean",
        default: false,
      })
      .option("images", {
        describe: "also remove the images that Faultline built",
        type: "boolean",
        default: false,
      })
      .option("json", { type: "boolean", default: false, describe: "print JSON on stdout" })
      .example("$0 heal", "clean up after a crash of the machine or the Docker daemon"),
  handler: async (argv) => {
    const engine = await connectEngine();
    const healed = await healEngine(engine, { all: argv.all === true });
    const images = argv.images ? await removeImages(engine) : [];
    print(argv.json ? asJson({ ...healed, images }) : asText(healed, images));
    if (healed.problems.length > 0) process.exitCode = 255;
  },
};

function asText(healed: HealReport, images: readonly string[]): string {
  const { runs, spared, containers, networks, volumes, problems } = healed;
  const lines = [
    `Removed ${runs.length} runs: ${containers} containers, ${networks} networks, ${volumes} volumes.`,
    ...(images.length > 0 ? [`Removed images: ${images.join(", ")}.`] : []),
    ...(spared.length > 0
      ? [
          `Kept ${spared.length} runs that are still in progress or belong to another machine (--all removes them).`,
        ]
      : []),
    ...problems.map((problem) => `Not removed: ${problem}`),
  ];
  return `${lines.join("\n")}\n`;
}
