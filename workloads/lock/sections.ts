import { type Random, random, type Seed } from "../../harness/core/random.ts";
import { followedBy } from "../../harness/generator/followed-by.ts";
import {
  concat,
  eachThread,
  emit,
  type Generator,
  inTurn,
  type OpTemplate,
  pendingUntilEvent,
  sleep,
} from "../../harness/generator/index.ts";

/** The delay after a failed acquire. */
const RETRY_MS = 20;
/** The longest normal pause before each write. */
const MAX_PAUSE_MS = 40;
/** In one of this many critical sections, the client stalls, as in a garbage collection pause. */
const SECTIONS_PER_STALL = 8;
const MIN_STALL_MS = 500;
const MAX_STALL_MS = 5_000;

/** Each client repeatedly acquires a lock, writes to the guarded resource a few times, and releases the lock. */
export function sections(seed: Seed, keyCount: number): Generator {
  return eachThread(ownSections(seed, keyCount));
}

/** Each thread has its own random stream, and the thread is known only when `next` is called. */
function ownSections(seed: Seed, keyCount: number): Generator {
  const self: Generator = {
    next(context) {
      const thread = String(context.threads[0]);
      const make = (n: number) => section(random(seed, "section", thread, n), keyCount);
      return inTurn(Number.POSITIVE_INFINITY, make).next(context);
    },
    update: () => self,
  };
  return self;
}

function section(rng: Random, keyCount: number): Generator {
  // Half of the sections use lock 0, because a lost lock is visible only under contention.
  const key = rng.chance(1, 2) ? 0 : rng.below(keyCount);
  const writeCount = rng.between(1, 3);
  const stopsBefore = rng.chance(1, SECTIONS_PER_STALL) ? rng.below(writeCount) : null;
  const writes = Array.from({ length: writeCount }, (_, at) => {
    const pauseMs =
      at === stopsBefore ? rng.between(MIN_STALL_MS, MAX_STALL_MS) : rng.below(MAX_PAUSE_MS);
    return [sleep(pauseMs), emit({ f: "write", key, value: null })];
  });
  return ifAcquired(
    { f: "acquire", key, value: null },
    concat(...writes.flat(), emit({ f: "release", key, value: null })),
  );
}

/** Tries to acquire once. Runs `inside` on success, and otherwise waits briefly. */
function ifAcquired(acquire: OpTemplate, inside: Generator): Generator {
  const self: Generator = {
    next(context) {
      const next = emit(acquire).next(context);
      return next.kind === "op" ? followedBy(next, waiting(inside)) : pendingUntilEvent(self);
    },
    update: () => self,
  };
  return self;
}

function waiting(inside: Generator): Generator {
  const self: Generator = {
    next: () => pendingUntilEvent(self),
    update(_, { type }) {
      if (type === "invoke") return self;
      return type === "ok" ? inside : sleep(RETRY_MS);
    },
  };
  return self;
}
