import type { History } from "../../core/history/history.ts";
import { errorName } from "../../core/history/op.ts";
import { canonicalJson, type Json, type JsonObject } from "../../core/values/json.ts";
import { plural } from "../../core/values/plural.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import { renderText } from "../../core/verdicts/render.ts";
import { opRef, text } from "../../core/verdicts/text.ts";
import type { NamedChecker } from "../named-checker.ts";

export const EXCEPTIONS: NamedChecker = {
  name: "exceptions",
  summary: "errors grouped by type, and client crashes",
  create: () => exceptions(),
};

/** The error that the runner records when a client throws an unhandled exception. */
const CLIENT_CRASHED = "client-crashed";

interface ErrorGroup extends JsonObject {
  readonly f: string;
  readonly error: string;
  readonly count: number;
  /** The history index of the first occurrence. `example` is its full error. */
  readonly firstIndex: number;
  readonly example: Json;
}

/**
 * Groups errors by operation and name, most frequent first. Errors are expected during faults and are not violations. A
 * client crash is a bug in the test, so it makes the result unknown.
 */
export function exceptions(): Checker {
  return {
    name: "exceptions",
    async check(history) {
      const groups = groupErrors(history);
      const details = { groups };
      const crashes = groups.filter(({ error }) => error === CLIENT_CRASHED);
      const [first] = crashes;
      if (first === undefined) return { valid: true, details };
      const count = crashes.reduce((sum, group) => sum + group.count, 0);
      return {
        valid: "unknown",
        reason: renderText(
          text`The client crashed in ${plural(count, "operation")}, first in '${first.f}' (${opRef(first.firstIndex)}): ${canonicalJson(first.example)}.`,
          history,
        ),
        details,
      };
    },
  };
}

function groupErrors(history: History): readonly ErrorGroup[] {
  const groups = new Map<string, ErrorGroup & { count: number }>();
  const { columns, lines } = history;
  for (let row = 0; row < columns.count; row++) {
    const outcome = columns.outcome(row);
    if (outcome === "ok" || outcome === "open") continue;
    const at = columns.completion(row);
    const example = lines.error(at);
    if (example === undefined) continue;
    const f = lines.f(at);
    const error = groupNameOf(example);
    const name = `${f}\n${error}`;
    const known = groups.get(name);
    if (known) known.count++;
    else groups.set(name, { f, error, firstIndex: history.indexAt(at), example, count: 1 });
  }
  return [...groups.values()].sort((a, b) => b.count - a.count || a.firstIndex - b.firstIndex);
}

/** Returns `timeout`, or the first part of `["crash", "why"]` or `client-crashed: why`, or else the error's JSON. */
function groupNameOf(error: Json): string {
  const head = errorName({ error });
  if (typeof head !== "string") return canonicalJson(error);
  return head.startsWith(CLIENT_CRASHED) ? CLIENT_CRASHED : head;
}
