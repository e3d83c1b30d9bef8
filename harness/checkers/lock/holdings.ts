import { groupBy, type History, type Operation, outcomeOf } from "../../core/history/history.ts";
import { lineOf, type Op } from "../../core/history/op.ts";
import { SkippedOperations } from "../../core/history/skipped.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { canonicalJson, type Json } from "../../core/values/json.ts";
import { fieldsOf, grantOf, lockOf } from "./grants.ts";

/** The period in which one client held a lock. */
export interface Holding {
  readonly key: Json | undefined;
  readonly acquire: Op;
  readonly granted: Op;
  readonly token: bigint | null;
  /** When its lease ended, counted from the invocation. Infinity: it has no lease. Null: the length of the lease is unknown. */
  readonly leaseEndNs: TimeNs | null;
  /** The invocation of its last write or of its release. Until then, the client acted as the holder. */
  readonly last: Op;
  /** The first operation that may have freed the lock. Null: there is none. */
  readonly freedBy: Op | null;
  readonly writes: readonly Write[];
}

/** A write that the guarded resource accepted and numbered. */
export interface Write {
  readonly op: Op;
  /** Its position among all writes to this resource. */
  readonly count: number;
}

type Open = { -readonly [K in keyof Holding]: Holding[K] } & {
  writes: Write[];
  /** The number of acquires that the client has not released. More than one for a reentrant lock. */
  depth: number;
  /** The token of this acquire or of an outer one. */
  heldToken: bigint | null;
  /** Whether its last release failed. The client may have given up on the lock. */
  hasTriedRelease?: boolean;
};

const ACQUIRES = /^(?:try[-_]?)?(?:acquire|lock)$/i;
const RELEASES = /^(?:release|unlock)$/i;

/**
 * All holdings of each lock, in the order in which they were granted.
 * @param ignored receives what the history contains and the holdings do not.
 * @throws UsageError if a token or a lease has an unusable value.
 */
export function holdingsOf(
  history: History,
  ignored: SkippedOperations = new SkippedOperations(),
): readonly (readonly Holding[])[] {
  const lastLocks = new Map<Op["process"], Json | undefined>();
  const locks = groupBy(history.operations, ({ invoke }) => {
    // Where only acquires name the lock, other operations refer to the last lock of their process.
    const lock = lockOf(invoke) ?? lastLocks.get(invoke.process);
    lastLocks.set(invoke.process, lock);
    return canonicalJson(lock ?? null);
  });
  return [...locks.values()].map((operations) =>
    holdingsOfOne(operations, history, ignored).sort((a, b) => a.granted.index - b.granted.index),
  );
}

function holdingsOfOne(
  operations: readonly Operation[],
  { facts: { hasTimes } }: History,
  ignored: SkippedOperations,
): Holding[] {
  const open = new Map<Op["process"], Open>();
  const all: Open[] = [];
  const strayReleases: Operation[] = [];
  for (const operation of operations) {
    const { completion, invoke } = operation;
    const { f, process } = invoke;
    const outcome = outcomeOf(operation);
    const holding = open.get(process);
    if (ACQUIRES.test(f)) {
      if (completion?.type === "ok" && completion.value !== false) {
        const { leaseMs, token } = grantOf(invoke, completion, ignored);
        const isTimed = leaseMs !== null && (hasTimes || leaseMs === Number.POSITIVE_INFINITY);
        const leaseEndNs = isTimed ? invoke.time + leaseMs * NS_PER_MS : null;
        const begun = begin(invoke, completion, { token, leaseEndNs }, holding);
        open.set(process, begun);
        all.push(begun);
      }
    } else if (RELEASES.test(f)) {
      if (holding !== undefined) release(holding, operation);
      else if (outcome !== "fail") strayReleases.push(operation);
      if (holding?.depth === 0) open.delete(process);
    } else if (f === "write" || f === "read") {
      if (holding !== undefined && f === "write" && completion?.type === "ok")
        write(holding, invoke, completion);
    } else if (outcome !== "fail") {
      const why = "the lock checker knows acquire, release, write and read";
      ignored.add({ what: `operation '${f}'`, why, mayHide: true }, lineOf(invoke));
      if (holding !== undefined) holding.freedBy ??= invoke;
    }
    // A client that crashes may lose its session, and its locks with it.
    if (holding !== undefined && completion?.type === "info") holding.freedBy ??= invoke;
  }
  for (const holding of all) freeByOthers(holding, strayReleases);
  return all;
}

/** @param held the holding that the same client has not released. */
function begin(
  acquire: Op,
  granted: Op,
  { leaseEndNs, token }: Pick<Holding, "token" | "leaseEndNs">,
  held: Open | undefined,
): Open {
  const begun = { key: lockOf(acquire), acquire, granted, leaseEndNs, last: granted, writes: [] };
  if (held !== undefined) held.freedBy ??= acquire;
  if (held === undefined || held.hasTriedRelease)
    return { ...begun, token, freedBy: null, depth: 1, heldToken: token };
  // A reentrant lock returns the token of the outer acquire again.
  const own = token === held.heldToken ? null : token;
  const heldToken = token ?? held.heldToken;
  return { ...begun, token: own, freedBy: null, depth: held.depth + 1, heldToken };
}

function release(holding: Open, { completion, invoke }: Operation): void {
  const isFailed = completion?.type === "fail";
  // After the first attempt, only a successful release shows that the client still held the lock.
  const isFirstAttempt = holding.freedBy === null && !holding.hasTriedRelease;
  if (isFirstAttempt || completion?.type === "ok") holding.last = invoke;
  holding.hasTriedRelease = isFailed;
  const isLeased = holding.leaseEndNs !== Number.POSITIVE_INFINITY;
  // Only a release frees a lock without a lease, whatever the error says.
  if (isFailed && !isLeased) return;
  holding.freedBy ??= invoke;
  holding.depth = isFailed ? 0 : holding.depth - 1;
}

function write(holding: Open, invoke: Op, completion: Op): void {
  holding.last = invoke;
  const count = fieldsOf(completion.value).get("count");
  if (typeof count === "number") holding.writes.push({ op: completion, count });
}

/** Some locks let any client release them, and a client that crashed continues under a new process number. */
function freeByOthers(holding: Open, releases: readonly Operation[]): void {
  const first = releases.find(
    ({ completion }) => completion?.type !== "ok" || completion.index > holding.acquire.index,
  )?.invoke;
  if (first !== undefined && first.index < (holding.freedBy?.index ?? Number.POSITIVE_INFINITY))
    holding.freedBy = first;
}
