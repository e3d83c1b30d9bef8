import { History } from "../../core/history/history.ts";
import type { Op, Position } from "../../core/history/op.ts";
import { NEMESIS, type Process } from "../../core/ids.ts";
import type { Json } from "../../core/values/json.ts";
import type { StreamedLine, StreamVisitor } from "../../history/reading/streaming-pass.ts";

/** Collects the operations on selected keys, keeping their original indexes. */
export class SomeKeys implements StreamVisitor {
  readonly isEnough = false;
  readonly #isSelected: (key: Json | undefined) => boolean;
  readonly #ops: Op[] = [];
  readonly #open = new Map<Process, Op>();
  #count = 0;

  constructor(isSelected: (key: Json | undefined) => boolean) {
    this.#isSelected = isSelected;
  }

  visit(entry: StreamedLine & Omit<Position, "index">): void {
    const { arrayIndex, error, f, key, line, observed, process, type, value } = entry;
    const index = this.#count++;
    const invoke = this.#open.get(process);
    const isKept = type === "invoke" ? this.#isSelected(key) : invoke !== undefined;
    if (process === NEMESIS || !isKept) return;
    const op: Op = {
      index,
      time: index,
      process,
      type,
      f,
      ...(key !== undefined && { key }),
      value: (value === undefined ? invoke?.value : value) ?? null,
      ...(error !== undefined && { error }),
      ...(observed !== undefined && { observed }),
      ...(line !== index + 1 && { line }),
      ...(arrayIndex !== undefined && { arrayIndex }),
    };
    this.#ops.push(op);
    if (type === "invoke") this.#open.set(process, op);
    else this.#open.delete(process);
  }

  historyOf(file: string): History {
    return new History(this.#ops, { file, hasTimes: false, hasRealTime: true, setAside: [] });
  }
}
