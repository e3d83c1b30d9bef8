import type { CodeTable } from "../table.ts";
import type { Elf } from "./elf.ts";
import { type FunctionCode, sitesOf } from "./function-sites.ts";
import { decode } from "./instructions/decode.ts";
import { memoize } from "./lookup.ts";

type Columns = Omit<CodeTable, "digest" | "name" | "runtime" | "parking">;

const COLUMNS = 6;

/** Collects the sites of functions, in any order. */
export class TableBuilder {
  readonly #elf: Elf;
  readonly #texts = [""];
  readonly #indexOf = memoize((text: string): number => (text ? this.#texts.push(text) - 1 : 0));
  /** The rows of each function, by its offset in the file. */
  readonly #functions = new Map<number, Uint32Array>();
  #rejected = 0;

  constructor(elf: Elf) {
    this.#elf = elf;
  }

  /** Skips a function whose spans do not match its instructions, and returns false. */
  add(code: FunctionCode): boolean {
    if (!code.spans.some((it) => it.source)) return true;
    const { instructions, isComplete } = decode(this.#elf, code);
    const sites = isComplete ? sitesOf(code, instructions) : null;
    if (sites === null) {
      this.#rejected++;
      return false;
    }
    const offset = this.#elf.offsetOf(code.start);
    const rows = new Uint32Array(COLUMNS * sites.length);
    let at = 0;
    for (const { address, kinds, source, remark } of sites) {
      rows[at++] = offset + address - code.start;
      rows[at++] = kinds;
      rows[at++] = source.line;
      rows[at++] = this.#indexOf(source.file);
      rows[at++] = this.#indexOf(source.function);
      rows[at++] = this.#indexOf(remark);
    }
    this.#functions.set(offset, rows);
    return true;
  }

  /** Throws if most functions were skipped, because the others may then match by accident. */
  finish(): Columns {
    if (this.#rejected > this.#functions.size)
      throw new Error("its line tables do not match its code");
    const sorted = [...this.#functions].sort((a, b) => a[0] - b[0]).map((it) => it[1]);
    const count = sorted.reduce((sum, rows) => sum + rows.length / COLUMNS, 0);
    const column = (index: number): Uint32Array => {
      const values = new Uint32Array(count);
      let site = 0;
      for (const rows of sorted)
        for (let at = index; at < rows.length; at += COLUMNS) values[site++] = rows[at] as number;
      return values;
    };
    const offsets = column(0);
    if (offsets.some((it, site) => site > 0 && it <= (offsets[site - 1] as number)))
      throw new RangeError("functions overlap");
    return {
      offsets,
      kinds: new Uint8Array(column(1)),
      lines: column(2),
      files: column(3),
      functions: column(4),
      remarks: column(5),
      texts: this.#texts,
    };
  }
}
