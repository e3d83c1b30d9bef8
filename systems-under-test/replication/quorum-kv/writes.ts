import { assertNever } from "../../../harness/core/assert.ts";
import { type Body, errorReply } from "../../../harness/node/message.ts";
import type { Request } from "../../../harness/node/program.ts";
import type { Quorum } from "./node.ts";
import { mergeOf, readQuorum } from "./read-quorum.ts";
import type { CoordinatorParts } from "./reads.ts";
import { compareStamps, type Stamp } from "./stamps.ts";
import type { GrowingValues, Key, StampedValues, State } from "./values.ts";
import { writeQuorum } from "./write-quorum.ts";

/** A write in progress. */
interface Change {
  readonly request: Request;
  readonly key: Key;
  readonly deadlineMs: number;
}

/** Coordinates client writes. */
export class Writes {
  readonly #quorum: Quorum;
  readonly #parts: CoordinatorParts;

  constructor(quorum: Quorum, parts: CoordinatorParts) {
    this.#quorum = quorum;
    this.#parts = parts;
  }

  begin(request: Request, key: Key): void {
    const { env, settings, values, watched } = this.#quorum;
    watched.watcher?.onBegun(request, key);
    const deadlineMs = env.clock.monotonic() + settings.requestTimeoutMs;
    const change = { request, key, deadlineMs };
    if (values.kind === "stamped") this.#beginStamped(values, change);
    else if (values.mustSee(request.body))
      this.#readFirst(change, () => this.#grow(values, change));
    else this.#grow(values, change);
  }

  #beginStamped(values: StampedValues, change: Change): void {
    const { clock, settings } = this.#quorum;
    switch (settings.conflict) {
      case "lww-hlc":
        this.#stamp(values, change, clock.hybridStamp());
        break;
      case "lww-wall":
        this.#stamp(values, change, clock.wallStamp());
        break;
      case "abd":
        this.#readFirst(change, (newest) =>
          this.#stamp(
            values,
            change,
            clock.stampAfter(newest === null ? null : values.stampOf(newest)),
          ),
        );
        break;
      case "siblings":
        throw new Error("Invariant broken: siblings have no stamps");
      default:
        assertNever(settings.conflict);
    }
  }

  /** Reads from a quorum before writing. Nothing has been written yet, so a failure here is definite. */
  #readFirst(change: Change, then: (newest: State | null) => void): void {
    const { env, settings } = this.#quorum;
    readQuorum(this.#quorum, this.#parts.fetches, {
      key: change.key,
      timeoutMs: this.#leftMs(change),
      onQuorum: (copies) => {
        const newest = mergeOf(this.#quorum, copies);
        if (newest !== null && this.#quorum.values.kind === "growing")
          this.#parts.replica.learn(change.key, newest);
        then(newest);
      },
      onFailure: () =>
        env.reply(change.request, errorReply(11, `fewer than ${settings.r} replicas responded`)),
    });
  }

  /**
   * Writes with this timestamp. If a replica has a later one, the coordinator's clock is behind and the write would be
   * lost, so it is retried with a later timestamp. If write quorums intersect, timestamps thus follow real time.
   */
  #stamp(values: StampedValues, change: Change, stamp: Stamp): void {
    const { bugs, clock, env, settings } = this.#quorum;
    const { body } = change.request;
    this.#replicate(change, values.write(stamp, body), {
      reply: { type: `${body.type}_ok` },
      onNewer: (newest) => {
        if (settings.conflict !== "lww-hlc" || bugs.has("clock-not-merged")) return false;
        clock.observe(newest);
        const later = clock.hybridStamp();
        if (compareStamps(later, newest) <= 0) return false;
        env.note("stamped-again", { key: change.key });
        this.#stamp(values, change, later);
        return true;
      },
    });
  }

  /**
   * Applies the change to this node's own state, even if it is not a home node of the key. The change is replicated
   * only once it is durable, so that its dot cannot be reused after a crash.
   */
  #grow(values: GrowingValues, change: Change): void {
    const { bugs, clock, env, storage } = this.#quorum;
    const { key, request } = change;
    const changed = values.change(storage.get(key), request.body, {
      self: env.self,
      timestampAfter: (known) => {
        if (known) clock.observe([known.wallMs, known.logical, known.node]);
        return clock.hybridTimestamp();
      },
    });
    if (changed === null) {
      env.reply(request, errorReply(12, `'${request.body.type}' is malformed`));
      return;
    }
    storage.put(key, changed.state);
    const onward = (): void => this.#replicate(change, changed.state, { reply: changed.reply });
    if (bugs.has("dot-before-sync")) onward();
    else storage.writes.whenDurable(onward);
  }

  #replicate(
    change: Change,
    state: State,
    { reply, onNewer }: { readonly reply: Body; readonly onNewer?: (newest: Stamp) => boolean },
  ): void {
    const { env, settings, watched } = this.#quorum;
    const { key, request } = change;
    const { replica, replications: rounds } = this.#parts;
    writeQuorum(
      this.#quorum,
      { rounds, replica },
      {
        key,
        state,
        fresh: true,
        timeoutMs: this.#leftMs(change),
        ...(onNewer ? { onNewer } : {}),
        onQuorum: () => {
          watched.watcher?.onAcknowledged(request, key, state);
          env.reply(request, reply);
        },
        onFailure: () =>
          env.reply(
            request,
            errorReply(0, `fewer than ${settings.w} replicas acknowledged the write in time`),
          ),
      },
    );
  }

  #leftMs({ deadlineMs }: Change): number {
    return Math.max(1, deadlineMs - this.#quorum.env.clock.monotonic());
  }
}
