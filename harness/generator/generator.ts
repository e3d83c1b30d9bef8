import type { Op } from "../core/history/op.ts";
import type { NodeId, Process, TimeNs } from "../core/ids.ts";
import type { Json } from "../core/values/json.ts";
import type { ThreadBits } from "./thread-bits.ts";
import type { ThreadId, ThreadView } from "./thread-view.ts";

export type { NemesisLane, ThreadId } from "./thread-view.ts";

/** An immutable snapshot of the time and the threads, passed to generators. Created by `ThreadTable`. */
export interface Context {
  readonly time: TimeNs;
  /** All threads that this generator may use, client workers first, in order. */
  readonly threads: readonly ThreadId[];
  /** The threads with no operation in progress, in the order of `threads`. */
  readonly freeThreads: readonly ThreadId[];
  readonly freeCount: number;
  /** A bitset of the free threads in the whole run, by position. It also covers threads outside `threads`. */
  readonly freeBits: ThreadBits;
  /** `threads` as a set. Contexts with the same threads share this object. */
  readonly view: ThreadView;
  /** The thread's current process. */
  processOf(thread: ThreadId): Process;
  isFree(thread: ThreadId): boolean;
  /**
   * Picks a thread for an operation that can run anywhere: a uniformly random free client worker. The choice stays the
   * same until another client operation starts. Only a context with no client workers picks the first free lane, so
   * client operations never go to the nemesis. Returns null if no thread is free.
   */
  pickFree(): ThreadId | null;
  /** A copy of this context at a different time. */
  at(time: TimeNs): Context;
  /** A copy of this context restricted to the threads in `view`. */
  within(view: ThreadView): Context;
  /** A copy of this context in which these threads are busy. */
  without(threads: readonly ThreadId[]): Context;
}

/** An operation without a time or thread, to be run by any free thread. `value` defaults to null. */
export interface OpTemplate {
  readonly f: string;
  readonly key?: Json;
  readonly value?: Json;
}

/** An operation that can start at `time` on `thread`. The thread must be free. */
export type GeneratedOp =
  | {
      readonly kind: "invoke";
      readonly time: TimeNs;
      readonly thread: ThreadId;
      readonly f: string;
      readonly key?: Json;
      readonly value: Json;
      /** `stagger` lets it start up to a second early. Later operations make up for that. Default: false. */
      readonly isUrgent?: boolean;
    }
  /** Keeps `thread` busy for a duration. Not recorded in the history. */
  | {
      readonly kind: "sleep";
      readonly time: TimeNs;
      readonly thread: ThreadId;
      readonly durationNs: number;
    }
  /** Prints a message to the terminal. Not recorded in the history. */
  | {
      readonly kind: "log";
      readonly time: TimeNs;
      readonly thread: ThreadId;
      readonly message: string;
    };

export type InvokeOp = Extract<GeneratedOp, { kind: "invoke" }>;

export type Next =
  /** `op` is an offer: the caller may discard it and poll again later. If the caller takes it, `rest` comes next. */
  | (CacheHint & {
      readonly kind: "op";
      readonly op: GeneratedOp;
      readonly rest: Generator;
      /** An earlier time to poll again, because another offer may be ready before `op` is due. Default: none. */
      readonly soonerAt?: TimeNs | undefined;
    })
  /**
   * No operation is ready. Poll again after the next event or a short delay. Poll `rest` rather than the original
   * generator, because its state may have changed (for example, it recorded when its time window opened).
   */
  | (CacheHint & { readonly kind: "pending"; readonly rest: Generator })
  | { readonly kind: "done" };

interface CacheHint {
  /**
   * The result stays valid until this time, provided that no event occurs and the same threads are free. `Infinity`
   * means until the next event. Never later than the offered operation. Default: unknown.
   */
  readonly standsUntil?: TimeNs | undefined;
}

/** An event on a thread: a history entry, or the completion of a sleep or log. */
export interface GeneratorEvent {
  readonly thread: ThreadId;
  readonly type: Op["type"] | "sleep" | "log";
  readonly time: TimeNs;
  readonly f?: string;
  readonly key?: Json;
  readonly value?: Json;
  readonly node?: NodeId;
  readonly error?: Json;
}

/**
 * An immutable source of operations. Polling it with `next` has no side effects: the result carries the next state.
 * Random generators hold their own seed and counter, so the same generator always yields the same operations.
 */
export interface Generator {
  next(context: Context): Next;
  /** Returns the state after an event. Events include invocations and completions from other generators. */
  update(context: Context, event: GeneratorEvent): Generator;
}
