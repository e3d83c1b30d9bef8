import { canonicalJson } from "../../harness/core/json.ts";
import type { Op } from "../../harness/core/op.ts";
import type { DraftFinding } from "../../harness/core/render.ts";
import { opRef, type Text, text } from "../../harness/core/text.ts";
import type { Watch, WatchedKey } from "./watched-key.ts";

/** What no watcher may be told, whatever is promised: changes that never were, the same one twice, older ones after newer. */
export function wrongChanges(watched: WatchedKey): readonly DraftFinding[] {
  return [...watched.watches.flatMap((watch) => wrongIn(watched, watch)), ...twiceIn(watched)];
}

function wrongIn(
  { changes: known, key, writes }: WatchedKey,
  watch: Watch,
): readonly DraftFinding[] {
  const found: DraftFinding[] = [];
  const tell = (anomaly: string, message: Text, others: readonly Op[] = []) =>
    found.push(findingOf(key, anomaly, text`${nameOf(watch)} ${message}`, [watch.end, ...others]));
  let last = watch.after;
  for (const [revision, value] of watch.changes) {
    const change = `${canonicalJson(value)} at revision ${revision}`;
    const write = writes.get(canonicalJson(value));
    if (write === undefined) tell("thin-air-read", `was told of ${change}, which nobody wrote`);
    else if (write.outcome === "fail")
      tell(
        "aborted-read",
        text`was told of ${change}, whose write failed (${opRef(write.invoke.index)})`,
        [write.invoke],
      );
    if (last !== null && revision === last)
      tell("repeated-change", `was told of ${change} when it already knew it`);
    else if (last !== null && revision < last)
      tell("reordered-change", `was told of ${change}, after revision ${last}`);
    const first = known.get(revision);
    if (first !== undefined && canonicalJson(first.value) !== canonicalJson(value))
      tell(
        "different-change",
        text`was told of ${change}, where ${nameOf(first.watch)} was told of ${canonicalJson(first.value)}`,
        [first.watch.end],
      );
    last = revision;
  }
  return found;
}

/** One write that changed the key at two revisions. */
function twiceIn({ changes, key }: WatchedKey): readonly DraftFinding[] {
  const found: DraftFinding[] = [];
  const first = new Map<string, number>();
  for (const [revision, { value, watch }] of changes) {
    const name = canonicalJson(value);
    const earlier = first.get(name);
    if (earlier === undefined) first.set(name, revision);
    else {
      const before = changes.get(earlier)?.watch ?? watch;
      found.push(
        findingOf(
          key,
          "repeated-change",
          text`${name}, written once, came at revision ${earlier} (${opRef(before.end.index)}) and again at ${revision} (${opRef(watch.end.index)})`,
          [before.end, watch.end],
        ),
      );
    }
  }
  return found;
}

/** How proofs speak of a watch. */
export function nameOf({ end }: Watch): Text {
  return text`the watcher at ${opRef(end.index)} (process ${end.process})`;
}

export function findingOf(
  key: DraftFinding["key"],
  anomaly: string,
  message: Text,
  ops: readonly Op[],
): DraftFinding {
  const lines = [...new Set(ops.map(({ index }) => index))].sort((a, b) => a - b);
  return { anomaly, message, ops: lines, ...(key !== undefined && { key }) };
}
