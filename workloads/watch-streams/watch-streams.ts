import { watchStreamsChecker } from "../../harness/checkers/watch-streams/checker.ts";
import type { Polled, Written } from "../../harness/checkers/watch-streams/recorded.ts";
import { NS_PER_MS } from "../../harness/core/ids.ts";
import { type Random, random } from "../../harness/core/random.ts";
import {
  clients,
  eachThread,
  emitEach,
  emitKnowing,
  type GeneratorEvent,
  limit,
  type OpTemplate,
  onThreads,
  type ThreadId,
} from "../../harness/generator/index.ts";
import type { Workload, WorkloadOptions } from "../workload.ts";
import { ALL_KEYS, openStreamClient, QUIET_KEY, UNWATCHED, watchedKey } from "./client.ts";

/** Each event goes to many watches. To keep a high rate cheap, the writes beyond this rate go to {@link UNWATCHED}. */
const WATCHED_WRITES_PER_MS = 0.08;
const MAX_WATCHED_BURST = 30;
/** A share of the writes would leave {@link QUIET_KEY} without any under a thin load. */
const QUIET_GAP_MS = 1_500;
/** Enough to read what a paused stream has left. Events may be delayed without limit, so a longer wait proves nothing. */
const FINAL_POLLS = 5;

export const watchStreams: Workload = {
  name: "watch-streams",
  aliases: [],
  summary:
    "long-lived watches with slow readers, deletes and compactions: no event is lost, repeated or reordered",
  requests: ["writeBatch", "compact", "openWatchStream"],
  keys: "own",
  generator: (options) => clients(emitKnowing(AT_START, operationsOf(options), learn)),
  finalGenerator: (options) =>
    clients(
      onThreads(
        (thread) => isWatcher(thread, options),
        eachThread(
          limit(
            FINAL_POLLS,
            emitEach(() => plainPoll(options)),
          ),
        ),
      ),
    ),
  requiredOperations: (client, options, attempt) => [
    { f: "write", key: folderOf(options), value: [[watchedKey(0), `${client}-${attempt}`]] },
    plainPoll(options),
  ],
  openClient: (session, home, { callTimeoutMs }) =>
    openStreamClient({ session, home, callTimeoutMs }),
  checkers: () => [watchStreamsChecker()],
};

/** What the generator has learned from the operations so far. */
interface Known {
  readonly timeMs: number;
  /** The number of writes that may go to watched keys now. */
  readonly allowance: number;
  /** The revisions of the last few events, newest first. */
  readonly recent: readonly number[];
  readonly compacted: number;
  readonly quietDueMs: number;
}

const AT_START: Known = {
  timeMs: 0,
  allowance: MAX_WATCHED_BURST,
  recent: [],
  compacted: 0,
  quietDueMs: QUIET_GAP_MS,
};

/** The prefix of all keys of a run. */
function folderOf({ seed }: WorkloadOptions): string {
  return `streams-${seed}/`;
}

function plainPoll(options: WorkloadOptions): OpTemplate {
  return { f: "poll-watches", key: folderOf(options), value: { paused: false } };
}

/** Watchers do not write, because a write that times out replaces its client and so closes the stream. */
function isWatcher(thread: ThreadId, { concurrency, nodes }: WorkloadOptions): boolean {
  return Number(thread) < Math.min(nodes.length, concurrency / 2);
}

function operationsOf(options: WorkloadOptions) {
  const { concurrency, keyCount, seed } = options;
  const key = folderOf(options);
  const keys = Array.from({ length: keyCount }, (_, n) => watchedKey(n));
  const style = random(seed, "watch-streams");
  const deletePercent = style.pick([20, 35, 50]);
  const pauseMs = style.pick([1_000, 2_000, 3_000]);
  // Compaction ends the watches of a lagging node, so it advances only at the start of each cycle.
  const cycleMs = style.pick([35_000, 50_000]);
  const compactingMs = style.pick([3_000, 4_000, 6_000]);
  return (n: number, thread: ThreadId, known: Known): OpTemplate => {
    const choice = random(seed, n);
    if (concurrency === 1 ? n % 4 === 0 : isWatcher(thread, options)) {
      const paused = (Number(thread) + Math.floor(known.timeMs / pauseMs)) % 3 === 2;
      const open = {
        prefix: choice.pick([ALL_KEYS, choice.pick(keys)]),
        from: startRevision(choice, known),
        polls: choice.pick([3, 10, 30]),
      };
      return { f: "poll-watches", key, value: choice.chance(1, 3) ? { paused, open } : { paused } };
    }
    if (known.allowance < 1) return { f: "write", key, value: [[UNWATCHED, String(n)]] };
    const retained = known.recent.filter((revision) => revision > known.compacted);
    if (retained.length > 0 && choice.chance(1, 20)) {
      const advances = known.compacted === 0 || known.timeMs % cycleMs < compactingMs;
      // Revision 1 discards nothing. A repeat of the last compaction would repair a node that has missed it.
      return { f: "compact", key, value: advances ? choice.pick(retained) : 1 };
    }
    if (known.timeMs >= known.quietDueMs)
      return { f: "write", key, value: [[QUIET_KEY, String(n)]] };
    const names = choice.shuffle(keys).slice(0, choice.pick([1, 1, 2, 3]));
    const value = names.map((name) => [name, choice.chance(deletePercent, 100) ? null : String(n)]);
    return { f: "write", key, value };
  };
}

/** Favors the two ends of the retained history. A start far in the past is rare, because it replays every event since. */
function startRevision(choice: Random, { compacted, recent }: Known): number | null {
  const [latest] = recent;
  if (latest === undefined || choice.chance(1, 10)) return null;
  if (choice.chance(1, 2))
    return choice.pick([choice.pick(recent), latest + choice.pick([0, 1, 2, 20, 1_000])]);
  // Other workloads may have used the last few revisions.
  const offsets =
    compacted === 0 || choice.chance(200, Math.max(200, latest - compacted))
      ? [-100, -5, -1, 0, 0, 0, 1]
      : [-100, -5, -1];
  return Math.max(1, (compacted || latest) + choice.pick(offsets));
}

function learn(known: Known, { f, time, type, value }: GeneratorEvent): Known {
  if (type === "invoke") {
    const timeMs = time / NS_PER_MS;
    const spent = f === "write" && known.allowance >= 1 ? 1 : 0;
    const allowance = known.allowance - spent + (timeMs - known.timeMs) * WATCHED_WRITES_PER_MS;
    const isQuiet = f === "write" && [value].flat(2)[0] === QUIET_KEY;
    const quietDueMs = isQuiet ? timeMs + QUIET_GAP_MS : known.quietDueMs;
    return { ...known, timeMs, quietDueMs, allowance: Math.min(MAX_WATCHED_BURST, allowance) };
  }
  if (type !== "ok") return known;
  if (f === "write") {
    const { changes, revision } = value as Written;
    const isEvent = changes.some(([name]) => name.startsWith(ALL_KEYS));
    return isEvent ? { ...known, recent: [revision, ...known.recent.slice(0, 7)] } : known;
  }
  if (f === "compact") return { ...known, compacted: Math.max(known.compacted, Number(value)) };
  // A response also reveals a compaction by an admin operation.
  const reported = (value as Polled).responses.flatMap((it) => it.compacted ?? []);
  return { ...known, compacted: Math.max(known.compacted, ...reported) };
}
