import { UsageError } from "../../core/errors.ts";
import { CharCode, isBlank, isRecordAhead } from "../formats/edn/characters.ts";
import type { TextReader } from "./format.ts";

export interface JsonElementVisitor {
  /** The nesting depth of the elements, given the first bracket of the text. */
  levelOf(first: string): number;
  /** Called with each element at that depth, its first line, and whether another follows on that line. */
  visit(text: string, line: number, isFollowed: boolean): void;
  /** Called when the bracket that directly encloses the elements closes. */
  leave?(): void;
}

/** Splits a JSON text of any size into its elements, without validating them. */
export class JsonElements implements TextReader {
  readonly #file: string;
  readonly #visitor: JsonElementVisitor;
  /** Null until the first bracket. */
  #level: number | null = null;
  #depth = 0;
  #line = 1;
  #elementLine = 1;
  /** The text so far of the current element. */
  #partial = "";
  #isInString = false;
  #isEscaped = false;

  constructor(file: string, visitor: JsonElementVisitor) {
    this.#file = file;
    this.#visitor = visitor;
  }

  /** @throws UsageError that names file and line, as `visit` does. */
  take(piece: string): void {
    let begin = 0;
    for (let at = 0; at < piece.length; at++) {
      const code = piece.charCodeAt(at);
      if (code === CharCode.lineFeed) this.#line++;
      if (this.#isInString) this.#skipString(code);
      else if (code === CharCode.openBracket || code === CharCode.openBrace) {
        this.#level ??= this.#visitor.levelOf(piece[at] ?? "");
        if (this.#depth === this.#level) {
          begin = at;
          this.#elementLine = this.#line;
        }
        this.#depth++;
      } else if (code === CharCode.closeBracket || code === CharCode.closeBrace) {
        this.#depth--;
        if (this.#depth === this.#level)
          this.#finish(
            piece.slice(begin, at + 1),
            this.#line === this.#elementLine && isRecordAhead(piece, at + 1),
          );
        else if (this.#depth < 0) throw this.#syntaxError(`unmatched '${piece[at]}'`);
        else if (this.#depth + 1 === this.#level) this.#visitor.leave?.();
      } else if (!isBlank(code)) {
        if (this.#depth === (this.#level ?? 0))
          throw this.#syntaxError(`${piece.slice(at, at + 80)}`);
        if (code === CharCode.quote) this.#isInString = true;
      }
    }
    if (this.#level !== null && this.#depth > this.#level) this.#partial += piece.slice(begin);
  }

  end(): void {
    if (this.#depth > 0) throw this.#syntaxError("the text ends before its last bracket is closed");
  }

  #skipString(code: number): void {
    if (this.#isEscaped) this.#isEscaped = false;
    else if (code === CharCode.backslash) this.#isEscaped = true;
    else if (code === CharCode.quote) this.#isInString = false;
  }

  #finish(end: string, isFollowed: boolean): void {
    const text = this.#partial + end;
    this.#partial = "";
    this.#visitor.visit(text, this.#elementLine, isFollowed);
  }

  #syntaxError(problem: string): UsageError {
    return new UsageError(`${this.#file}:${this.#line}: ${problem}`, {
      hint: "Expected a complete JSON list of objects. Check whether the file is truncated.",
    });
  }
}
