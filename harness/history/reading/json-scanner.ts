import type { Json } from "../../core/values/json.ts";
import { Code, MOST_LEVELS, NEEDS_FULL_PARSER, OperationScanner } from "./operation-scanner.ts";

/** `{"index":7,"time":1250000,"process":3,"type":"invoke","f":"read","key":"k1","value":null}`, with or without blanks. */
export class JsonScanner extends OperationScanner {
  protected override begins(): boolean {
    return this.#takeBefore(Code.openBrace);
  }

  protected override beginsMember(): boolean {
    return this.take(Code.quote);
  }

  protected override endsMember(): boolean {
    return this.take(Code.quote) && this.#takeBefore(Code.colon);
  }

  protected override goesOn(): boolean {
    return this.#takeBefore(Code.comma);
  }

  protected override isAtWord(): boolean {
    return this.codeAt(this.at) === Code.quote;
  }

  protected override word(): string | typeof NEEDS_FULL_PARSER {
    return this.isAtWord() ? this.string() : NEEDS_FULL_PARSER;
  }

  protected override form(level = 0): Json | typeof NEEDS_FULL_PARSER {
    const code = this.codeAt(this.at);
    if (code === Code.quote) return this.string();
    if (code === Code.openBracket)
      return level < MOST_LEVELS ? this.#list(level + 1) : NEEDS_FULL_PARSER;
    if (code !== Code.lowerN) return this.number();
    if (!this.text.startsWith("null", this.at)) return NEEDS_FULL_PARSER;
    this.at += 4;
    return null;
  }

  protected override error(): Json | typeof NEEDS_FULL_PARSER {
    return this.form();
  }

  #list(level: number): readonly Json[] | typeof NEEDS_FULL_PARSER {
    const elements: Json[] = [];
    this.at++;
    do {
      const element = this.form(level);
      if (element === NEEDS_FULL_PARSER) return NEEDS_FULL_PARSER;
      elements.push(element);
    } while (this.goesOn());
    return this.take(Code.closeBracket) ? elements : NEEDS_FULL_PARSER;
  }

  /** Consumes this character and an optional space after it. */
  #takeBefore(code: number): boolean {
    if (!this.take(code)) return false;
    this.take(Code.space);
    return true;
  }
}
