import type { Json } from "../../../core/values/json.ts";
import {
  Code,
  MOST_LEVELS,
  NEEDS_FULL_PARSER,
  OperationScanner,
} from "../../reading/operation-scanner.ts";
import { withPlainNames } from "./plain-words.ts";

const TAG = "#jepsen.history.Op";

/** `{:type :invoke, :f :read, :value [25 nil], :time 10077, :process 3, :index 0}`, with or without its tag. */
export class EdnScanner extends OperationScanner {
  protected override begins(): boolean {
    if (this.codeAt(this.at) === Code.hash && this.text.startsWith(TAG, this.at))
      this.at += TAG.length;
    return this.take(Code.openBrace);
  }

  protected override beginsMember(): boolean {
    return this.take(Code.colon);
  }

  protected override endsMember(): boolean {
    return this.take(Code.space);
  }

  protected override goesOn(): boolean {
    this.#skipWhitespace();
    return this.codeAt(this.at) === Code.colon;
  }

  protected override isAtWord(): boolean {
    const code = this.codeAt(this.at);
    return code === Code.colon || code === Code.quote;
  }

  protected override word(): string | typeof NEEDS_FULL_PARSER {
    return this.codeAt(this.at) === Code.quote ? this.#plainString() : this.#keyword(this.at + 1);
  }

  protected override value(): Json | typeof NEEDS_FULL_PARSER {
    const found = this.form(0);
    return Array.isArray(found) ? withPlainNames(found as Json) : found;
  }

  /** Compound errors are left to the full parser, which converts their keywords to strings. */
  protected override error(): Json | typeof NEEDS_FULL_PARSER {
    return this.isAtWord() ? this.word() : NEEDS_FULL_PARSER;
  }

  protected override form(level = 0): Json | typeof NEEDS_FULL_PARSER {
    const code = this.codeAt(this.at);
    if (code === Code.openBracket)
      return level < MOST_LEVELS ? this.#vector(level + 1) : NEEDS_FULL_PARSER;
    if (code === Code.colon) return this.#keyword(this.at);
    if (code === Code.quote) return this.#plainString();
    if (code !== Code.lowerN) return this.#endOf(this.number());
    if (!this.text.startsWith("nil", this.at)) return NEEDS_FULL_PARSER;
    this.at += 3;
    return this.#endOf(null);
  }

  /** A string that looks like a keyword is left to the full parser, which keeps the two distinct. */
  #plainString(): string | typeof NEEDS_FULL_PARSER {
    return this.codeAt(this.at + 1) === Code.colon ? NEEDS_FULL_PARSER : this.string();
  }

  /** Consumes the current keyword, and returns its text from `begin`. */
  #keyword(begin: number): string | typeof NEEDS_FULL_PARSER {
    if (!this.take(Code.colon)) return NEEDS_FULL_PARSER;
    const first = this.at;
    while (isPlainLetter(this.codeAt(this.at))) this.at++;
    return this.at === first ? NEEDS_FULL_PARSER : this.#endOf(this.remembered(begin, this.at));
  }

  #vector(level: number): readonly Json[] | typeof NEEDS_FULL_PARSER {
    const elements: Json[] = [];
    this.at++;
    for (;;) {
      this.#skipWhitespace();
      if (this.take(Code.closeBracket)) return elements;
      const element = this.form(level);
      if (element === NEEDS_FULL_PARSER) return NEEDS_FULL_PARSER;
      elements.push(element);
    }
  }

  /** Requires a delimiter after a token, so that `1.5`, `1N` and `nilpotent` are not read as `1` or `nil`. */
  #endOf<T>(found: T): T | typeof NEEDS_FULL_PARSER {
    const code = this.codeAt(this.at);
    const isEnd =
      code === Code.comma ||
      code === Code.space ||
      code === Code.closeBrace ||
      code === Code.closeBracket;
    return isEnd ? found : NEEDS_FULL_PARSER;
  }

  #skipWhitespace(): void {
    for (;;) {
      const code = this.codeAt(this.at);
      if (code !== Code.space && code !== Code.comma) return;
      this.at++;
    }
  }
}

/** a to z and -, which nearly all keywords are made of. */
function isPlainLetter(code: number): boolean {
  return (code >= 0x61 && code <= 0x7a) || code === 0x2d;
}
