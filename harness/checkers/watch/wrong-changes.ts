import type { Op } from "../../core/history/op.ts";
import { canonicalJson } from "../../core/values/json.ts";
import type { DraftFinding } from "../../core/verdicts/render.ts";
import { opRef, type Text, text } from "../../core/verdicts/text.ts";
import type { Watch, WatchedKey } from "./watched-key.ts";

/** Violations under every model: changes that were never written, duplicated changes and reordered changes. */
export function wrongChanges(watched: WatchedKey): readonly DraftFinding[] {
  return [...watched.watches.flatMap((watch) => wrongIn(watched, watch)), ...twiceIn(watched)];
}

function wrongIn(
  { changes: known, key, writes }: WatchedKey,
  watch: Watch,
): readonly DraftFinding[] {
  const found: DraftFinding[] = [];
  const report = (anomaly: string, message: Text, others: readonly Op[] = []) =>
    found.push(findingOf(key, anomaly, text`${nameOf(watch)} ${message}`, [watch.end, ...others]));
  let last = watch.after;
  for (const [revision, value] of watch.changes) {
    const change = `${canonicalJson(value)} at revision ${revision}`;
    const write = writes.get(canonicalJson(value));
    if (write === undefined) report("thin-air-read", `received ${change}, which no client wrote`);
    else if (write.outcome === "fail")
      report(
        "aborted-read",
        text`received ${change}, whose write failed (${opRef(write.invoke.index)})`,
        [write.invoke],
      );
    if (last !== null && revision === last)
      report("repeated-change", `received ${change} a second time`);
    else if (last !== null && revision < last)
      report("reordered-change", `received ${change} after revision ${last}`);
    const first = known.get(revision);
    if (first !== undefined && canonicalJson(first.value) !== canonicalJson(value))
      report(
        "different-change",
        text`received ${change}, but ${nameOf(first.watch)} received ${canonicalJson(first.value)}`,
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
          text`${name} was written once, but appeared at revision ${earlier} (${opRef(before.end.index)}) and again at ${revision} (${opRef(watch.end.index)})`,
          [before.end, watch.end],
        ),
      );
    }
  }
  return found;
}

/** How findings refer to a watch. */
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
