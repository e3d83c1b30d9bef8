import { UsageError } from "../../core/errors.ts";
import type { Entry, EntrySink } from "./format.ts";
import { STARTS_LATE } from "./missing-invocations.ts";

/** A whole history may have lost this many lines of its setup to a filter. */
const MOST_SETUP_LINES = 10;

/** Checks that the indexes in a file increase, and notices if they start too late for a whole history. */
export class IndexOrder {
  readonly #sink: Pick<EntrySink, "file" | "skip">;
  #first: { readonly index: number; readonly line: number } | null = null;
  #latest = -1;
  #hasGaps = false;
  /** Only while the file has no invocation. */
  #processes: Set<Entry["process"]> | null = new Set();

  constructor(sink: Pick<EntrySink, "file" | "skip">) {
    this.#sink = sink;
  }

  /** @throws UsageError if the index is not greater than the previous one. */
  follow(index: number, { line, process }: Pick<Entry, "line" | "process">, isInvoke: boolean) {
    if (index <= this.#latest)
      throw new UsageError(
        `${this.#sink.file}:${line}: index ${index} does not come after index ${this.#latest} of the operation before`,
        {
          hint: "Restore the recorded order and remove duplicate lines, or remove the indexes.",
        },
      );
    if (this.#first === null) this.#first = { index, line };
    else this.#hasGaps ||= index > this.#latest + 1;
    this.#latest = index;
    if (isInvoke) this.#processes = null;
    else this.#processes?.add(process);
  }

  /**
   * Reports an excerpt. The first completion of a whole history can follow one invocation of each process. With invocations,
   * gaps suggest the whole history of one key, as Jepsen writes it for independent keys.
   */
  end(): void {
    if (this.#first === null || (this.#processes === null && this.#hasGaps)) return;
    if (this.#first.index > MOST_SETUP_LINES + (this.#processes?.size ?? 0))
      this.#sink.skip(STARTS_LATE, this.#first.line);
  }
}
