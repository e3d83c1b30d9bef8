// Reads the entries of `.debug_info`. See sections 2.17 and 7.5 of the DWARF 5 standard.
import { Cursor, wordAt } from "../cursor.ts";
import type { Elf } from "../elf.ts";
import type { Range } from "../lookup.ts";
import {
  type Encoding,
  FORM,
  isAddressIndex,
  isStringIndex,
  isUnitReference,
  readEncoding,
  readForm,
  sizeOf,
  stringOf,
} from "./forms.ts";

export const ATTRIBUTE = {
  name: 0x03,
  lineTable: 0x10,
  lowPc: 0x11,
  highPc: 0x12,
  language: 0x13,
  folder: 0x1b,
  origin: 0x31,
  specification: 0x47,
  ranges: 0x55,
  callFile: 0x58,
  callLine: 0x59,
  linkageName: 0x6e,
  stringBase: 0x72,
  addressBase: 0x73,
  rangeBase: 0x74,
  oldLinkageName: 0x2007,
};

interface Abbreviation {
  readonly tag: number;
  readonly hasChildren: boolean;
  readonly hasAddresses: boolean;
  readonly attributes: readonly number[];
  readonly forms: readonly number[];
  readonly constants: readonly number[];
  /** The size of an entry, or NaN if it varies. */
  readonly bytes: number;
}

export interface Entry {
  readonly abbreviation: Abbreviation;
  readonly values: readonly number[];
}

const UNIT_TYPE = { compile: 1, type: 2, skeleton: 4 };
const RANGE = {
  end: 0,
  baseIndex: 1,
  indexes: 2,
  indexAndLength: 3,
  offsets: 4,
  base: 5,
  addresses: 6,
};

export function readUnits(elf: Elf): Unit[] {
  const units: Unit[] = [];
  for (let at = 0; at < elf.section(".debug_info").length; at = (units.at(-1) as Unit).end)
    units.push(new Unit(elf, at));
  return units;
}

export function numberIn({ abbreviation, values }: Entry, attribute: number): number | undefined {
  const index = abbreviation.attributes.indexOf(attribute);
  return index < 0 ? undefined : values[index];
}

function formIn({ abbreviation }: Entry, attribute: number): number {
  const index = abbreviation.attributes.indexOf(attribute);
  return index < 0 ? 0 : (abbreviation.forms[index] as number);
}

export class Unit implements Range {
  readonly start: number;
  readonly end: number;
  readonly root: Entry;
  readonly #elf: Elf;
  readonly #data: Buffer;
  readonly #encoding: Encoding;
  readonly #rootAt: number;
  readonly #abbreviations: Abbreviation[] = [];
  readonly #nextAbbreviation: Cursor;

  constructor(elf: Elf, start: number) {
    this.#elf = elf;
    this.#data = elf.section(".debug_info");
    const cursor = new Cursor(this.#data, start);
    this.#encoding = readEncoding(cursor);
    const { end, version, offsetBytes } = this.#encoding;
    this.start = start;
    this.end = end;
    const type = version >= 5 ? cursor.fixed(2) & 255 : UNIT_TYPE.compile;
    this.#nextAbbreviation = new Cursor(elf.section(".debug_abbrev"), cursor.fixed(offsetBytes));
    if (version < 5) cursor.at++;
    if (type === UNIT_TYPE.skeleton) cursor.at += 8;
    if (type === UNIT_TYPE.type) cursor.at += 8 + offsetBytes;
    this.#rootAt = cursor.at;
    this.root = this.entryAt(cursor.at);
  }

  entryAt(offset: number): Entry {
    const cursor = new Cursor(this.#data, offset);
    return this.#readEntry(cursor, this.#abbreviationOf(cursor.varint()));
  }

  /** Visits the entries that have addresses, parents first. Each gets the result for its nearest visited ancestor. */
  walk<T>(outermost: T, visit: (entry: Entry, parent: T) => T): void {
    const parents = [outermost];
    for (
      const cursor = new Cursor(this.#data, this.#rootAt);
      cursor.at < this.end && parents.length > 0;
    ) {
      const code = cursor.varint();
      if (code === 0) {
        parents.pop();
        continue;
      }
      const abbreviation = this.#abbreviationOf(code);
      const { hasAddresses, bytes, forms } = abbreviation;
      let result = parents[parents.length - 1] as T;
      if (hasAddresses) result = visit(this.#readEntry(cursor, abbreviation), result);
      else if (bytes >= 0) cursor.at += bytes;
      else for (const form of forms) readForm(cursor, form, this.#encoding);
      if (abbreviation.hasChildren) parents.push(result);
    }
  }

  stringIn(entry: Entry, attribute: number): string {
    const form = formIn(entry, attribute);
    const value = numberIn(entry, attribute) ?? 0;
    if (!isStringIndex(form)) return stringOf(this.#elf, this.#data, form, value);
    return stringOf(
      this.#elf,
      this.#data,
      FORM.strp,
      this.#offsetAt(".debug_str_offsets", ATTRIBUTE.stringBase, value),
    );
  }

  /** An offset in `.debug_info`. */
  referenceIn(entry: Entry, attribute: number): number | undefined {
    const form = formIn(entry, attribute);
    const value = numberIn(entry, attribute) ?? 0;
    if (isUnitReference(form)) return this.start + value;
    return form === FORM.refAddr ? value : undefined;
  }

  rangesOf(entry: Entry): Range[] {
    const list = numberIn(entry, ATTRIBUTE.ranges);
    if (list === undefined) {
      const start = this.#addressIn(entry, ATTRIBUTE.lowPc);
      const form = formIn(entry, ATTRIBUTE.highPc);
      const high = this.#addressIn(entry, ATTRIBUTE.highPc);
      return [{ start, end: form === FORM.addr || isAddressIndex(form) ? high : start + high }];
    }
    if (this.#encoding.version < 5) return this.#readOldRanges(list);
    if (formIn(entry, ATTRIBUTE.ranges) !== FORM.rnglistx) return this.#readRanges(list);
    return this.#readRanges(
      this.#base(ATTRIBUTE.rangeBase) +
        this.#offsetAt(".debug_rnglists", ATTRIBUTE.rangeBase, list),
    );
  }

  #abbreviationOf(code: number): Abbreviation {
    for (;;) {
      const known = this.#abbreviations[code];
      if (known) return known;
      const next = this.#nextAbbreviation.varint();
      if (next === 0) throw new RangeError("an abbreviation is missing");
      this.#abbreviations[next] = readAbbreviation(this.#nextAbbreviation, this.#encoding);
    }
  }

  #readEntry(cursor: Cursor, abbreviation: Abbreviation): Entry {
    const { forms, constants } = abbreviation;
    const values = constants.slice();
    for (let index = 0; index < forms.length; index++)
      if (forms[index] !== FORM.implicitConst)
        values[index] = readForm(cursor, forms[index] as number, this.#encoding);
    return { abbreviation, values };
  }

  #base(attribute: number): number {
    return numberIn(this.root, attribute) ?? 0;
  }

  #offsetAt(section: string, base: number, index: number): number {
    return this.#elf
      .section(section)
      .readUInt32LE(this.#base(base) + index * this.#encoding.offsetBytes);
  }

  #addressAt(index: number): number {
    return wordAt(this.#elf.section(".debug_addr"), this.#base(ATTRIBUTE.addressBase) + 8 * index);
  }

  #addressIn(entry: Entry, attribute: number): number {
    const value = numberIn(entry, attribute) ?? 0;
    return isAddressIndex(formIn(entry, attribute)) ? this.#addressAt(value) : value;
  }

  #readOldRanges(offset: number): Range[] {
    const data = this.#elf.section(".debug_ranges");
    const ranges: Range[] = [];
    for (let at = offset, base = this.#addressIn(this.root, ATTRIBUTE.lowPc); ; at += 16) {
      const start = wordAt(data, at);
      const end = wordAt(data, at + 8);
      if (start === 0 && end === 0) return ranges;
      if (start >= 2 ** 64) base = end;
      else ranges.push({ start: base + start, end: base + end });
    }
  }

  #readRanges(offset: number): Range[] {
    const cursor = new Cursor(this.#elf.section(".debug_rnglists"), offset);
    const ranges: Range[] = [];
    const address = (kind: number): number =>
      kind < RANGE.offsets ? this.#addressAt(cursor.varint()) : cursor.fixed(8);
    let base = this.#addressIn(this.root, ATTRIBUTE.lowPc);
    for (let kind = cursor.byte(); kind !== RANGE.end; kind = cursor.byte()) {
      if (kind === RANGE.base || kind === RANGE.baseIndex) base = address(kind);
      else if (kind === RANGE.offsets)
        ranges.push({ start: base + cursor.varint(), end: base + cursor.varint() });
      else if (kind === RANGE.indexes || kind === RANGE.addresses)
        ranges.push({ start: address(kind), end: address(kind) });
      else {
        const start = address(kind);
        ranges.push({ start, end: start + cursor.varint() });
      }
    }
    return ranges;
  }
}

function readAbbreviation(cursor: Cursor, encoding: Encoding): Abbreviation {
  const tag = cursor.varint();
  const hasChildren = cursor.byte() !== 0;
  const attributes: number[] = [];
  const forms: number[] = [];
  const constants: number[] = [];
  for (let bytes = 0, hasAddresses = false; ; ) {
    const attribute = cursor.varint();
    const form = cursor.varint();
    if (attribute === 0)
      return { tag, hasChildren, hasAddresses, attributes, forms, constants, bytes };
    attributes.push(attribute);
    hasAddresses ||= attribute === ATTRIBUTE.highPc || attribute === ATTRIBUTE.ranges;
    forms.push(form);
    constants.push(form === FORM.implicitConst ? cursor.varint(true) : 0);
    bytes += sizeOf(form, encoding);
  }
}
