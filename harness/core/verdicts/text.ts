import { watchHeap } from "../heap.ts";

/** About the heap that one part of a text takes until its finding is reported. */
export const PART_HEAP_BYTES = 200;

/**
 * Text that refers to operations by identity: by `Op.index`, never by a line number.
 *
 *     const message = text`the read at ${opRef(read.index)} returned ${canonicalJson(read.value)}`;
 *     const finding = renderFinding({ anomaly: "stale-read", message, ops: [read.index] }, history);
 *     // finding.message: `the read at line 7 returned 3`, or `the read at array index 6 returned 3`
 *
 * A checker builds `Text`, and turns it into strings before it returns, with `renderResult`, `renderFinding` or `renderText`
 * (render.ts). A rendered string can be embedded in other text, but must not be parsed or rewritten.
 *
 * Combine `Text` with the `text` tag and `joinText`. A plain template, `+` and `Array.join` throw on it.
 */
export type Text = string | StructuredText;

/** Operations, by their `Op.index`. With `isRange`, `ops` holds the first and the last one. */
export interface OpReference {
  readonly ops: readonly number[];
  readonly isRange: boolean;
}

/** Literal strings and references to operations, in reading order. */
export class StructuredText {
  readonly parts: readonly (string | OpReference)[];

  constructor(parts: readonly (string | OpReference)[]) {
    // A broken system can have an anomaly in every operation.
    watchHeap(PART_HEAP_BYTES * parts.length, "Describing the anomalies");
    this.parts = parts;
  }

  /** The compiler accepts any object in a plain template, which would print `[object Object]`. */
  toString(): never {
    throw new TypeError(
      "Text with operation references needs the text tag, joinText or renderText.",
    );
  }
}

/** A template tag for text that refers to operations with `opRef`. Strings and numbers are inserted as they are. */
export function text(
  literals: TemplateStringsArray,
  ...values: readonly (Text | number | bigint)[]
): Text {
  const pieces: Text[] = [literals[0] ?? ""];
  values.forEach((value, i) => {
    pieces.push(typeof value === "object" ? value : String(value), literals[i + 1] ?? "");
  });
  return joinText(pieces, "");
}

/** Refers to the operation with this `Op.index`. It is rendered as `line 7`, or as `array index 6`. */
export function opRef(index: number): Text {
  return opRefs([index]);
}

/** Refers to several operations by their `Op.index`. They are rendered as `lines 7, 9, 12`. */
export function opRefs(indexes: readonly number[]): Text {
  return new StructuredText([{ ops: indexes, isRange: false }]);
}

/** Refers to an invocation and its completion by their `Op.index`. They are rendered as `lines 7 to 9`. */
export function opRange(first: number, last: number): Text {
  return new StructuredText([{ ops: [first, last], isRange: true }]);
}

/** `Array.join` for text that may refer to operations. */
export function joinText(pieces: readonly Text[], separator: string): Text {
  const parts: (string | OpReference)[] = [];
  let literal = "";
  pieces.forEach((piece, i) => {
    if (i > 0) literal += separator;
    for (const part of typeof piece === "string" ? [piece] : piece.parts) {
      if (typeof part === "string") literal += part;
      else {
        if (literal !== "") parts.push(literal);
        parts.push(part);
        literal = "";
      }
    }
  });
  if (parts.length === 0) return literal;
  return new StructuredText(literal === "" ? parts : [...parts, literal]);
}
