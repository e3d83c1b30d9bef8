import { UsageError } from "../../core/errors.ts";
import { asJson } from "../../core/text/as-json.ts";
import { plural } from "../../core/values/plural.ts";
import { cleanUpDocker, cleanUpKubernetes } from "../../drivers/machine.ts";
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
      .option("context", {
        describe:
          "heal this Kubernetes context instead of Docker: delete the namespaces of crashed runs",
        type: "string",
        requiresArg: true,
      })
      .option("namespace", {
        describe:
          "with --context: instead, remove Faultline's agents and rules from the pods of this namespace",
        type: "string",
        requiresArg: true,
      })
      .option("dry-run", {
        describe: "with --context: print what would be removed, and change nothing",
        type: "boolean",
        default: false,
      })
      .option("json", { type: "boolean", default: false, describe: "print JSON on stdout" })
      .example("$0 heal", "clean up after a crash of the machine or the Docker daemon")
      .example("$0 heal --context staging", "clean up after a crashed run on Kubernetes"),
  handler: async (argv) => {
    if (argv.context !== undefined || argv.namespace !== undefined || argv.dryRun)
      return healKubernetes(argv);
    const healed = await cleanUpDocker({ all: argv.all === true, images: argv.images === true });
    print(argv.json ? asJson(healed) : asText(healed));
    if (healed.problems.length > 0) process.exitCode = 255;
  },
};

async function healKubernetes(argv: Readonly<Record<string, unknown>>): Promise<void> {
  if (argv.images)
    throw new UsageError("--images applies only to Docker", {
      hint: "Run `faultline heal --images` on its own.",
    });
  const options = { all: argv.all === true, dryRun: argv.dryRun === true };
  const namespace = argv.namespace?.toString();
  const report = await cleanUpKubernetes(argv.context?.toString(), namespace, options);
  const { namespaces, pods, problems, spared } = report;
  const healed = [...namespaces, ...pods].join(", ");
  const what =
    namespace === undefined
      ? "the namespaces of crashed runs"
      : "Faultline's agents and rules from these pods";
  const lines = [
    ...(healed ? [`${options.dryRun ? "Would remove" : "Removed"} ${what}: ${healed}.`] : []),
    ...(healed || problems.length > 0 ? [] : ["No crashed run has left anything to remove."]),
    ...(spared.length > 0
      ? [
          `Kept ${spared.join(", ")}: the run is in progress or belongs to another machine (--all removes it).`,
        ]
      : []),
    ...problems.map((problem) => `Not removed: ${problem}`),
  ];
  print(argv.json ? asJson({ ...report, dryRun: options.dryRun }) : `${lines.join("\n")}\n`);
  if (problems.length > 0) process.exitCode = 255;
}

function asText(healed: Awaited<ReturnType<typeof cleanUpDocker>>): string {
  const { runs, spared, containers, networks, volumes, images, problems } = healed;
  const lines = [
    `Removed ${plural(runs.length, "run")}: ${plural(containers, "container")}, ${plural(networks, "network")}, ${plural(volumes, "volume")}.`,
    ...(images.length > 0 ? [`Removed images: ${images.join(", ")}.`] : []),
    ...(spared.length > 0
      ? [
          `Kept ${plural(spared.length, "run that is", "runs that are")} still in progress or from another machine (--all removes them).`,
        ]
      : []),
    ...problems.map((problem) => `Not removed: ${problem}`),
  ];
  return `${lines.join("\n")}\n`;
}
