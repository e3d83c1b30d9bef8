import type { NodeId } from "../../../harness/core/ids.ts";
import { canonicalJson } from "../../../harness/core/values/json.ts";
import { type Document, textOf } from "./document.ts";
import type { TextEditorNode } from "./text-editor-node.ts";

/** What follows from the edits of one document that have been checked. */
interface Checked {
  count: number;
  readonly countByOrigin: Record<NodeId, number>;
  /** The characters that were inserted and not deleted. */
  readonly expected: Set<number>;
}

/** README.md describes each invariant. */
export function createTextEditorInvariants(): {
  observe(node: NodeId, program: TextEditorNode): string | null;
} {
  const checkedOf = new WeakMap<Document, Checked>();
  /** The first text that was seen for a document with a given set of edits. */
  const texts = new Map<string, { readonly node: NodeId; readonly text: string }>();
  return {
    observe(node, program) {
      // An edit that is not durable can be lost, and a different edit would then take its number.
      if (!program.isDurable) return null;
      for (const [key, document] of program.documents) {
        const checked = checkedOf.get(document) ?? emptyChecked();
        checkedOf.set(document, checked);
        if (checked.count === document.applied.length) continue;
        catchUp(checked, document);
        const characters = textOf(document.cells);
        const missing = [...checked.expected].find((it) => !characters.includes(it));
        if (missing !== undefined)
          return `wrong-character-deleted: ${node} lacks character ${missing} of document ${key}, which no edit deleted`;
        // While an edit waits, later edits of its origin can be applied, so counts do not identify the edits.
        if (document.isWaiting) continue;
        const version = key + canonicalJson(checked.countByOrigin);
        const text = JSON.stringify(characters);
        const first = texts.get(version) ?? { node, text };
        texts.set(version, first);
        if (first.text !== text)
          return `same-edits-same-text: ${first.node} and ${node} applied the same edits to document ${key}, but have ${first.text} and ${text}`;
      }
      return null;
    },
  };
}

function emptyChecked(): Checked {
  return { count: 0, countByOrigin: {}, expected: new Set() };
}

function catchUp(checked: Checked, { applied }: Document): void {
  for (const { character, origin, type } of applied.slice(checked.count)) {
    checked.countByOrigin[origin] = (checked.countByOrigin[origin] ?? 0) + 1;
    if (type === "insert") checked.expected.add(character);
    else checked.expected.delete(character);
  }
  checked.count = applied.length;
}
