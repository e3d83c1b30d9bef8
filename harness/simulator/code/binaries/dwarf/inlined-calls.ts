import type { ElfFunction } from "../elf.ts";
import { indexAt, type Range, rangeAt } from "../lookup.ts";
import type { Row } from "./line-table.ts";
import { ATTRIBUTE, numberIn, type Unit } from "./unit.ts";

export interface InlinedCall {
  /** The offset of the called function's entry in `.debug_info`. */
  readonly callee: number;
  readonly file: number;
  readonly line: number;
  readonly caller: InlinedCall | null;
}

export interface InlinedRange extends Range {
  readonly call: InlinedCall;
}

const TAG = { inlinedSubroutine: 0x1d, subprogram: 0x2e };

/** Returns the inlined code in each function of a unit, callers first. */
export function inlinedRangesOf(
  unit: Unit,
  functions: readonly ElfFunction[],
): Map<ElfFunction, InlinedRange[]> {
  const found = new Map<ElfFunction, InlinedRange[]>();
  unit.walk<InlinedCall | null | "dropped">(null, (entry, caller) => {
    const { tag } = entry.abbreviation;
    if (tag === TAG.subprogram)
      return unit.rangesOf(entry).some((it) => rangeAt(functions, it.start)) ? null : "dropped";
    if (tag !== TAG.inlinedSubroutine || caller === "dropped") return caller;
    const call = {
      callee: unit.referenceIn(entry, ATTRIBUTE.origin) ?? -1,
      file: numberIn(entry, ATTRIBUTE.callFile) ?? -1,
      line: numberIn(entry, ATTRIBUTE.callLine) ?? 0,
      caller,
    };
    for (const { start, end } of unit.rangesOf(entry)) {
      const owner = rangeAt(functions, start);
      if (!owner) continue;
      if (!found.has(owner)) found.set(owner, []);
      found.get(owner)?.push({ start, end, call });
    }
    return call;
  });
  return found;
}

/** Returns the innermost call of each row. */
export function callsOfRows(
  rows: readonly Row[],
  ranges: readonly InlinedRange[],
): (InlinedCall | null)[] {
  const calls = new Array<InlinedCall | null>(rows.length).fill(null);
  for (const { start, end, call } of ranges)
    calls.fill(call, indexAt(rows, start - 1) + 1, indexAt(rows, end - 1) + 1);
  return calls;
}

/** The mangled name of a function, or else its plain name. After LTO, the declaration can be in another unit. */
export function symbolOfEntry(units: readonly Unit[], offset: number): string {
  const unit = rangeAt(units, offset);
  if (!unit) return "";
  const entry = unit.entryAt(offset);
  const declaration =
    unit.referenceIn(entry, ATTRIBUTE.origin) ??
    unit.referenceIn(entry, ATTRIBUTE.specification) ??
    -1;
  return (
    unit.stringIn(entry, ATTRIBUTE.linkageName) ||
    unit.stringIn(entry, ATTRIBUTE.oldLinkageName) ||
    symbolOfEntry(units, declaration) ||
    unit.stringIn(entry, ATTRIBUTE.name)
  );
}
