import type { History } from "../../core/history/history.ts";
import type { TimeNs } from "../../core/ids.ts";
import type { Json } from "../../core/values/json.ts";
import { invocationValueText, nameText, nodeOf, resultText } from "../text/operations.ts";
import { NAME_COLUMNS, type NameColumn, OUTCOME_NAMES } from "./operation-table.ts";
import { VarintWriter } from "./varints.ts";

export interface EncodeOptions {
  /** Maximum number of characters per value. */
  readonly valueChars: number;
  /** Default: all operations. */
  readonly rows?: RowRange;
}

/** The rows of `History.columns` from `from` up to, but not including, `to`. */
export interface RowRange {
  readonly from: number;
  readonly to: number;
}

const NUMBER_COLUMNS = [
  "index",
  "startUs",
  "tookUs",
  "process",
  "outcome",
  ...NAME_COLUMNS,
] as const;

/**
 * Encodes operations for `decodeTable`: a JSON header line with each column's length, then the columns. Times are
 * truncated to microseconds.
 */
export function encodeTable(history: History, options: EncodeOptions): Uint8Array {
  const { columns, lines } = history;
  const { rows = { from: 0, to: columns.count }, valueChars } = options;
  const numbers = recordOf(NUMBER_COLUMNS, () => new VarintWriter());
  const names = recordOf(NAME_COLUMNS, () => new Dictionary());
  for (const name of ["key", "node"] as const) names[name].seed("");
  const textOf = remembered((name) => (name === undefined ? "" : nameText(name, 40)));
  let lastIndex = 0;
  let lastStartUs = 0;
  for (let row = rows.from; row < rows.to; row++) {
    const operation = history.operationAt(row);
    const { invoke, completion } = operation;
    const startUs = microseconds(invoke.time);
    numbers.index.push(invoke.index - lastIndex);
    numbers.startUs.push(startUs - lastStartUs);
    numbers.tookUs.push(completion ? microseconds(completion.time) - startUs : 0);
    numbers.process.push(Number(invoke.process));
    numbers.outcome.push(OUTCOME_NAMES.indexOf(columns.outcome(row)));
    numbers.f.push(names.f.code(textOf(invoke.f)));
    numbers.key.push(names.key.code(textOf(lines.key(columns.invoke(row)))));
    numbers.node.push(names.node.code(textOf(nodeOf(operation))));
    const call = invoke.value === null ? "" : invocationValueText(invoke.value, valueChars);
    numbers.call.push(names.call.code(call));
    numbers.result.push(names.result.code(completion ? resultText(operation, valueChars) : ""));
    lastIndex = invoke.index;
    lastStartUs = startUs;
  }
  return packed(rows.to - rows.from, numbers, names);
}

function recordOf<Name extends string, T>(
  names: readonly Name[],
  make: () => T,
): Readonly<Record<Name, T>> {
  return Object.fromEntries(names.map((name) => [name, make()])) as Record<Name, T>;
}

type TextOf = (name: Json | undefined) => string;

/** The columns keep one object for each distinct key, so arrays and objects are found again too. */
function remembered(textOf: TextOf): TextOf {
  const texts = new Map<Json | undefined, string>();
  return (name) => {
    const known = texts.get(name);
    if (known !== undefined) return known;
    const text = textOf(name);
    texts.set(name, text);
    return text;
  };
}

/** Stores strings in order of first use, which compresses best when most strings are unique. */
class Dictionary {
  readonly texts: string[] = [];
  readonly #positions = new Map<string, number>();

  seed(text: string): void {
    this.#positions.set(text, this.texts.push(text) - 1);
  }

  /** Returns 0 for a new string, or else its distance from the end of the dictionary. */
  code(text: string): number {
    const known = this.#positions.get(text);
    if (known !== undefined) return this.texts.length - known;
    this.seed(text);
    return 0;
  }
}

function packed(
  count: number,
  numbers: Readonly<Record<string, VarintWriter>>,
  names: Readonly<Record<NameColumn, Dictionary>>,
): Uint8Array {
  const parts = [
    ...Object.entries(numbers).map(([name, writer]) => ({ name, bytes: writer.bytes() })),
    ...Object.entries(names).map(([name, { texts }]) => ({
      name: `${name} names`,
      bytes: new TextEncoder().encode(texts.join("\n")),
    })),
  ];
  const lengths = parts.map(({ name, bytes }) => [name, bytes.length]);
  const head = new TextEncoder().encode(`${JSON.stringify({ count, parts: lengths })}\n`);
  return Buffer.concat([head, ...parts.map(({ bytes }) => bytes)]);
}

/** Microseconds, rounded down. */
export function microseconds(time: TimeNs): number {
  return Math.floor(time / 1_000);
}
