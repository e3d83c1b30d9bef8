import { exitSentence } from "../../core/history/crash-report.ts";
import type { History } from "../../core/history/history.ts";
import { crashLoggedAt, type Incident, notedLines } from "../../core/history/notes.ts";
import type { JsonObject } from "../../core/values/json.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import { type Doubt, type Finding, withDoubts } from "../../core/verdicts/verdict.ts";
import { crashGroup } from "./crash-group.ts";
import { exitName } from "./exit-name.ts";

export interface NodeIncidentsOptions {
  /** If true, only a known fault or the node's own code can stop a node, so an unexpected exit is a violation. */
  readonly isProof?: boolean;
  /** If true, the nodes are built-in programs, and an exit caused by a failed assertion is a violation. */
  readonly asserts?: boolean;
}

/** Matches the error that `assert` throws, at the end of a node's stderr. */
const FAILED_ASSERTION = /^ *Error: (Invariant broken: .*)$/m;

/**
 * Reports unexpected node exits. An exit makes the result unknown even if clients saw nothing wrong, and so does a node
 * whose responses could not be read. An exit caused by an active fault (such as a full disk) is listed as explained.
 * Malformed output is counted but does not affect the result.
 */
export function nodeIncidents(options: NodeIncidentsOptions = {}): Checker {
  return {
    name: "nodes",
    anomalies: { crash: "A node exited although no fault stopped it." },
    async check(history) {
      const incidents = notedLines(history).flatMap(({ note, op }) =>
        note.note === "incident" ? [{ ...note, index: op.index, time: op.time }] : [],
      );
      const ends = incidents.filter((incident) => incident.kind === "exited");
      const exited = ends.filter(({ cause }) => cause === undefined);
      const explained = ends.flatMap(explanationOf);
      const details = {
        exited: exited.length,
        badOutput: incidents.length - ends.length,
        ...(explained.length > 0 ? { explained } : {}),
      };
      const failed = exited.filter(
        ({ message }) => options.asserts && FAILED_ASSERTION.test(message),
      );
      const crashes = options.isProof ? [...failed, ...exited] : failed;
      const unheard = incidents.find(({ kind }) => kind === "unheard");
      const doubts = [
        ...failedFirstStart(history),
        ...exited
          .filter((it) => !crashes.includes(it))
          .map(({ message, node, time }) => ({
            ...exitName("exit", message, crashLoggedAt(history, node, time)),
            node,
            reason: exitText(node, exitSentence(message)),
          })),
        ...(unheard ? [{ reason: firstLine(unheard.message) }] : []),
      ];
      const [first] = crashes;
      if (first === undefined) return withDoubts({ valid: true, details }, doubts);
      const how = failed[0]?.message.match(FAILED_ASSERTION)?.[1] ?? exitSentence(first.message);
      const reason = exitText(first.node, how);
      const finding = { anomaly: "crash", message: reason, ops: [first.index] };
      const findings = options.asserts ? [finding] : crashesIn(exited);
      return withDoubts({ valid: false, reason, findings, details }, doubts);
    },
  };
}

function failedFirstStart(history: History): readonly Doubt[] {
  return notedLines(history).flatMap(({ note, op }) => {
    if (note.note !== "first-start" || !note.failure) return [];
    const { error, node } = note.failure;
    const reason = `After a crash in the first start of ${note.node}, ${exitSentence(error)} See nodes/${node}/stderr.log.`;
    return { ...exitName("no-restart", error), node, reason, ops: [op.index] };
  });
}

/** The first crash of each group. */
function crashesIn(exits: readonly (Incident & { index: number })[]): readonly Finding[] {
  const byGroup = new Map<string, Finding>();
  for (const { index, ...exit } of exits) {
    const group = crashGroup(exit);
    const message = exitText(exit.node, exitSentence(exit.message));
    if (!byGroup.has(group)) byGroup.set(group, { anomaly: "crash", group, message, ops: [index] });
  }
  return [...byGroup.values()];
}

function exitText(node: string, how: string): string {
  return how.startsWith(`${node} `) ? `Node ${how}` : `Node ${node} exited unexpectedly: ${how}`;
}

function explanationOf({ node, cause, message }: Incident): readonly JsonObject[] {
  return cause === undefined ? [] : [{ node, cause, message: firstLine(message) }];
}

function firstLine(message: string): string {
  return message.split("\n")[0] ?? "";
}
