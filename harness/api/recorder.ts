import { messageOf } from "../core/errors.ts";
import type { Completion } from "../core/history/op.ts";
import type { Json } from "../core/values/json.ts";
import type { Journal } from "../run/runner/journal.ts";

/** Optional details of a recorded operation. */
export interface RecordOptions {
  /** The key that the operation accesses. Default: there is a single object. */
  readonly key?: Json;
  /** The node that receives the request. */
  readonly node?: string;
  /** Identifies the client, for session guarantees such as read-your-writes. Default: one client per node. */
  readonly client?: string | number;
}

/** Records operations that your test executes. */
export interface Recorder {
  /**
   * Executes an operation, and records its invocation and completion.
   * @param f the name of the operation, such as `read`, `write` or `add`.
   * @param value its argument, or null if it has none.
   * @param call executes the operation. Its result replaces `value` in the completion, unless it is undefined. A `cas`
   * that returns false is recorded as failed. An exception is rethrown, and means that the outcome is unknown unless it
   * is a `DefiniteFailure`.
   */
  readonly record: <T>(
    f: string,
    value: Json | bigint,
    call: () => T | Promise<T>,
    options?: RecordOptions,
  ) => Promise<T>;
}

export function createRecorder(journal: Journal): Recorder {
  /** Each client's idle processes. A process runs one operation at a time, and retires after an unknown outcome. */
  const idleOf = new Map<RecordOptions["client"], number[]>();
  let processCount = 0;
  return {
    async record(f, value, call, options = {}) {
      const { client = options.node, ...about } = options;
      const idle = idleOf.get(client) ?? [];
      idleOf.set(client, idle);
      const process = idle.pop() ?? processCount++;
      const key = about.key === undefined ? {} : { key: asJson(about.key) };
      const op = { process, f, value: asJson(value), ...about, ...key };
      journal.record({ ...op, type: "invoke" });
      const end = (completion: Completion): void => {
        journal.record({ ...op, ...completion });
        if (completion.type !== "info") idle.push(process);
      };
      try {
        const result = await call();
        end(completionOf(f, result));
        return result;
      } catch (thrown) {
        const isDefinite = (thrown as { definite?: unknown } | null)?.definite === true;
        end({ type: isDefinite ? "fail" : "info", error: messageOf(thrown) });
        throw thrown;
      }
    },
  };
}

function completionOf(f: string, result: unknown): Completion {
  if (f === "cas" && result === false) return { type: "fail", error: "precondition-failed" };
  if (result === undefined) return { type: "ok" };
  return { type: "ok", value: asJson(result) };
}

/** The value as it will be read back from the history file. */
function asJson(value: unknown): Json {
  return JSON.parse(JSON.stringify(value, withoutLoss) ?? "null");
}

/** JSON throws on a bigint, and would write any Set or Map as `{}`. */
function withoutLoss(_: string, value: unknown): unknown {
  if (value instanceof Set || value instanceof Map) return [...value];
  if (typeof value !== "bigint") return value;
  return Number.isSafeInteger(Number(value)) ? Number(value) : { "#exact": String(value) };
}
