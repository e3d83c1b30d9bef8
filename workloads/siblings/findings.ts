import { canonicalJson } from "../../harness/core/values/json.ts";
import type { ConsistencyModel } from "../../harness/core/verdicts/consistency.ts";
import type { DraftFinding } from "../../harness/core/verdicts/render.ts";
import { wrongRead } from "../crdt/wrong-read.ts";
import type { SiblingKey, SiblingRead, SiblingWrite } from "./key-history.ts";
import { hasPlace, overwrittenBy, type Places, withOverwritten } from "./overwritten.ts";

/** Models under which a read shows every write that was acknowledged before it began. */
const SHOW_ALL: readonly ConsistencyModel[] = ["linearizable", "regular"];

/** Models under which a client's reads show its own writes. */
const SHOW_OWN: readonly ConsistencyModel[] = [
  "sequential",
  "causal-memory",
  "causal-convergence",
  "causal",
  "pram",
  "read-your-writes",
];

interface KeyContext extends SiblingKey {
  /** By write index: all writes that it overwrote. */
  readonly overwritten: readonly Places[];
  readonly claimed: readonly ConsistencyModel[];
}

/** Returns the first finding for a key, if any. @param isFinal the invocation indexes of the final reads. */
export function checkSiblingKey(
  key: SiblingKey,
  isFinal: ReadonlySet<number>,
  claimed: readonly ConsistencyModel[],
): readonly DraftFinding[] {
  const context: KeyContext = { ...key, overwritten: overwrittenBy(key.writes), claimed };
  for (const read of key.reads) {
    const finding =
      unexpectedValue(read, context) ??
      siblingOfItsSuccessor(read, context) ??
      (isFinal.has(read.invoke.index) ? resurrectedSibling(read, context) : null) ??
      lostWrite(read, context, isFinal.has(read.invoke.index));
    if (finding !== null) return [finding];
  }
  return [];
}

/** A value that was never written, whose write failed, or that appears twice. */
function unexpectedValue(read: SiblingRead, { key, writes }: KeyContext): DraftFinding | null {
  const [unknown] = read.unknown;
  if (unknown !== undefined)
    return wrongRead("thin-air-read", `${unknown}, which no client had written`, read, key);
  const place = read.shown.find((shown) => writes[shown]?.outcome === "fail");
  const failed = place === undefined ? undefined : writes[place];
  if (failed !== undefined)
    return wrongRead("aborted-read", "a value whose write definitely failed", read, key, failed);
  if (read.twice === null) return null;
  return wrongRead(
    "duplicate-sibling",
    `${read.twice} twice, although it was written once`,
    read,
    key,
  );
}

/** A replica that has a write knows what it overwrote, so the two are never siblings. */
function siblingOfItsSuccessor(
  read: SiblingRead,
  { key, overwritten, writes }: KeyContext,
): DraftFinding | null {
  for (const later of read.shown)
    for (const place of read.shown)
      if (hasPlace(overwritten[later], place)) {
        const both = [writes[place], writes[later]].flatMap((write) => write ?? []);
        const what = "a value together with the value that had overwritten it";
        return wrongRead("overwritten-sibling", what, read, key, ...both);
      }
  return null;
}

/** A value in a final read that an acknowledged write had overwritten. */
function resurrectedSibling(
  read: SiblingRead,
  { key, overwritten, writes }: KeyContext,
): DraftFinding | null {
  for (const place of read.shown) {
    const later = writes.findIndex(
      ({ outcome }, other) => outcome === "ok" && hasPlace(overwritten[other], place),
    );
    const both = [writes[place], writes[later]].flatMap((write) => write ?? []);
    if (both.length < 2) continue;
    const what = "an overwritten value at the end";
    return wrongRead("resurrected-sibling", what, read, key, ...both);
  }
  return null;
}

/** An acknowledged write that is missing, although no returned value overwrote it. */
function lostWrite(read: SiblingRead, context: KeyContext, isFinal: boolean): DraftFinding | null {
  const { key, overwritten, writes } = context;
  const known = withOverwritten(read.shown, overwritten, writes.length);
  const lost = writes.find(
    (write, place) =>
      write.outcome === "ok" &&
      !hasPlace(known, place) &&
      (isFinal || mustShow(read, write, context)),
  );
  if (lost === undefined) return null;
  const value = canonicalJson(lost.invoke.value);
  const what = `${canonicalJson(read.completion.value)}, which has neither ${value} nor a write that observed it`;
  return wrongRead("lost-write", what, read, key, lost);
}

function mustShow(read: SiblingRead, write: SiblingWrite, { claimed }: KeyContext): boolean {
  if (write.ackIndex > read.invoke.index) return false;
  if (claimed.some((model) => SHOW_ALL.includes(model))) return true;
  const isOwn = write.invoke.process === read.invoke.process;
  return isOwn && claimed.some((model) => SHOW_OWN.includes(model));
}
