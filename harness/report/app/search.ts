import { type OperationTable, OUTCOME_NAMES } from "../page/operation-table.ts";

/**
 * Returns a mask of the operations that match all terms of a query, or null for an empty query. A term is free text or
 * a field filter: `f:read`, `key:k1`, `node:n2`, `process:3`, `is:ok`. A leading `-` negates a term.
 */
export function matches(table: OperationTable, query: string): Uint8Array | null {
  const words = query
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== "" && word !== "-");
  if (words.length === 0) return null;
  const mask = new Uint8Array(table.count).fill(1);
  for (const word of words) {
    const isNegated = word.startsWith("-");
    const test = testOf(table, isNegated ? word.slice(1) : word);
    for (let row = 0; row < table.count; row++) if (test(row) === isNegated) mask[row] = 0;
  }
  return mask;
}

function testOf(table: OperationTable, word: string): (row: number) => boolean {
  const [, field = "", wanted = ""] = /^(\w+):(.*)$/.exec(word) ?? [];
  switch (field) {
    case "f":
    case "key":
    case "node":
      return among(table[field], table.names[field], (name) => name === wanted);
    case "process":
    case "p":
      return (row) => String(table.process[row]) === wanted;
    case "is":
      return isOutcome(table, wanted);
    default:
      return anywhere(table, word);
  }
}

function isOutcome({ outcome }: OperationTable, wanted: string): (row: number) => boolean {
  const code = (OUTCOME_NAMES as readonly string[]).indexOf(wanted);
  return (row) => outcome[row] === code;
}

function anywhere({ names, ...table }: OperationTable, word: string): (row: number) => boolean {
  const tests = (["f", "key", "node", "call", "result"] as const).map((column) =>
    among(table[column], names[column], (name) => name.includes(word)),
  );
  return (row) => tests.some((test) => test(row));
}

/** Tests each distinct name once instead of testing every row. */
function among(
  column: Uint32Array,
  names: readonly string[],
  isMatch: (name: string) => boolean,
): (row: number) => boolean {
  const matching = Uint8Array.from(names, (name) => (isMatch(name.toLowerCase()) ? 1 : 0));
  return (row) => matching[column[row] ?? 0] === 1;
}
