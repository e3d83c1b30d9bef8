import { UsageError } from "../../core/errors.ts";
import { CharCode, isBlank, isRecordAhead } from "../formats/edn/characters.ts";
import type { TextReader } from "./format.ts";

export interface JsonElementVisitor {
  /** How many brackets stand around the elements, by the bracket that begins the text. */
  levelOf(first: string): number;
  /** Each array or object on that level, the line that it begins on, and whether another follows on that line. */
  visit(text: string, line: number, isFollowed: boolean): void;
  /** The bracket right around them closes. */
  leave?(): void;
}

/** Cuts a JSON text of any size into its elements, which are whole JSON if the text is. */
export class JsonElements implements TextReader {
  readonly #file: string;
  readonly #visitor: JsonElementVisitor;
  /** Null: nothing but blanks so far. */
  #level: number | null = null;
  #depth = 0;
  #line = 1;
  #elementLine = 1;
  /** What came of an element that is still open. */
  #begun = "";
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
      if (this.#isInString) this.#passString(code);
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
        else if (this.#depth < 0) throw this.#wrong(`a '${piece[at]}' that closes nothing`);
        else if (this.#depth + 1 === this.#level) this.#visitor.leave?.();
      } else if (!isBlank(code)) {
        if (this.#depth === (this.#level ?? 0)) throw this.#wrong(`${piece.slice(at, at + 80)}`);
        if (code === CharCode.quote) this.#isInString = true;
      }
    }
    if (this.#level !== null && this.#depth > this.#level) this.#begun += piece.slice(begin);
  }

  end(): void {
    if (this.#depth > 0) throw this.#wrong("the text ends before its last bracket is closed");
  }

  #passString(code: number): void {
    if (this.#isEscaped) this.#isEscaped = false;
    else if (code === CharCode.backslash) this.#isEscaped = true;
    else if (code === CharCode.quote) this.#isInString = false;
  }

  #finish(end: string, isFollowed: boolean): void {
    const text = this.#begun + end;
    this.#begun = "";
    this.#visitor.visit(text, this.#elementLine, isFollowed);
  }

  #wrong(problem: string): UsageError {
    return new UsageError(`${this.#file}:${this.#line}: ${problem}`, {
      hint: "This is not whole JSON, or no list of objects. Was the file cut short?",
    });
  }
}
