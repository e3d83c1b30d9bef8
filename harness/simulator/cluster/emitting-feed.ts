import { type LogFeed, type LogListener, noteLine } from "../../core/history/log-lines.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Json } from "../../core/values/json.ts";

/** Longer lines are delivered in pieces. */
const MAX_LINE_CHARS = 10_000;

/** The logs of simulated nodes. It does no work while there is no listener. */
export class EmittingFeed implements LogFeed {
  readonly #listeners: LogListener[] = [];
  /** The incomplete last line of each node. */
  readonly #rests = new Map<NodeId, string>();

  onLine(listener: LogListener): void {
    this.#listeners.push(listener);
  }

  /** A note of a built-in node. */
  note(node: NodeId, event: string, detail: Json): void {
    if (this.#listeners.length > 0) this.#emit(node, noteLine(event, detail));
  }

  /** Console output, including its line breaks. */
  write(node: NodeId, text: string): void {
    if (this.#listeners.length === 0) return;
    const lines = `${this.#rests.get(node) ?? ""}${text}`.split(/\r?\n/);
    const isLong = (lines.at(-1)?.length ?? 0) > MAX_LINE_CHARS;
    this.#rests.set(node, isLong ? "" : (lines.pop() ?? ""));
    for (const line of lines) if (line.trim() !== "") this.#emit(node, line);
  }

  #emit(node: NodeId, line: string): void {
    for (const listener of this.#listeners) listener(node, line);
  }
}
