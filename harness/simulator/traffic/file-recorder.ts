import type { TraceLog } from "../../cluster/common/trace-log.ts";
import type { Origin } from "../../core/history/trace.ts";
import type { FileCall } from "../engine/incarnation.ts";
import { printable } from "./text.ts";

const WRITTEN_CHARS = 100;

/** Adds the programs' file operations to a trace. */
export class FileRecorder {
  readonly #log: TraceLog;
  /** The id of the event behind each change of each node's disk, by the node and the change's number. */
  readonly #changes = new Map<string, number>();

  constructor(log: TraceLog) {
    this.#log = log;
  }

  add(lane: string, { call: type, change, detail: more = "", path }: FileCall, origin?: Origin) {
    const detail = `${path} ${printable(more, WRITTEN_CHARS)}`.trim();
    const id = this.#log.add({ kind: "local", lane, of: "file", type, detail, ...origin });
    const key = `${lane} ${change}`;
    if (!this.#changes.has(key)) this.#changes.set(key, id);
  }

  /** The events behind some changes of a node's disk. */
  eventsOf(node: string, changes: readonly number[]): readonly number[] {
    const ids = changes.flatMap((change) => this.#changes.get(`${node} ${change}`) ?? []);
    return [...new Set(ids)].sort((a, b) => a - b);
  }
}
