import { UsageError } from "../../../core/errors.ts";
import { exact, mapOf, setOf, textBesideKeywords } from "../../../core/exact.ts";
import type { Json } from "../../../core/json.ts";
import { atomOf, qualified } from "./atoms.ts";
import { CharCode, closes, isBlank, isDelimiter } from "./characters.ts";
import { unescaped } from "./strings.ts";
import { tagged } from "./tags.ts";

/** Deeper values are refused: every checker would have to go down as deep. */
const DEEPEST = 1_000;

/** Thrown where the text ends before a value does: more of it may come. */
export const INCOMPLETE = Symbol("incomplete");

/** Reads EDN values from a text that may still grow. */
export class EdnParser {
  text = "";
  at = 0;
  /** The line of `at`, from 1. */
  line = 1;
  /** Whether the text ends here, so that a word at its end is whole. */
  isWhole = false;
  readonly #file: string;
  #depth = 0;

  constructor(file: string) {
    this.#file = file;
  }

  /** Passes over blanks, commas, comments and discarded values; the character that follows, NaN at the end. */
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
        this.#valueBehind();
        continue;
      } else if (!isBlank(code)) return code;
      this.at++;
    }
  }

  /** The next value. */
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
        this.#valueBehind();
        return this.#valueBehind();
      case CharCode.apostrophe:
      case CharCode.at:
      case CharCode.backtick:
      case CharCode.tilde:
        this.at++;
        return tagged(String.fromCharCode(code), this.#valueBehind());
      default:
        if (closes(code)) throw this.error(`a '${this.text[this.at]}' that closes nothing`);
        return atomOf(this.word());
    }
  }

  /** What stands up to the next blank or bracket. */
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
      hint: "This is not whole EDN. Was the file cut short, or is it of another format? --format names it.",
    });
  }

  /** What is wrong with a value that the text ends in. */
  unfinished(): UsageError {
    const isText = (this.text.slice(this.at).match(/(?<!\\)"/g)?.length ?? 0) % 2 === 1;
    return isText
      ? this.error("a string that never ends")
      : this.unclosed(this.text[this.at] ?? "", this.line);
  }

  unclosed(bracket: string, line: number): UsageError {
    return this.error(`a '${bracket}' that is never closed`, line);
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
    if (++this.#depth > DEEPEST) throw this.error(`values nested more than ${DEEPEST} deep`);
  }

  #isAtEnd(open: number): boolean {
    const code = this.peek();
    if (Number.isNaN(code)) throw INCOMPLETE;
    if (!closes(code)) return false;
    if (!closes(code, open)) throw this.error(`a '${this.text[this.at]}' that closes nothing`);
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
    return tagged(tag, this.#valueBehind());
  }

  /** `<Exception java.io.IOException: closed>`, as old versions of Clojure print objects. Brackets nest; `->` is none. */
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

  /** What a tag or `#_` belongs to. */
  #valueBehind(): Json {
    this.#descend();
    const value = this.value();
    this.#depth--;
    return value;
  }

  /** Begins anew where a value began, once there is more text. */
  returnTo(at: number, line: number): void {
    this.at = at;
    this.line = line;
    this.#depth = 0;
  }
}
