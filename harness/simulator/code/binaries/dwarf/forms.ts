// Reads the values of attributes. See section 7.5 of the DWARF 5 standard.
import { type Cursor, textAt } from "../cursor.ts";
import type { Elf } from "../elf.ts";

/** The start of a unit in `.debug_info` or `.debug_line`. */
export interface Encoding {
  readonly end: number;
  readonly version: number;
  readonly offsetBytes: number;
}

export const FORM = {
  addr: 0x01,
  string: 0x08,
  strp: 0x0e,
  refAddr: 0x10,
  lineStrp: 0x1f,
  implicitConst: 0x21,
  rnglistx: 0x23,
};

type Storage =
  | number
  | "offset"
  | "varint"
  | "string"
  | "block"
  | "block1"
  | "block2"
  | "block4"
  | "indirect";

const FORMS_BY_STORAGE: readonly (readonly [Storage, readonly number[]])[] = [
  [0, [0x19, FORM.implicitConst]],
  [1, [0x0b, 0x0c, 0x11, 0x25, 0x29]],
  [2, [0x05, 0x12, 0x26, 0x2a]],
  [3, [0x27, 0x2b]],
  [4, [0x06, 0x13, 0x1c, 0x28, 0x2c]],
  [8, [FORM.addr, 0x07, 0x14, 0x20, 0x24]],
  [16, [0x1e]],
  ["offset", [FORM.strp, FORM.refAddr, 0x17, 0x1d, FORM.lineStrp, 0x1f20, 0x1f21]],
  ["varint", [0x0d, 0x0f, 0x15, 0x1a, 0x1b, 0x22, FORM.rnglistx, 0x1f01, 0x1f02]],
  ["string", [FORM.string]],
  ["block", [0x09, 0x18]],
  ["block1", [0x0a]],
  ["block2", [0x03]],
  ["block4", [0x04]],
  ["indirect", [0x16]],
];
/** An array, because a large program needs many millions of lookups. */
const STORAGE = new Array<Storage | undefined>(0x2000).fill(undefined);
for (const [storage, forms] of FORMS_BY_STORAGE) for (const form of forms) STORAGE[form] = storage;
const LENGTH_BYTES = { block1: 1, block2: 2, block4: 4 };

export function readEncoding(cursor: Cursor): Encoding {
  const short = cursor.fixed(4);
  const offsetBytes = short === 0xffffffff ? 8 : 4;
  const end = (offsetBytes === 8 ? cursor.fixed(8) : short) + cursor.at;
  const version = cursor.fixed(2);
  if (end > cursor.data.length) throw new RangeError("a unit is longer than its section");
  if (version < 2 || version > 5)
    throw new Error(`its DWARF version is ${version}, and not 2 to 5`);
  return { end, version, offsetBytes };
}

/** The size of a form's values, or NaN if it varies. */
export function sizeOf(form: number, encoding: Encoding): number {
  if (form === FORM.refAddr && encoding.version === 2) return 8;
  const storage = STORAGE[form];
  if (storage === "offset") return encoding.offsetBytes;
  return typeof storage === "number" ? storage : Number.NaN;
}

/** Returns a number as it is stored, or the position of a string or a block. */
export function readForm(cursor: Cursor, form: number, encoding: Encoding): number {
  const storage = STORAGE[form];
  const start = cursor.at;
  if (typeof storage === "number") return cursor.fixed(storage);
  if (storage === undefined) throw new Error(`it has the unknown DWARF form ${form}`);
  if (storage === "offset") return cursor.fixed(sizeOf(form, encoding));
  if (storage === "varint") return cursor.varint();
  if (storage === "indirect") return readForm(cursor, cursor.varint(), encoding);
  if (storage === "string") while (cursor.byte() !== 0);
  else
    cursor.at =
      (storage === "block" ? cursor.varint() : cursor.fixed(LENGTH_BYTES[storage])) + cursor.at;
  return start;
}

/** Resolves a value that was read from `data`. Returns "" for a string in another file. */
export function stringOf(elf: Elf, data: Buffer, form: number, value: number): string {
  if (form === FORM.string) return textAt(data, value);
  if (form === FORM.strp) return textAt(elf.section(".debug_str"), value);
  return form === FORM.lineStrp ? textAt(elf.section(".debug_line_str"), value) : "";
}

export function isStringIndex(form: number): boolean {
  return form === 0x1a || (form >= 0x25 && form <= 0x28);
}

export function isAddressIndex(form: number): boolean {
  return form === 0x1b || (form >= 0x29 && form <= 0x2c);
}

export function isUnitReference(form: number): boolean {
  return form >= 0x11 && form <= 0x15;
}
