import { assert } from "../../../harness/core/assert.ts";
import type { Configuration } from "./configuration.ts";
import type { Entry } from "./entry.ts";

/** A read-only view of a log. */
export type LogView = Omit<Log, "append" | "truncateAfter" | "startAfter" | "compact">;

interface Configured {
  readonly index: number;
  readonly configuration: Configuration;
}

/**
 * The in-memory log: the contiguous entries after `baseIndex`, with non-decreasing terms. Entries up to the base are in
 * a snapshot (Raft paper, section 7). They are committed, so every later leader has them too. An empty log has base
 * index 0 and base term 0.
 */
export class Log {
  readonly #entries: Entry[] = [];
  #baseIndex = 0;
  #baseTerm = 0;
  /** The configuration at the base, followed by those in later entries. Never empty. */
  #configurations: Configured[];

  constructor(initial: Configuration) {
    this.#configurations = [{ index: 0, configuration: initial }];
  }

  get baseIndex(): number {
    return this.#baseIndex;
  }

  get baseTerm(): number {
    return this.#baseTerm;
  }

  get lastIndex(): number {
    return this.#baseIndex + this.#entries.length;
  }

  get lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.#baseTerm;
  }

  /** The latest configuration in the log. It applies even before it is committed (Raft paper, section 6). */
  get configuration(): Configuration {
    return this.#latest().configuration;
  }

  /** The log index of the latest configuration. */
  get configurationIndex(): number {
    return this.#latest().index;
  }

  /** The configuration in effect at `index`, which must not be before the base. */
  configurationAt(index: number): Configuration {
    const found = this.#configurations.findLast((configured) => configured.index <= index);
    assert(found !== undefined, () => `no configuration up to ${index}`);
    return found.configuration;
  }

  /** `index` must not be before the base. */
  termAt(index: number): number {
    return index === this.#baseIndex ? this.#baseTerm : this.at(index).term;
  }

  at(index: number): Entry {
    const entry = this.#entries[index - 1 - this.#baseIndex];
    assert(
      entry !== undefined,
      () => `log index ${index} is outside of ${this.#baseIndex + 1}..${this.lastIndex}`,
    );
    return entry;
  }

  /** The entries from `from` to `to`, inclusive. Empty if `to` is less than `from`. */
  slice(from: number, to: number): readonly Entry[] {
    const start = from - 1 - this.#baseIndex;
    assert(start >= 0, () => `log slice from ${from}, but the log begins after ${this.#baseIndex}`);
    return this.#entries.slice(start, Math.max(start, to - this.#baseIndex));
  }

  /**
   * Whether the log has an entry with this index and term, in which case all earlier entries match too (Log Matching).
   * Entries in the snapshot are committed, so they match any leader's.
   */
  holds(index: number, term: number): boolean {
    if (index < this.#baseIndex) return true;
    return index <= this.lastIndex && this.termAt(index) === term;
  }

  /**
   * Whether a log that ends in `lastTerm` at `lastIndex` is at least as up to date as this one: the later last term
   * wins, and only among equal terms the longer log (Raft paper, section 5.4.1).
   */
  admits(lastIndex: number, lastTerm: number): boolean {
    if (lastTerm !== this.lastTerm) return lastTerm > this.lastTerm;
    return lastIndex >= this.lastIndex;
  }

  /** The largest index up to `index` whose term is at most `term`; before the base, where no term is known, `index`. */
  lastIndexUpTo(index: number, term: number): number {
    let low = Math.min(index, this.#baseIndex);
    let high = Math.min(index, this.lastIndex);
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if (this.termAt(middle) <= term) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  append(entry: Entry): void {
    assert(
      entry.index === this.lastIndex + 1,
      () => `entry ${entry.index} cannot follow ${this.lastIndex}`,
    );
    assert(
      entry.term >= this.lastTerm,
      () => `an entry of term ${entry.term} cannot follow one of term ${this.lastTerm}`,
    );
    this.#entries.push(entry);
    const { command, index } = entry;
    if (command.op !== "configure") return;
    this.#configurations.push({ index, configuration: command.configuration });
  }

  /** Removes all entries after `index`. */
  truncateAfter(index: number): void {
    assert(
      index >= this.#baseIndex && index <= this.lastIndex,
      () => `truncating after ${index}, but the log is ${this.#baseIndex + 1}..${this.lastIndex}`,
    );
    this.#entries.length = index - this.#baseIndex;
    while (this.configurationIndex > index) this.#configurations.pop();
  }

  /** Empties the log and sets its base to `index` and `term`. */
  startAfter(index: number, term: number, configuration: Configuration): void {
    this.#entries.length = 0;
    this.#baseIndex = index;
    this.#baseTerm = term;
    this.#configurations = [{ index, configuration }];
  }

  /** Discards the entries covered by a snapshot ending at `index` and `term`. A conflicting log is emptied. */
  compact(index: number, term: number, configuration: Configuration): void {
    assert(
      index >= this.#baseIndex,
      () => `a snapshot of ${index} is behind base ${this.#baseIndex}`,
    );
    if (!this.holds(index, term)) {
      this.startAfter(index, term, configuration);
      return;
    }
    this.#entries.splice(0, index - this.#baseIndex);
    this.#baseIndex = index;
    this.#baseTerm = term;
    const later = this.#configurations.filter((configured) => configured.index > index);
    this.#configurations = [{ index, configuration }, ...later];
  }

  #latest(): Configured {
    const latest = this.#configurations.at(-1);
    assert(latest !== undefined, "no configuration");
    return latest;
  }
}
