import type { Capabilities } from "../../cluster/cluster.ts";
import { displayFaultName } from "../../core/faults/fault-types.ts";

/** One requirement of runs, and its state on this machine. */
export interface Finding {
  readonly name: string;
  /** `missing`: no run is possible. `limited`: some runs are impossible or degraded. */
  readonly state: "ok" | "missing" | "limited";
  readonly message: string;
  /** How to fix the problem. */
  readonly fix?: string;
  /** For each fault, null if it can be injected here, or else the reason why not. */
  readonly faults?: Capabilities;
}

const MARKS: Readonly<Record<Finding["state"], string>> = {
  ok: "ok",
  missing: "MISSING",
  limited: "limited",
};
const MARK_WIDTH = 9;
const NAME_WIDTH = 15;

/** Formats one line per finding, followed by its fix and its unavailable faults. */
export function asText(findings: readonly Finding[], failure = MARKS.missing): string {
  const marks = { ...MARKS, missing: failure };
  const width = Math.max(NAME_WIDTH, ...findings.map(({ name }) => name.length + 1));
  const indent = " ".repeat(MARK_WIDTH + width);
  const lines = findings.flatMap(({ name, state, message, fix, faults }) => [
    `${marks[state].padEnd(MARK_WIDTH)}${name.padEnd(width)}${message.replaceAll("\n", `\n${indent}`)}`,
    ...(fix === undefined ? [] : [`${indent}${fix}`]),
    ...(faults === undefined ? [] : whyNot(faults).map((line) => `${indent}${line}`)),
  ]);
  return `${lines.join("\n")}\n`;
}

/** Formats only the findings that need attention, and counts the others. */
export function asSummary(findings: readonly Finding[]): string {
  const open = findings.filter(({ state }) => state !== "ok");
  const passed = `${findings.length - open.length} checks passed. To see them, add --all.\n`;
  return open.length === 0 ? `All ${passed}` : `${asText(open)}${passed}`;
}

/** Groups the unavailable faults by reason, one line per reason. */
function whyNot(faults: Capabilities): readonly string[] {
  const byReason = new Map<string, string[]>();
  for (const [fault, reason] of Object.entries(faults)) {
    if (reason !== null) byReason.set(reason, [...(byReason.get(reason) ?? []), fault]);
  }
  return [...byReason].map(
    ([reason, names]) => `no ${names.map(displayFaultName).join(", ")}: ${reason}`,
  );
}
