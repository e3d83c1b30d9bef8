import { faultBands } from "../core/faults/fault-bands.ts";
import { displayFaultName } from "../core/faults/fault-types.ts";
import { countOf } from "../core/text/numbers.ts";
import { shellWord } from "../core/text/shell-word.ts";
import { oneLine } from "../core/text/visible.ts";
import { commandsOf } from "./facts/commands.ts";
import { renderGithubSummary } from "./github-summary.ts";
import type { RunData } from "./run-data.ts";
import { code } from "./text/markdown.ts";

const MAX_FAULTS = 30;
const COMMAND_CHARS = 2_000;

export const READ_BEFORE_SHARING =
  "Faultline cannot recognize every secret, and does not remove personal data. Read the logs, the history and your files before you share this archive.";

export interface BundleContents {
  /** The names of the values that were removed. */
  readonly redacted: readonly string[];
  /** The user's files that are in the bundle, and those that the run needs but that are not. */
  readonly projectFiles: readonly string[];
  readonly omitted: readonly string[];
  readonly warnings: readonly string[];
  /** Whether the bundle has the workload's checkers, or needs none of the user's. */
  readonly canCheck: boolean;
}

/** The README.md of a bundle, which can be pasted into a ticket. Each indented line works in the unpacked folder. */
export function renderBugReport(data: RunData, contents: BundleContents): string {
  const { projectFiles, redacted, warnings } = contents;
  const sections = [
    renderGithubSummary(data)
      .replace(/^###/, "#")
      .replace(/\n- reproduce: .*\n$/, ""),
    "## System",
    systemLines(data).join("\n"),
    ...commandLines(data),
    "## Faults",
    faultLines(data).join("\n"),
    "## Reproduce",
    ...reproduceLines(data, contents),
    "## Files",
    [
      "- `report.html`: the counterexample, and a timeline of operations, faults and log lines",
      "- `history.jsonl`: every request, response and fault, in order",
      "- `plan.json`, `verdict.json`: all options of the run, and the result of each checker",
      "- `nodes/`: the log and the command line of each node",
      ...(projectFiles.length > 0 ? [`- from the project: ${listOf(projectFiles)}`] : []),
    ].join("\n"),
    "## Secrets",
    redacted.length === 0
      ? "None were removed."
      : `Replaced with \`[redacted]\`: ${listOf(redacted)}.`,
    ...warnings.map((it) => oneLine(it, COMMAND_CHARS)),
    READ_BEFORE_SHARING,
  ];
  return `${sections.join("\n\n")}\n`;
}

function reproduceLines(
  data: RunData,
  { canCheck, omitted, projectFiles }: BundleContents,
): readonly string[] {
  const { check, replay, reproduce } = commandsOf(data);
  const packages =
    projectFiles.length > 0 ? ", and any packages and programs that the project's files use" : "";
  const lines = [`Install Faultline ${code(data.plan?.versions.faultline ?? "")}${packages}.`];
  if (canCheck) lines.push("In this folder, check the history again:", `    ${check}`);
  if (replay === null)
    return [
      ...lines,
      `Only the test that made this run can repeat it: ${code(reproduce, COMMAND_CHARS)}.`,
    ];
  if (omitted.length > 0)
    return [
      ...lines,
      `This archive cannot repeat the run, because it lacks the project's files, such as ${listOf(omitted)}. If you have them, copy them into this folder. Then ${code(replay)} replays the run${reproduce === replay ? "" : `, and ${code(reproduce, COMMAND_CHARS)} starts a new one`}.`,
    ];
  lines.push("Replay the same operations and faults:", `    ${replay}`);
  if (reproduce !== replay)
    lines.push("Or start a new run with the same options:", `    ${reproduce}`);
  if (data.verdict.driver === "sim") return lines;
  return [
    ...lines,
    "Timing varies between runs of real processes, so a failure can take several runs to appear.",
  ];
}

function listOf(names: readonly string[]): string {
  return names.map((name) => code(name)).join(", ");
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
    const words = command?.map(shellWord).join(" ") ?? "the image's command";
    return `- ${code(`${node}${image ? ` (${image})` : ""}: ${words}`, COMMAND_CHARS)}`;
  });
  return lines.length === 0 ? [] : ["Command lines:", lines.join("\n")];
}

function faultLines({ history, verdict }: RunData): readonly string[] {
  const windows = faultBands(history, verdict.driver);
  const seconds = (ns: number): string => `${(ns / 1e9).toFixed(2)} s`;
  const lines = windows
    .slice(0, MAX_FAULTS)
    .map(
      ({ description, fault, fromNs, toNs }) =>
        `- ${seconds(fromNs)} to ${toNs === null ? "the end" : seconds(toNs)}: ${code(`${displayFaultName(fault)}: ${description}`, 300)}`,
    );
  const more = windows.length - lines.length;
  if (lines.length === 0) return ["No faults were injected."];
  return more === 0 ? lines : [...lines, `- ${more} more are in the report.`];
}
