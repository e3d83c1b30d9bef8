/** Longer than any reasonable message. Longer lines are discarded to keep memory bounded. */
export const LINE_LIMIT_CHARS = 16 * 1024 * 1024;

/** Receives a line without its newline, and its one-based line number. */
type OnLine = (line: string, lineNumber: number) => void;

/** Calls `onLine` for each line of a stream as it arrives. */
export function eachLine(stream: NodeJS.ReadableStream, onLine: OnLine): void {
  const splitter = new LineSplitter(onLine);
  stream.setEncoding("utf8").on("data", (chunk: string) => splitter.push(chunk));
}

/** Splits a text stream into lines. Blank lines are counted but not emitted. */
export class LineSplitter {
  readonly #onLine: OnLine;
  #lineNumber = 0;
  #rest = "";
  #overlong = false;

  constructor(onLine: OnLine) {
    this.#onLine = onLine;
  }

  push(chunk: string): void {
    let start = 0;
    for (let end = chunk.indexOf("\n"); end >= 0; end = chunk.indexOf("\n", start)) {
      this.#finishLine(chunk.slice(start, end));
      start = end + 1;
    }
    if (this.#overlong) return;
    this.#rest += chunk.slice(start);
    if (this.#rest.length <= LINE_LIMIT_CHARS) return;
    // Report the start of an overlong line immediately, because the line may never end.
    this.#onLine(this.#rest.slice(0, 200), this.#lineNumber + 1);
    this.#rest = "";
    this.#overlong = true;
  }

  /** The number of complete lines so far. */
  get lineCount(): number {
    return this.#lineNumber;
  }

  /** The buffered text after the last newline. */
  get rest(): string {
    return this.#rest.trim();
  }

  /** Whether any text followed the last newline. */
  get isInsideLine(): boolean {
    return this.#overlong || this.#rest.trim() !== "";
  }

  /** Emits the text after the last newline as a line, for a stream that ended without a newline. */
  finish(onRest: OnLine): void {
    const rest = this.#rest.trim();
    this.#rest = "";
    if (rest !== "") onRest(rest, this.#lineNumber + 1);
  }

  #finishLine(tail: string): void {
    const line = this.#overlong ? "" : (this.#rest + tail).trim();
    this.#rest = "";
    this.#overlong = false;
    this.#lineNumber++;
    if (line !== "") this.#onLine(line, this.#lineNumber);
  }
}
