import { z } from "zod";
import { batchSchema, type Polled } from "../../harness/checkers/watch-streams/recorded.ts";
import type { Client } from "../../harness/client/client.ts";
import { type Exchange, type HomeOptions, homeClient } from "../../harness/client/exchange.ts";
import { UsageError } from "../../harness/core/errors.ts";
import { POLL_STREAM, watchResponsesSchema } from "../../harness/core/history/watch-stream.ts";
import type { Json } from "../../harness/core/values/json.ts";
import { orEmpty } from "../or-empty.ts";

/** The prefix of the watched keys. No key is a prefix of another. */
export const ALL_KEYS = "k";
export const watchedKey = (n: number): string => `${ALL_KEYS}${n}.`;

/** Is seldom written. A server keeps other state for an idle watch than for one that struggles to keep up. */
export const QUIET_KEY = `${ALL_KEYS}-quiet.`;
/** The lifetimes of its watches, for thin and heavy loads. Each is then replaced, because a compaction may have ended it unnoticed. */
const QUIET_POLLS = [5, 12, 70, 110];

/** Writes to this key only lengthen the server's log. Each is repeated, which costs far less than as many operations. */
export const UNWATCHED = "unwatched";
const MAX_TIMES = 40;

/** Values are padded, so that a reader that pauses for a second fills the buffers between itself and the server. */
const VALUE_BYTES = 1_000;
const MAX_WATCHES = 24;
const FAR_FUTURE = 2 ** 40;

const writtenSchema = z.object({ revision: z.int(), missing: orEmpty(z.array(z.string()), []) });
const pollValueSchema = z.object({
  paused: z.boolean(),
  open: z.object({ prefix: z.string(), from: z.int().nullable(), polls: z.int() }).optional(),
});

/** An operation's key is a folder. The history has the keys without the folder, and the values without padding. */
export function openStreamClient(options: HomeOptions): Client {
  const watcher = new Watcher();
  // A slow start. A timeout replaces the client, so the load backs off when the server cannot keep up.
  let writes = 0;
  return homeClient(options, ({ f, key, value }) => {
    if (f === "write") return writeOf(String(key), value, Math.min(MAX_TIMES, 2 * ++writes));
    if (f === "compact") return { request: { type: f, arguments: [value] }, changesState: true };
    if (f === "poll-watches") return watcher.poll(String(key), value);
    throw new UsageError(`The workload watch-streams does not know the operation '${f}'`);
  });
}

function writeOf(folder: string, value: Json, times: number): Exchange {
  const batch = batchSchema.parse(value);
  const isWatched = batch[0]?.[0] !== UNWATCHED;
  const sent = batch.map(([name, text]) => [
    folder + name,
    text?.padEnd(isWatched ? VALUE_BYTES : 0) ?? null,
  ]);
  return {
    request: { type: "writeBatch", arguments: [sent, isWatched ? 1 : times] },
    changesState: true,
    result(reply) {
      const written = writtenSchema.safeParse(reply.value).data;
      const changes = batch.filter(([name]) => !written?.missing.includes(folder + name));
      return written && { revision: written.revision, changes };
    },
  };
}

interface Watch {
  readonly prefix: string;
  readonly from: number | null;
  /** Where to resume if the stream breaks. */
  next: number | null;
  readonly lifetime: number;
  /** The remaining lifetime. Only polls with events count, so that a watch outlasts an outage of its node. */
  polls: number;
}

/** The watches of one client. Three of them stay open for the whole run. */
class Watcher {
  readonly #watches = new Map<number, Watch>();
  #lastId = 0;
  #lastRecordedId = 0;
  #stream = 0;
  #received: number | null = null;

  constructor() {
    this.#add(ALL_KEYS, null);
    this.#add(watchedKey(0), null);
    this.#add(ALL_KEYS, FAR_FUTURE);
  }

  poll(folder: string, value: Json): Exchange {
    const { open, paused } = pollValueSchema.parse(value);
    if (open && this.#watches.size < MAX_WATCHES) this.#add(open.prefix, open.from, open.polls);
    const quiet = [...this.#watches.values()].filter(({ prefix }) => prefix === QUIET_KEY);
    for (const polls of QUIET_POLLS)
      if (quiet.every((it) => it.lifetime !== polls)) this.#add(QUIET_KEY, null, polls);
    const all = [...this.#watches].map(([id, { from, prefix }]) => ({ id, prefix, from }));
    const watches = all.map((it) => ({ ...it, prefix: folder + it.prefix }));
    return {
      request: {
        type: POLL_STREAM,
        stream: this.#stream,
        received: this.#received,
        watches,
        paused,
      },
      changesState: false,
      onReply: ({ type }): undefined => {
        if (type === "error") this.#reconnect();
      },
      result: (reply) => {
        const responses = watchResponsesSchema.safeParse(reply.responses).data;
        if (responses === undefined) return undefined;
        for (const event of responses.flatMap(({ events = [] }) => events)) {
          event[1] = event[1].replace(folder, "");
          event[2] &&= event[2].trimEnd();
        }
        const opened = all.filter(({ id }) => id > this.#lastRecordedId);
        this.#lastRecordedId = this.#lastId;
        this.#advance(responses);
        return { opened, responses };
      },
    };
  }

  #advance(responses: Polled["responses"]): void {
    this.#received = (this.#received ?? 0) + responses.length;
    for (const { compacted, events, id, progress } of responses) {
      const watch = this.#watches.get(id);
      if (watch === undefined) continue;
      const reached = events?.at(-1)?.[0] ?? progress;
      if (reached !== undefined) watch.next = Math.max(watch.next ?? 0, reached + 1);
      if (compacted === undefined) continue;
      this.#watches.delete(id);
      if (watch.polls === Number.POSITIVE_INFINITY) this.#add(watch.prefix, compacted);
    }
    if (responses.some(({ events }) => events))
      for (const [id, watch] of this.#watches) if (--watch.polls <= 0) this.#watches.delete(id);
  }

  #reconnect(): void {
    const broken = [...this.#watches.values()];
    this.#watches.clear();
    this.#stream++;
    this.#received = null;
    for (const it of broken) this.#watches.set(++this.#lastId, { ...it, from: it.next });
  }

  #add(prefix: string, from: number | null, polls = Number.POSITIVE_INFINITY): void {
    this.#watches.set(++this.#lastId, { prefix, from, next: from, lifetime: polls, polls });
  }
}
