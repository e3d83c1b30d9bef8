import { canonicalJson, type Json } from "../../harness/core/values/json.ts";
import type { DraftFinding } from "../../harness/core/verdicts/render.ts";
import type { Read } from "../final-reads/final-state.ts";
import type { KeyHistory, Update } from "./key-history.ts";
import { wrongRead } from "./wrong-read.ts";

/** The updates of one element, without those that failed. */
interface Element {
  readonly value: Json;
  readonly adds: readonly Update[];
  readonly removes: readonly Update[];
}

/**
 * A read returns only elements that were added before it completed, each once. A final read must contain an element
 * with an acknowledged add that no remove can have observed. It must not contain an element whose adds were all
 * observed by acknowledged removes. Otherwise, the updates were concurrent and either result is valid.
 */
export function checkCrdtSet(keyHistory: KeyHistory): readonly DraftFinding[] {
  const elements = elementsOf(keyHistory);
  const unexpected = first(keyHistory.reads, (read) =>
    unexpectedElement(read, elements, keyHistory),
  );
  const wrong = first(keyHistory.finals, (read) => wrongFinalRead(read, elements, keyHistory.key));
  return [...unexpected, ...wrong];
}

function elementsOf({ updates }: KeyHistory): ReadonlyMap<string, Element> {
  const elements = new Map<string, { value: Json; adds: Update[]; removes: Update[] }>();
  for (const update of updates) {
    if (update.outcome === "fail") continue;
    const { value, f } = update.invoke;
    const text = canonicalJson(value);
    const element = elements.get(text) ?? { value, adds: [], removes: [] };
    elements.set(text, element);
    if (f === "add") element.adds.push(update);
    else element.removes.push(update);
  }
  return elements;
}

function first(
  reads: readonly Read[],
  check: (read: Read) => DraftFinding | null,
): readonly DraftFinding[] {
  for (const read of reads) {
    const finding = check(read);
    if (finding !== null) return [finding];
  }
  return [];
}

/** An element that no client had added yet, or that appears twice. */
function unexpectedElement(
  read: Read,
  elements: ReadonlyMap<string, Element>,
  { key, updates }: KeyHistory,
): DraftFinding | null {
  const seen = new Set<string>();
  for (const text of textsIn(read)) {
    if (seen.has(text)) return wrongRead("duplicate-element", `${text} twice`, read, key);
    seen.add(text);
    const adds = elements.get(text)?.adds ?? [];
    if (adds.some(({ invoke }) => invoke.index < read.completion.index)) continue;
    const failed = updates.find(
      ({ invoke, outcome }) =>
        outcome === "fail" && invoke.f === "add" && canonicalJson(invoke.value) === text,
    );
    return failed === undefined
      ? wrongRead("thin-air-read", `${text}, which no client had added`, read, key)
      : wrongRead("aborted-read", `${text}, whose add definitely failed`, read, key, failed);
  }
  return null;
}

function wrongFinalRead(
  read: Read,
  elements: ReadonlyMap<string, Element>,
  key: Json,
): DraftFinding | null {
  const present = new Set(textsIn(read));
  for (const [text, { adds, removes }] of elements) {
    if (present.has(text)) {
      const remover = allSeenBy(adds, removes, text);
      if (remover === null) continue;
      const what = `${text} at the end, although an acknowledged remove had observed every add of it`;
      return wrongRead("resurrected-element", what, read, key, ...adds, remover);
    }
    const lost = adds.find(
      (add) => add.outcome === "ok" && !removes.some((remove) => mayHaveSeen(remove, add)),
    );
    if (lost === undefined) continue;
    const what = `no ${text} at the end, although its add was acknowledged and no remove can have observed it`;
    return wrongRead("lost-element", what, read, key, lost);
  }
  return null;
}

/** A remove affects the adds in its context. Without a context, it affects whatever the nodes hold at the time. */
function mayHaveSeen({ endIndex, hasContext, lastRead }: Update, { invoke }: Update): boolean {
  const seenUpTo = hasContext ? (lastRead?.completion.index ?? -1) : endIndex;
  return invoke.index < seenUpTo;
}

/** If acknowledged removes definitely observed every add, returns the last of those removes. */
function allSeenBy(
  adds: readonly Update[],
  removes: readonly Update[],
  text: string,
): Update | null {
  let last: Update | null = null;
  for (const add of adds) {
    const remover = removes.find((remove) => hasSeen(remove, add, adds, text));
    if (remover === undefined) return null;
    last = remover;
  }
  return last;
}

/** True if the preceding read returned the element, and only this add can have inserted it. */
function hasSeen(
  { hasContext, lastRead, outcome }: Update,
  add: Update,
  adds: readonly Update[],
  text: string,
): boolean {
  if (outcome !== "ok" || !hasContext || lastRead === null) return false;
  if (!textsIn(lastRead).includes(text)) return false;
  const possible = adds.filter(({ invoke }) => invoke.index < lastRead.completion.index);
  return possible.length === 1 && possible[0] === add;
}

function textsIn({ completion }: Read): readonly string[] {
  return (completion.value as readonly Json[]).map(canonicalJson);
}
