import type { History } from "../../core/history/history.ts";
import { errorName } from "../../core/history/op.ts";

/** Returns the operation types whose completions all failed with `not-supported`. They need no coverage. */
export function unsupportedKinds(history: History): ReadonlySet<string> {
  return history.view(kindsIn);
}

function kindsIn({ columns, lines }: History): ReadonlySet<string> {
  const refused = new Set<number>();
  const isSupported = new Uint8Array(lines.fNames.length);
  for (let row = 0; row < columns.count; row++) {
    const outcome = columns.outcome(row);
    if (outcome === "open") continue;
    const at = columns.completion(row);
    if (outcome === "fail" && errorName({ error: lines.error(at) }) === "not-supported")
      refused.add(lines.fCode(at));
    else isSupported[lines.fCode(at)] = 1;
  }
  return new Set([...refused].flatMap((f) => (isSupported[f] ? [] : (lines.fNames[f] ?? []))));
}
