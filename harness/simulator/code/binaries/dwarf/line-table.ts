// Runs a line number program. See section 6.2 of the DWARF 5 standard.
import { posix } from "node:path";
import { Cursor } from "../cursor.ts";
import type { Elf } from "../elf.ts";
import { type Encoding, readEncoding, readForm, stringOf } from "./forms.ts";

export interface Row {
  readonly start: number;
  readonly file: number;
  readonly line: number;
  readonly isStatement: boolean;
}

/** The rows of contiguous code, strictly ascending. */
export interface Sequence {
  readonly rows: readonly Row[];
  readonly end: number;
}

interface Header {
  readonly end: number;
  readonly quantum: number;
  readonly isStatement: boolean;
  readonly lineBase: number;
  readonly lineRange: number;
  readonly operandCounts: readonly number[];
}

interface PathEntry {
  name: string;
  folder: number;
}

export interface LineTable {
  readonly fileOf: (index: number) => string;
  readonly sequences: readonly Sequence[];
}

const OP = {
  extended: 0,
  copy: 1,
  advancePc: 2,
  advanceLine: 3,
  setFile: 4,
  negateStatement: 6,
  constAddPc: 8,
  fixedAdvancePc: 9,
};
const EXTENDED = { endSequence: 1, setAddress: 2 };
const CONTENT = { path: 1, folder: 2 };

/** @param folder the compiler's working directory. */
export function readLineTable(elf: Elf, offset: number, folder: string): LineTable {
  const cursor = new Cursor(elf.section(".debug_line"), offset);
  const encoding = readEncoding(cursor);
  const { end, version } = encoding;
  if (version >= 5) cursor.at += 2;
  const program = cursor.fixed(encoding.offsetBytes) + cursor.at;
  const quantum = cursor.byte();
  if (version >= 4) cursor.at++;
  const isStatement = cursor.byte() !== 0;
  const lineBase = (cursor.byte() << 24) >> 24;
  const lineRange = cursor.byte();
  if (lineRange === 0) throw new RangeError("the line range is 0");
  const operandCounts = [0, ...Array.from({ length: cursor.byte() - 1 }, () => cursor.byte())];
  const folders = version >= 5 ? readPaths(elf, cursor, encoding) : readOldPaths(cursor, 0);
  const files = version >= 5 ? readPaths(elf, cursor, encoding) : readOldPaths(cursor, 3);
  const header = { end, quantum, isStatement, lineBase, lineRange, operandCounts };
  const sequences: Sequence[] = [];
  for (cursor.at = program; cursor.at < end; ) sequences.push(readSequence(cursor, header));
  const fileOf = (index: number): string => {
    const file = files[index];
    if (!file?.name) return "";
    const parts = [
      folders[0]?.name || folder,
      (file.folder > 0 && folders[file.folder]?.name) || "",
      file.name,
    ];
    return posix.join(...parts.slice(Math.max(0, parts.findLastIndex(posix.isAbsolute))));
  };
  return { fileOf, sequences };
}

function readPaths(elf: Elf, cursor: Cursor, encoding: Encoding): PathEntry[] {
  const fields = Array.from({ length: cursor.byte() }, () => ({
    content: cursor.varint(),
    form: cursor.varint(),
  }));
  const length = cursor.varint();
  if (length > encoding.end - cursor.at) throw new RangeError("too many paths");
  return Array.from({ length }, () => {
    const entry = { name: "", folder: 0 };
    for (const { content, form } of fields) {
      const value = readForm(cursor, form, encoding);
      if (content === CONTENT.path) entry.name = stringOf(elf, cursor.data, form, value);
      if (content === CONTENT.folder) entry.folder = value;
    }
    return entry;
  });
}

/** Before DWARF 5, entries count from 1. */
function readOldPaths(cursor: Cursor, numbers: number): PathEntry[] {
  const entries = [{ name: "", folder: 0 }];
  for (let name = cursor.text(); name; name = cursor.text())
    entries.push({ name, folder: Array.from({ length: numbers }, () => cursor.varint())[0] ?? 0 });
  return entries;
}

function readSequence(cursor: Cursor, header: Header): Sequence {
  const { quantum, lineBase, lineRange, operandCounts } = header;
  const rows: Row[] = [];
  const state = { start: 0, file: 1, line: 1, isStatement: header.isStatement };
  while (cursor.at < header.end) {
    const opcode = cursor.byte();
    const special = opcode - operandCounts.length;
    if (special >= 0) {
      state.start += quantum * Math.floor(special / lineRange);
      state.line += lineBase + (special % lineRange);
      addRow(rows, state);
    } else if (opcode === OP.copy) addRow(rows, state);
    else if (opcode !== OP.extended) applyStandard(cursor, header, opcode, state);
    else if (applyExtended(cursor, state) === EXTENDED.endSequence) break;
  }
  const isAscending = rows.every((it, index) => it.start <= (rows[index + 1] ?? state).start);
  return { rows: isAscending ? rows.filter((it) => it.start < state.start) : [], end: state.start };
}

type State = { -readonly [Key in keyof Row]: Row[Key] };

/** Of several rows with one address, the last describes the instruction. */
function addRow(rows: Row[], { start, file, line, isStatement }: Row): void {
  const replaced = rows.at(-1)?.start === start ? rows.pop() : undefined;
  rows.push({ start, file, line, isStatement: isStatement || replaced?.isStatement === true });
}

function applyStandard(
  cursor: Cursor,
  { quantum, lineRange, operandCounts }: Header,
  opcode: number,
  state: State,
): void {
  if (opcode === OP.advancePc) state.start += quantum * cursor.varint();
  else if (opcode === OP.advanceLine) state.line += cursor.varint(true);
  else if (opcode === OP.setFile) state.file = cursor.varint();
  else if (opcode === OP.negateStatement) state.isStatement = !state.isStatement;
  else if (opcode === OP.constAddPc)
    state.start += quantum * Math.floor((255 - operandCounts.length) / lineRange);
  else if (opcode === OP.fixedAdvancePc) state.start += cursor.fixed(2);
  else for (let left = operandCounts[opcode] as number; left > 0; left--) cursor.varint();
}

function applyExtended(cursor: Cursor, state: State): number {
  const next = cursor.varint() + cursor.at;
  const opcode = cursor.byte();
  if (opcode === EXTENDED.setAddress) state.start = cursor.fixed(8);
  cursor.at = next;
  return opcode;
}
