import type { JsonObject } from "../../core/json.ts";
import { type HarnessNote, notedLines } from "../../core/notes.ts";
import type { Checker } from "../checker.ts";

export interface NodeIncidentsOptions {
  /** True: nothing but its own program or a known fault can end a node, so one that ends by itself is a violation. */
  readonly isProof?: boolean;
  /** True: the nodes are programs of ours, and one that ends by a failed assertion has proven a violation by itself. */
  readonly asserts?: boolean;
}

/** What `assert` throws, as a line among the last words of a node. */
const FAILED_ASSERTION = /^ *Error: (Invariant broken: .*)$/m;

/**
 * A node that ends by itself may have proven nothing wrong to its clients, yet a run with such a node cannot count as
 * passed: unknown; nor can one whose answers nobody could read. One that ended because of a fault in place (its disk was full) did what was to be expected: it is listed as
 * explained. Garbage on its output is listed, but is no reason to doubt the operations.
 */
export function nodeIncidents(options: NodeIncidentsOptions = {}): Checker {
  return {
    name: "nodes",
    anomalies: { crash: "A node ended although no fault ended it." },
    async check(history) {
      const incidents = notedLines(history).flatMap(({ note, op }) =>
        note.note === "incident" ? [{ ...note, index: op.index }] : [],
      );
      const ends = incidents.filter((incident) => incident.kind === "exited");
      const exited = ends.filter(({ cause }) => cause === undefined);
      const explained = ends.flatMap(explanationOf);
      const details = {
        exited: exited.length,
        badOutput: incidents.length - ends.length,
        ...(explained.length > 0 ? { explained } : {}),
      };
      const failed = exited.find(
        ({ message }) => options.asserts && FAILED_ASSERTION.test(message),
      );
      const first = failed ?? exited[0];
      const unheard = incidents.find(({ kind }) => kind === "unheard");
      if (first === undefined && unheard !== undefined)
        return { valid: "unknown", reason: firstLine(unheard.message), details };
      if (first === undefined) return { valid: true, details };
      const how = failed?.message.match(FAILED_ASSERTION)?.[1] ?? firstLine(first.message);
      const reason = `Node ${first.node} ended by itself: ${how}`;
      if (options.isProof !== true && failed === undefined)
        return { valid: "unknown", reason, details };
      const finding = { anomaly: "crash", message: reason, ops: [first.index] };
      return { valid: false, reason, findings: [finding], details };
    },
  };
}

type IncidentNote = Extract<HarnessNote, { note: "incident" }>;

function explanationOf({ node, cause, message }: IncidentNote): readonly JsonObject[] {
  return cause === undefined ? [] : [{ node, cause, message: firstLine(message) }];
}

function firstLine(message: string): string {
  return message.split("\n")[0] ?? "";
}
