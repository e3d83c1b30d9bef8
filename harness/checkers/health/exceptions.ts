import type { History } from "../../core/history/history.ts";
import { errorName } from "../../core/history/op.ts";
import { MALFORMED_REPLY } from "../../core/history/served.ts";
import { oneLine } from "../../core/text/visible.ts";
import { canonicalJson, isPair, type Json, type JsonObject } from "../../core/values/json.ts";
import { plural } from "../../core/values/plural.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import { renderText } from "../../core/verdicts/render.ts";
import { opRef, text } from "../../core/verdicts/text.ts";
import type { NamedChecker } from "../named-checker.ts";

export const EXCEPTIONS: NamedChecker = {
  name: "exceptions",
  summary: "errors grouped by type, client crashes and unusable results",
  create: () => exceptions(),
};

/** The error that the runner records when a client throws an unhandled exception. */
const CLIENT_CRASHED = "client-crashed";
const MISTAKES: ReadonlyMap<string, string> = new Map([
  [CLIENT_CRASHED, "The client crashed"],
  [MALFORMED_REPLY, "An unusable result could not be checked"],
]);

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
 * client crash is a bug in the test, and an unusable result may hide a violation, so both make the result unknown.
 */
export function exceptions(): Checker {
  return {
    name: "exceptions",
    async check(history) {
      const groups = groupErrors(history);
      const details = { groups };
      const first = groups.find(({ error }) => MISTAKES.has(error));
      if (first === undefined) return { valid: true, details };
      const alike = groups.filter(({ error }) => error === first.error);
      const count = alike.reduce((sum, group) => sum + group.count, 0);
      const what = `${MISTAKES.get(first.error)} in ${plural(count, "operation")}`;
      return {
        valid: "unknown",
        reason: renderText(
          text`${what}, first in '${first.f}' (${opRef(first.firstIndex)}): ${shown(first)}.`,
          history,
        ),
        details,
      };
    },
  };
}

function shown({ error, example }: ErrorGroup): string {
  const detail = error === MALFORMED_REPLY && isPair(example) ? example[1] : null;
  return typeof detail === "string" ? oneLine(detail, 300) : canonicalJson(example);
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
