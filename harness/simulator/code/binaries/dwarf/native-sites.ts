import { textAt } from "../cursor.ts";
import type { Elf, ElfFunction } from "../elf.ts";
import { indexAt, memoize, rangeAt } from "../lookup.ts";
import type { TableBuilder } from "../table-builder.ts";
import { calleesOf } from "./callees.ts";
import { callsOfRows, inlinedRangesOf, symbolOfEntry } from "./inlined-calls.ts";
import { describeFile, describeFunction } from "./libraries.ts";
import { type Row, readLineTable, type Sequence } from "./line-table.ts";
import { spansOf } from "./spans.ts";
import { ATTRIBUTE, numberIn, readUnits } from "./unit.ts";

const LANGUAGE_ASSEMBLY = 0x8001;
const TAG_TYPE_UNIT = 0x41;

/** Adds the sites of the functions that have both a symbol and DWARF line tables. */
export function addNativeSites(elf: Elf, builder: TableBuilder): void {
  const functions = elf.functions();
  const units = readUnits(elf);
  const fileAt = memoize(describeFile);
  const functionNamed = memoize(describeFunction);
  const symbolOf = (it: ElfFunction): string => textAt(elf.section(".strtab"), it.nameAt);
  const nameOf = memoize((it: ElfFunction) => functionNamed(symbolOf(it)));
  const calleeAt = calleesOf(elf, functions, nameOf);
  // Several units can describe the one copy of an inline function that the linker has kept.
  const added = new Set<ElfFunction>();
  for (const unit of units) {
    const { root } = unit;
    const offset = numberIn(root, ATTRIBUTE.lineTable);
    if (
      offset === undefined ||
      root.abbreviation.tag === TAG_TYPE_UNIT ||
      numberIn(root, ATTRIBUTE.language) === LANGUAGE_ASSEMBLY
    )
      continue;
    const table = readLineTable(elf, offset, unit.stringIn(root, ATTRIBUTE.folder));
    const fileOf = memoize((index: number) => fileAt(table.fileOf(index)));
    const parts = table.sequences.flatMap((it) => splitByFunction(it, functions));
    if (parts.every(({ rows }) => rows.every((it) => fileOf(it.file).origin === "library")))
      continue;
    const inlined = inlinedRangesOf(unit, functions);
    const calleeOf = memoize((entry: number) => functionNamed(symbolOfEntry(units, entry)));
    for (const { owner, rows } of parts) {
      if (added.has(owner)) continue;
      const calls = callsOfRows(rows, inlined.get(owner) ?? []);
      const spans = spansOf(rows, calls, {
        fileOf,
        functionOf: (call) => (call ? calleeOf(call.callee) : nameOf(owner)),
      });
      const hasEntry = !/\.(cold|part)(\.\d+)?$/.test(symbolOf(owner));
      if (builder.add({ start: owner.start, end: owner.end, spans, hasEntry, calleeAt }))
        added.add(owner);
    }
  }
}

interface Part {
  readonly owner: ElfFunction;
  readonly rows: readonly Row[];
}

function splitByFunction({ rows, end }: Sequence, functions: readonly ElfFunction[]): Part[] {
  // A sequence that the linker has dropped starts at 0 or -1, and can overlap with real code.
  if (!rows[0] || !rangeAt(functions, rows[0].start)) return [];
  return functions
    .slice(indexAt(functions, rows[0].start), indexAt(functions, end - 1) + 1)
    .map((owner) => ({
      owner,
      rows: rows.slice(indexAt(rows, owner.start - 1) + 1, indexAt(rows, owner.end - 1) + 1),
    }));
}
