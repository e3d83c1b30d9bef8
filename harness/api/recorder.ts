import { messageOf } from "../core/errors.ts";
import type { Json } from "../core/json.ts";
import type { Completion } from "../core/op.ts";
import type { Journal } from "../run/runner/journal.ts";

export interface RecordOptions {
  /** Which of many objects it is about. Left out: there is one. */
  readonly key?: Json;
  /** The node that is asked. */
  readonly node?: string;
  /** Who asks, for promises about what one client sees. Left out: there is one client for each node. */
  readonly client?: string | number;
}

/** Records operations that somebody else carries out. */
export interface Recorder {
  /**
   * Records an operation as it is carried out.
   *
   * @param f what it does: `read`, `write`, `add`, ...
   * @param value what it is given; null: nothing, as a read.
   * @param call does it. What it returns is recorded in place of `value`, unless that is undefined; a `cas` that returns false has
   * not happened. What it throws may or may not have happened, but for a `DefiniteFailure`, and is thrown again.
   */
  readonly record: <T>(
    f: string,
    value: Json,
    call: () => T | Promise<T>,
    options?: RecordOptions,
  ) => Promise<T>;
}

export function createRecorder(journal: Journal): Recorder {
  /** By client, processes with nothing to do. Each does one thing at a time, and one whose last operation may still happen does no more. */
  const idleOf = new Map<RecordOptions["client"], number[]>();
  let processCount = 0;
  return {
    async record(f, value, call, options = {}) {
      const { client = options.node, ...about } = options;
      const idle = idleOf.get(client) ?? [];
      idleOf.set(client, idle);
      const process = idle.pop() ?? processCount++;
      const op = { process, f, value, ...about };
      journal.record({ ...op, type: "invoke" });
      const end = (completion: Completion): void => {
        journal.record({ ...op, ...completion });
        if (completion.type !== "info") idle.push(process);
      };
      try {
        const told = await call();
        end(completionOf(f, told));
        return told;
      } catch (thrown) {
        const isDefinite = (thrown as { definite?: unknown } | null)?.definite === true;
        end({ type: isDefinite ? "fail" : "info", error: messageOf(thrown) });
        throw thrown;
      }
    },
  };
}

function completionOf(f: string, told: unknown): Completion {
  if (f === "cas" && told === false) return { type: "fail", error: "precondition-failed" };
  if (told === undefined) return { type: "ok" };
  return { type: "ok", value: asJson(told) };
}

/** As it will be read from the file of the history. */
function asJson(value: unknown): Json {
  return JSON.parse(JSON.stringify(value) ?? "null");
}
