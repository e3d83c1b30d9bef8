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
const INDENT = " ".repeat(MARK_WIDTH + NAME_WIDTH);

/** Formats one line per finding, followed by its fix and its unavailable faults. */
export function asText(findings: readonly Finding[]): string {
  const lines = findings.flatMap(({ name, state, message, fix, faults }) => [
    `${MARKS[state].padEnd(MARK_WIDTH)}${name.padEnd(NAME_WIDTH)}${message}`,
    ...(fix === undefined ? [] : [`${INDENT}${fix}`]),
    ...(faults === undefined ? [] : whyNot(faults).map((line) => `${INDENT}${line}`)),
  ]);
  return `${lines.join("\n")}\n`;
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
