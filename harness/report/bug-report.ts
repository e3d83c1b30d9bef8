import { faultWindows } from "../core/faults/faults.ts";
import { commandsOf, shellQuoted } from "./facts/commands.ts";
import { renderGithubSummary } from "./github-summary.ts";
import type { RunData } from "./run-data.ts";
import { code } from "./text/markdown.ts";
import { countOf } from "./text/numbers.ts";
import { oneLine } from "./text/visible.ts";

const MAX_FAULTS = 30;
const COMMAND_CHARS = 2_000;

/**
 * The README.md of a bundle, which can be pasted into a ticket.
 * @param redacted the names of the values that were removed from the bundle.
 */
export function renderBugReport(data: RunData, redacted: readonly string[]): string {
  const { check, replay, reproduce } = commandsOf(data);
  const definition = data.system?.definitionFile;
  const removed = redacted.map((name) => code(name)).join(", ");
  const sections = [
    renderGithubSummary(data).replace(/^###/, "#").trimEnd(),
    "## System",
    systemLines(data).join("\n"),
    ...commandLines(data),
    "## Faults",
    faultLines(data).join("\n"),
    "## Reproduce",
    `Install Faultline ${code(data.plan?.versions.faultline ?? "")}.${definition ? ` The system is defined in ${code(definition)}; the files that it imports or starts are not included.` : ""} Then start a new run:`,
    `    ${reproduce}`,
    ...(data.verdict.driver === "sim"
      ? []
      : [
          "Timing varies between runs of real processes, so a failure can take several runs to appear.",
        ]),
    "In this folder, you can replay the same operations and faults, or check the history again:",
    [replay, check].flatMap((command) => (command ? `    ${command}` : [])).join("\n"),
    "## Files",
    [
      "- `report.html`: the counterexample, and a timeline of operations, faults and log lines",
      "- `history.jsonl`: every request, response and fault, in order",
      "- `plan.json`, `verdict.json`: all options of the run, and the result of each checker",
      "- `nodes/`: the log and the command line of each node",
    ].join("\n"),
    ...(redacted.length === 0
      ? []
      : [`These values were replaced with \`[redacted]\`: ${removed}.`]),
  ];
  return `${sections.join("\n\n")}\n`;
}

function systemLines({ plan, system, verdict }: RunData): readonly string[] {
  const settings = Object.entries(system?.settings ?? {}).map((pair) => code(pair.join("=")));
  const { assumptions = "", models = [], sources = [] } = system?.claim ?? {};
  return [
    `- version of ${code(verdict.system)}: ${plan?.serverVersion ? code(plan.serverVersion) : "not recorded"}`,
    `- settings: ${settings.join(", ") || "none"}`,
    `- ${countOf(plan?.nodes.length ?? 0, "node")} and ${countOf(plan?.concurrency ?? 0, "client")}, started at ${code(verdict.startedAt)}`,
    ...(models.length > 0 ? [`- claimed: ${models.join(", ")}. ${assumptions}`.trimEnd()] : []),
    ...sources.map((url) => `- source of the claim: ${url}`),
  ];
}

function commandLines({ plan, system }: RunData): readonly string[] {
  const binary = plan?.binary && {
    node: "each node",
    command: [plan.binary.path, ...plan.binary.args],
  };
  const commands: NonNullable<RunData["system"]>["commands"] = binary
    ? [binary]
    : (system?.commands ?? []);
  const lines = commands.map(({ command, image, node }) => {
    const words = command?.map(shellQuoted).join(" ") ?? "the image's command";
    return `    ${oneLine(`${node}${image ? ` (${image})` : ""}: ${words}`, COMMAND_CHARS)}`;
  });
  return lines.length === 0 ? [] : ["Command lines:", lines.join("\n")];
}

function faultLines({ history }: RunData): readonly string[] {
  const windows = faultWindows(history);
  const seconds = (ns: number): string => `${(ns / 1e9).toFixed(2)} s`;
  const lines = windows
    .slice(0, MAX_FAULTS)
    .map(
      ({ description, fault, fromNs, toNs }) =>
        `- ${seconds(fromNs)} to ${toNs === null ? "the end" : seconds(toNs)}: ${code(`${fault}: ${description}`, 300)}`,
    );
  const more = windows.length - lines.length;
  if (lines.length === 0) return ["No faults were injected."];
  return more === 0 ? lines : [...lines, `- ${more} more are in the report.`];
}
