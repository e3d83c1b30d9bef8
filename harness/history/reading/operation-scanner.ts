import { isOpType, type OpType } from "../../core/history/op.ts";
import { NEMESIS } from "../../core/ids.ts";
import type { Json } from "../../core/values/json.ts";
import type { Entry } from "./format.ts";

export const Code = {
  space: 0x20,
  quote: 0x22,
  hash: 0x23,
  comma: 0x2c,
  zero: 0x30,
  colon: 0x3a,
  openBracket: 0x5b,
  backslash: 0x5c,
  closeBracket: 0x5d,
  lowerA: 0x61,
  lowerN: 0x6e,
  openBrace: 0x7b,
  closeBrace: 0x7d,
} as const;

/** Returned for input that the scanner leaves to the full parser. */
export const NEEDS_FULL_PARSER = Symbol("strange");

/** A longer substring would keep the whole chunk that it was sliced from in memory. */
const MAX_STRING_LENGTH = 12;
/** Longer numbers may not be exact. */
const MAX_DIGITS = 15;
/** Deeper lists are left to the full parser, which enforces the depth limit. */
export const MOST_LEVELS = 8;
/** The size of the string cache, a power of two. */
const CACHE_SIZE = 64;

const MEMBERS = [
  "index",
  "time",
  "process",
  "type",
  "f",
  "key",
  "value",
  "node",
  "error",
  "observed",
];
/** By their first letter. */
const MEMBERS_BY_LETTER: readonly (readonly string[])[] = Array.from({ length: 26 }, (_, letter) =>
  MEMBERS.filter((name) => name.charCodeAt(0) - Code.lowerA === letter),
);

/**
 * A fast path for typical operations, which have only integers and short strings. It is several times faster than the
 * full parser. For any other input it returns null, and the caller uses the full parser.
 */
export abstract class OperationScanner {
  /** The `index` of the last entry, or -1 if it had none. */
  index = -1;
  /** The offset of the next character. */
  at = 0;
  protected text = "";
  /** The characters of `text` and then a zero. V8 reads a typed array much faster than a string. */
  #codes = new Uint16Array(1);
  #bytes = Buffer.from(this.#codes.buffer);
  readonly #words: string[] = new Array<string>(CACHE_SIZE).fill("");

  /** Scans the operation that starts at `begin`. */
  entry(text: string, begin: number, line: number): Entry | null {
    if (text !== this.text) this.#load(text);
    this.at = begin;
    this.index = -1;
    let process: Json | typeof NEEDS_FULL_PARSER | undefined;
    let type: OpType | undefined;
    let f: Json | typeof NEEDS_FULL_PARSER | undefined;
    let key: Json | undefined;
    let value: Json | undefined;
    let time: number | bigint | undefined;
    let node: string | undefined;
    let error: Json | undefined;
    let observed: Json | undefined;
    if (!this.begins()) return null;
    do {
      switch (this.#member()) {
        case "index": {
          const found = this.number();
          if (found === NEEDS_FULL_PARSER) return null;
          this.index = found;
          break;
        }
        case "time": {
          const found = this.#timestamp();
          if (found === NEEDS_FULL_PARSER) return null;
          time = found;
          break;
        }
        case "process":
          process = this.isAtWord() ? this.word() : this.number();
          break;
        case "type": {
          const found = this.word();
          if (!isOpType(found)) return null;
          type = found;
          break;
        }
        case "f":
          f = this.word();
          break;
        case "node": {
          const found = this.word();
          if (found === NEEDS_FULL_PARSER) return null;
          node = found;
          break;
        }
        case "error": {
          const found = this.error();
          if (found === NEEDS_FULL_PARSER) return null;
          error = found;
          break;
        }
        case "key": {
          const found = this.form();
          if (found === NEEDS_FULL_PARSER) return null;
          key = found;
          break;
        }
        case "value": {
          const found = this.value();
          if (found === NEEDS_FULL_PARSER) return null;
          value = found;
          break;
        }
        case "observed": {
          const found = this.form();
          if (found === NEEDS_FULL_PARSER) return null;
          observed = found;
          break;
        }
        default:
          return null;
      }
    } while (this.goesOn());
    if (!this.take(Code.closeBrace) || type === undefined) return null;
    if (typeof f !== "string" || f === "") return null;
    if (typeof process !== "number" && (process !== NEMESIS || (value ?? null) !== null))
      return null;
    return { line, process, type, f, key, value, time, node, error, observed };
  }

  /** Consumes the text before the first member. */
  protected abstract begins(): boolean;
  /** Consumes the text before a member's name. */
  protected abstract beginsMember(): boolean;
  /** Consumes the text after a member's name. */
  protected abstract endsMember(): boolean;
  /** Consumes a separator. Returns false if no member follows. */
  protected abstract goesOn(): boolean;
  protected abstract isAtWord(): boolean;
  /** A short string, or a keyword without its colon. */
  protected abstract word(): string | typeof NEEDS_FULL_PARSER;
  /** Any value. */
  protected abstract form(): Json | typeof NEEDS_FULL_PARSER;
  protected abstract error(): Json | typeof NEEDS_FULL_PARSER;

  /** The operation's `value` member. */
  protected value(): Json | typeof NEEDS_FULL_PARSER {
    return this.form();
  }

  protected codeAt(at: number): number {
    return this.#codes[at] as number;
  }

  protected take(code: number): boolean {
    if (this.codeAt(this.at) !== code) return false;
    this.at++;
    return true;
  }

  protected number(): number | typeof NEEDS_FULL_PARSER {
    const begin = this.at;
    let end = begin;
    let number = 0;
    for (;;) {
      const digit = this.codeAt(end) - Code.zero;
      if (!(digit >= 0 && digit <= 9)) break;
      number = 10 * number + digit;
      end++;
    }
    this.at = end;
    const digits = end - begin;
    const isPlain = digits === 1 || (digits > 1 && this.codeAt(begin) !== Code.zero);
    return isPlain && digits <= MAX_DIGITS ? number : NEEDS_FULL_PARSER;
  }

  /** A quoted string without escapes. */
  protected string(): string | typeof NEEDS_FULL_PARSER {
    const begin = this.at + 1;
    for (let end = begin; end <= begin + MAX_STRING_LENGTH; end++) {
      const code = this.codeAt(end);
      if (code === Code.backslash || !(code >= Code.space)) return NEEDS_FULL_PARSER;
      if (code !== Code.quote) continue;
      this.at = end + 1;
      return this.remembered(begin, end);
    }
    return NEEDS_FULL_PARSER;
  }

  /** Caches strings, because the same few occur on every line. */
  protected remembered(begin: number, end: number): string {
    if (begin === end) return "";
    const place = (7 * (end - begin) + this.codeAt(begin)) & (CACHE_SIZE - 1);
    const known = this.#words[place] as string;
    if (known.length === end - begin) {
      let at = 0;
      while (at < known.length && known.charCodeAt(at) === this.codeAt(begin + at)) at++;
      if (at === known.length) return known;
    }
    const word = this.text.slice(begin, end);
    this.#words[place] = word;
    return word;
  }

  #load(text: string): void {
    this.text = text;
    if (this.#codes.length <= text.length) {
      this.#codes = new Uint16Array(2 * text.length);
      this.#bytes = Buffer.from(this.#codes.buffer);
    }
    this.#bytes.write(text, "utf16le");
    this.#codes[text.length] = 0;
  }

  /** Unix timestamps in nanoseconds need a bigint. */
  #timestamp(): number | bigint | typeof NEEDS_FULL_PARSER {
    const begin = this.at;
    const number = this.number();
    if (number !== NEEDS_FULL_PARSER || this.at - begin <= MAX_DIGITS) return number;
    return BigInt(this.text.slice(begin, this.at));
  }

  #member(): string {
    if (!this.beginsMember()) return "";
    const begin = this.at;
    const names = MEMBERS_BY_LETTER[this.codeAt(begin) - Code.lowerA] ?? [];
    for (let candidate = 0; candidate < names.length; candidate++) {
      const name = names[candidate] as string;
      let at = 1;
      while (at < name.length && this.codeAt(begin + at) === name.charCodeAt(at)) at++;
      if (at < name.length) continue;
      this.at += at;
      return this.endsMember() ? name : "";
    }
    return "";
  }
}
