import { templateOf } from "../../core/history/log-lines.ts";

/** A log whose lines differ in more than their numbers would otherwise fill the memory. */
const MAX_TEMPLATES = 10_000;
/** Each fault that followed a template makes the template count as this many times more common. */
const USE_FACTOR = 8;

/**
 * Counts log lines by template, over all nodes. A rare template marks a rare phase of the server, such as an election
 * or a snapshot transfer. Giving each phase a few faults in turn is the idea of Legolas (Wu et al., NSDI 2024).
 */
export class TemplateCounts {
  readonly #counts = new Map<string, { lines: number; uses: number }>();

  /** Counts a line. @returns how common it is: 1 for a new template, and infinite for a line that is never a trigger. */
  add(line: string): number {
    // Indented lines continue a message, as in a stack trace.
    if (/^\s/.test(line)) return Number.POSITIVE_INFINITY;
    const template = templateOf(line);
    const count = this.#counts.get(template) ?? { lines: 0, uses: 0 };
    if (count.lines === 0 && this.#counts.size >= MAX_TEMPLATES) return Number.POSITIVE_INFINITY;
    this.#counts.set(template, count);
    return ++count.lines * USE_FACTOR ** count.uses;
  }

  /** Notes that a fault followed this line. */
  use(line: string): void {
    const count = this.#counts.get(templateOf(line));
    if (count) count.uses++;
  }
}
