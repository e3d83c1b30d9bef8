import { UsageError } from "../../core/errors.ts";
import { NEMESIS } from "../../core/ids.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import { wordOf } from "../../core/values/exact.ts";
import { isPair, type Json } from "../../core/values/json.ts";
import type { Entry, EntrySink, SkipReason } from "./format.ts";
import { isStep } from "./transaction-steps.ts";

/** Applies `--op increment=add` to operations, and to the micro-operations of transactions. `--op NAME=ignore` drops operations. */
export class RenamingSink implements EntrySink {
  readonly file: string;
  readonly #sink: EntrySink;
  readonly #ops: ReadonlyMap<string, string>;
  readonly #seen = new Set<string>();

  constructor(sink: EntrySink, ops: Readonly<Record<string, string>>) {
    this.file = sink.file;
    this.#sink = sink;
    this.#ops = new Map(Object.entries(ops));
  }

  entry(entry: Entry): void {
    const { f, process, value } = entry;
    if (process === NEMESIS) this.#sink.entry(entry);
    else if (this.#renamed(f) === "ignore" && f !== "ignore") return;
    else this.#sink.entry({ ...entry, f: this.#renamed(f), value: value && this.#within(value) });
  }

  skip(kind: SkipReason, line: number): void {
    this.#sink.skip(kind, line);
  }

  withoutRealTime(): void {
    this.#sink.withoutRealTime();
  }

  /** @throws UsageError for a name that no operation had. */
  refuseUnused(): void {
    for (const [name, meant] of this.#ops) {
      if (this.#seen.has(name)) continue;
      const order = this.#seen.has(meant)
        ? `Put the file's name first: --op ${shellWord(meant)}=${shellWord(name)}. `
        : "";
      throw new UsageError(
        `--op ${name}=${meant}: no operation in ${this.file} is named "${name}"`,
        {
          hint: `${order}The file has: ${[...this.#seen].slice(0, 20).join(", ")}.`,
        },
      );
    }
  }

  #renamed(name: string): string {
    this.#seen.add(name);
    return this.#ops.get(name) ?? name;
  }

  #within(value: Json): Json {
    const isDelete = (part: Json) =>
      isPair(part) && this.#ops.get(String(wordOf(part[0]))) === "delete";
    if (!Array.isArray(value) || !value.every((part) => isDelete(part) || isStep(part)))
      return value;
    return value.map(([name, ...more]) => [this.#renamed(wordOf(name as string)), ...more]);
  }
}
