import { UsageError } from "../../../core/errors.ts";
import { exact, mapOf, setOf, textBesideKeywords } from "../../../core/values/exact.ts";
import type { Json } from "../../../core/values/json.ts";
import { atomOf, qualified } from "./atoms.ts";
import { CharCode, closes, isBlank, isDelimiter } from "./characters.ts";
import { tagged } from "./tags.ts";

/** Deeper values are rejected, because checkers recurse into values. */
const MAX_DEPTH = 1_000;

/** Thrown when the text ends in the middle of a value. More text may follow. */
export const INCOMPLETE = Symbol("incomplete");

/** Reads EDN values from a text that may still grow. */
export class EdnParser {
  text = "";
  at = 0;
  /** The line of `at`, from 1. */
  line = 1;
  /** Whether the input has ended, so that a token at its end is complete. */
  isWhole = false;
  readonly #file: string;
  #depth = 0;

  constructor(file: string) {
    this.#file = file;
  }

  /** Skips whitespace, commas, comments and discarded values. Returns the next character code, or NaN at the end. */
  peek(): number {
    for (;;) {
      const code = this.text.charCodeAt(this.at);
      if (code === CharCode.lineFeed) this.line++;
      else if (code === CharCode.semicolon) {
        const end = this.text.indexOf("\n", this.at);
        if (end === -1 && !this.isWhole) throw INCOMPLETE;
        this.at = end === -1 ? this.text.length : end;
        continue;
      } else if (
        code === CharCode.hash &&
        this.text.charCodeAt(this.at + 1) === CharCode.underscore
      ) {
        this.at += 2;
        this.#nestedValue();
        continue;
      } else if (!isBlank(code)) return code;
      this.at++;
    }
  }

  value(): Json {
    const code = this.peek();
    switch (code) {
      case CharCode.quote:
        return textBesideKeywords(this.#string());
      case CharCode.openBracket:
      case CharCode.openParenthesis:
        return this.#elements(code);
      case CharCode.openBrace:
        return mapOf(this.#pairs());
      case CharCode.hash:
        return this.#tagged();
      case CharCode.caret:
        // Metadata does not affect equality.
        this.at++;
        this.#nestedValue();
        return this.#nestedValue();
      case CharCode.apostrophe:
      case CharCode.at:
      case CharCode.backtick:
      case CharCode.tilde:
        this.at++;
        return tagged(String.fromCharCode(code), this.#nestedValue());
      default:
        if (closes(code)) throw this.error(`unmatched '${this.text[this.at]}'`);
        return atomOf(this.word());
    }
  }

  /** Reads the token up to the next delimiter. */
  word(): string {
    const { text } = this;
    const begin = this.at;
    let end = begin + (text.charCodeAt(begin) === CharCode.backslash ? 2 : 0);
    while (end < text.length && !isDelimiter(text.charCodeAt(end))) end++;
    if (end >= text.length && (!this.isWhole || begin >= text.length)) throw INCOMPLETE;
    this.at = end;
    return text.slice(begin, end);
  }

  error(problem: string, line = this.line): UsageError {
    return new UsageError(`${this.#file}:${line}: ${problem}`, {
      hint: "The file is not valid EDN. Check whether it is truncated, or name its format with --format.",
    });
  }

  /** The error for an input that ends in the middle of a value. */
  unfinished(): UsageError {
    const isText = (this.text.slice(this.at).match(/(?<!\\)"/g)?.length ?? 0) % 2 === 1;
    return isText
      ? this.error("unterminated string")
      : this.unclosed(this.text[this.at] ?? "", this.line);
  }

  unclosed(bracket: string, line: number): UsageError {
    return this.error(`unclosed '${bracket}'`, line);
  }

  #string(): string {
    const begin = this.at + 1;
    let end = this.text.indexOf('"', begin);
    while (end !== -1 && this.#isEscaped(end, begin)) end = this.text.indexOf('"', end + 1);
    if (end === -1) throw INCOMPLETE;
    const inner = this.text.slice(begin, end);
    this.at = end + 1;
    for (let at = inner.indexOf("\n"); at !== -1; at = inner.indexOf("\n", at + 1)) this.line++;
    return inner.includes("\\") ? unescaped(inner) : inner;
  }

  #isEscaped(quote: number, begin: number): boolean {
    let at = quote;
    while (at > begin && this.text.charCodeAt(at - 1) === CharCode.backslash) at--;
    return (quote - at) % 2 === 1;
  }

  #elements(open: number): readonly Json[] {
    const elements: Json[] = [];
    this.#enter();
    while (!this.#isAtEnd(open)) elements.push(this.value());
    return elements;
  }

  #pairs(): readonly (readonly [Json, Json])[] {
    const pairs: [Json, Json][] = [];
    this.#enter();
    while (!this.#isAtEnd(CharCode.openBrace)) {
      const key = this.value();
      if (closes(this.peek())) throw this.error("a map with a key that has no value");
      pairs.push([key, this.value()]);
    }
    return pairs;
  }

  #enter(): void {
    this.#descend();
    this.at++;
  }

  #descend(): void {
    if (++this.#depth > MAX_DEPTH) throw this.error(`values nested more than ${MAX_DEPTH} deep`);
  }

  #isAtEnd(open: number): boolean {
    const code = this.peek();
    if (Number.isNaN(code)) throw INCOMPLETE;
    if (!closes(code)) return false;
    if (!closes(code, open)) throw this.error(`unmatched '${this.text[this.at]}'`);
    this.at++;
    this.#depth--;
    return true;
  }

  /** `#{1 2}`, `#inst "..."`, `#:ns{:a 1}`, `##NaN`, `#"regex"`, `#object[...]`, `#'a/var`, `#(inc %)`, `#<Atom 1>`. */
  #tagged(): Json {
    this.at++;
    const code = this.text.charCodeAt(this.at);
    if (Number.isNaN(code)) throw INCOMPLETE;
    if (code === CharCode.openBrace) return setOf(this.#elements(code));
    if (code === CharCode.quote) return exact(`#${JSON.stringify(this.#string())}`);
    if (code === CharCode.lessThan) return exact(`#${this.#unreadable()}`);
    if (code === CharCode.openParenthesis) return tagged("fn", this.#elements(code));
    if (code === CharCode.hash || code === CharCode.apostrophe) return exact(`#${this.word()}`);
    const tag = this.word();
    if (tag.startsWith(":") && this.peek() === CharCode.openBrace)
      return mapOf(this.#pairs().map(([name, value]) => [qualified(name, tag), value]));
    return tagged(tag, this.#nestedValue());
  }

  /**
   * `<Exception java.io.IOException: closed>`, as old Clojure versions print objects. Brackets nest, except in `->`.
   */
  #unreadable(): string {
    const { at: begin, text } = this;
    let depth = 0;
    for (let at = begin; at < text.length; at++) {
      if (text[at] === "<") depth++;
      if (text[at] !== ">" || text[at - 1] === "-" || --depth > 0) continue;
      this.at = at + 1;
      const form = text.slice(begin, this.at);
      this.line += form.split("\n").length - 1;
      return form;
    }
    throw INCOMPLETE;
  }

  /** Reads the value after a tag or `#_`. */
  #nestedValue(): Json {
    this.#descend();
    const value = this.value();
    this.#depth--;
    return value;
  }

  /** Rewinds to the start of an incomplete value, to retry when more text arrives. */
  returnTo(at: number, line: number): void {
    this.at = at;
    this.line = line;
    this.#depth = 0;
  }
}

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", b: "\b", f: "\f" };

/** Resolves the escape sequences of a string literal. */
export function unescaped(text: string): string {
  return text.replace(/\\(?:u([0-9a-fA-F]{4})|([\s\S]))/g, (_, hex?: string, character?: string) =>
    hex === undefined
      ? (ESCAPES[character ?? ""] ?? character ?? "")
      : String.fromCharCode(Number.parseInt(hex, 16)),
  );
}
