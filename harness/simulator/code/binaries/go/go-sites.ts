import type { GoParking } from "../../table.ts";
import type { Elf } from "../elf.ts";
import type { Callee, Origin, Span } from "../function-sites.ts";
import { memoize, rangeAt } from "../lookup.ts";
import type { TableBuilder } from "../table-builder.ts";
import { originOfGoFile, readBuildInfo } from "./build-info.ts";
import { type GoFunction, Pclntab, valueAt } from "./pclntab.ts";
import {
  goOperationOf,
  insideVectorCopies,
  isSafePoint,
  parkingOf,
  standardRootOf,
} from "./runtime.ts";

interface Program {
  readonly table: Pclntab;
  readonly originOf: (file: string) => Origin;
  readonly operationOf: (name: string) => string;
}

/** Adds the sites of a program's Go code, and returns what is needed to stall its goroutines. */
export function addGoSites(elf: Elf, builder: TableBuilder): GoParking | null {
  const info = readBuildInfo(elf.section(".go.buildinfo"));
  const table = new Pclntab(elf);
  const parking = parkingOf(elf, table, info.version);
  const root = standardRootOf(table);
  const originOf = memoize((file: string) => originOfGoFile(file, root, info));
  const program = { table, originOf, operationOf: memoize(goOperationOf) };
  const calleeAt = memoize((target: number): Callee | null => {
    const operation = goOperationOf(rangeAt(table.functions, target)?.name ?? "");
    return operation ? { operation, isAtEnd: false } : null;
  });
  for (const it of table.functions) {
    const files = table.isAssembly(it) ? [] : table.table(it, "file");
    // A generated wrapper counts too, because it may have the only copy of a method that runs.
    if (files.every(({ value }) => originOf(table.fileOf(it, value)) === "library")) continue;
    const end = files.at(-1)?.end ?? it.end;
    builder.add({
      start: it.start,
      end,
      spans: spansOf(program, it),
      hasEntry: true,
      calleeAt,
      unsafeIn: (instructions) =>
        parking ? insideVectorCopies(elf.bytesAt(it.start), instructions) : undefined,
    });
  }
  return parking;
}

function spansOf({ table, originOf, operationOf }: Program, it: GoFunction): Span[] {
  const files = table.table(it, "file");
  const lines = table.table(it, "line");
  const inlined = table.pcdata(it, "inlined");
  const unsafe = table.pcdata(it, "unsafePoint");
  const recovery = table.recoveryOf(it);
  const fileOf = memoize((index: number) => table.fileOf(it, index));
  const callOf = memoize((index: number) => (index < 0 ? null : table.inlinedCall(it, index)));

  // A cycle in a corrupt table overflows the stack, which is a RangeError like any other corruption.
  const describe = (address: number, operation: string): Pick<Span, "source" | "operation"> => {
    const call = callOf(valueAt(inlined, address));
    const file = fileOf(valueAt(files, address));
    const line = valueAt(lines, address);
    const origin = originOf(file);
    if (origin !== "library" && line > 0)
      return {
        source: { file, line, function: (call ?? it).name, isOwn: origin === "own" },
        operation,
      };
    return call
      ? describe(call.callerAddress, operationOf(call.name) || operation)
      : { source: null, operation };
  };

  const starts = new Set(lines.concat(files, inlined, unsafe).map((range) => range.start));
  return [...starts]
    .sort((a, b) => a - b)
    .map((start) => {
      const { source, operation } = describe(start, "");
      const innermost = (callOf(valueAt(inlined, start)) ?? it).name;
      const isStallable = isSafePoint(table, it, valueAt(unsafe, start), innermost);
      return {
        start,
        source,
        startsLine: start === recovery ? "never" : "if new",
        operation,
        isStallable,
      };
    });
}
