import type { Client } from "../../harness/client/client.ts";
import { perform } from "../../harness/client/exchange.ts";
import { LeaderSeeker, type LeaderSeekerOptions } from "../../harness/client/leader-seeker.ts";
import { UsageError } from "../../harness/core/errors.ts";
import { type Completion, errorName, type Invocation } from "../../harness/core/history/op.ts";
import { MALFORMED_REPLY } from "../../harness/core/history/served.ts";
import type { Json } from "../../harness/core/values/json.ts";
import type { Creations } from "./creations.ts";

/** The maximum number of compare-and-set attempts per operation. */
const MAX_ATTEMPTS = 5;

/**
 * Implements queues on Maelstrom's lin-kv. Each key holds a list, and a missing key is an empty queue. An operation
 * reads the list, updates it with `cas`, and retries on a conflict.
 * @param creations shared by all clients of the run.
 */
export function openQueueClient(options: LeaderSeekerOptions, creations: Creations): Client {
  return {
    async invoke(op) {
      const leader = new LeaderSeeker(options);
      const completion = await execute(op, leader, creations);
      return { ...completion, node: leader.node };
    },
    close: () => options.session.close(),
  };
}

async function execute(
  op: Invocation,
  leader: LeaderSeeker,
  creations: Creations,
): Promise<Completion> {
  if (op.f === "enqueue") creations.elements.add(op.value);
  for (let tries = 0; tries < MAX_ATTEMPTS; tries++) {
    const found = await readList(op, leader);
    if (!("elements" in found)) return found;
    const change = changeOf(op, found.elements);
    if (change === null) return { type: "ok", value: null };
    const completion = await swap(op, found, change, leader);
    if (completion === "too-late" && !isPossible(found.elements, creations.elements)) {
      const why = `read returned ${JSON.stringify(found.elements)}, which has an element twice, or one that was never enqueued`;
      return { type: "fail", error: [MALFORMED_REPLY, why] };
    }
    if (completion === "no-list") {
      const failure = await creations.make(op.key ?? null, leader);
      if (failure !== null) return failure;
    } else if (completion !== "too-late") return completion;
  }
  return { type: "fail", error: ["precondition-failed", `${MAX_ATTEMPTS} times in a row`] };
}

/** The history does not have the list of a read whose `cas` was refused, so no checker would see a wrong one. */
function isPossible(list: readonly Json[], enqueued: ReadonlySet<Json>): boolean {
  return list.every((it) => enqueued.has(it)) && new Set(list).size === list.length;
}

interface FoundList {
  readonly elements: readonly Json[];
  readonly exists: boolean;
}

/** Nothing has been modified yet, so an error here is a definite failure. */
async function readList(
  { key = null }: Invocation,
  leader: LeaderSeeker,
): Promise<FoundList | Completion> {
  const read = await perform(leader, {
    request: { type: "read", key },
    changesState: false,
    result: ({ value }) => (Array.isArray(value) ? value : undefined),
    ifMissing: null,
  });
  if (read.type !== "ok") return read;
  return { elements: (read.value ?? []) as readonly Json[], exists: read.value !== null };
}

interface Change {
  readonly to: readonly Json[];
  /** The dequeued element, if any. */
  readonly taken?: Json;
}

/** Null for a dequeue from an empty queue. */
function changeOf({ f, value }: Invocation, elements: readonly Json[]): Change | null {
  if (f === "enqueue") return { to: [...elements, value] };
  if (f !== "dequeue")
    throw new UsageError(`The queue workload does not know the operation '${f}'`);
  const [taken, ...to] = elements;
  return taken === undefined ? null : { to, taken };
}

async function swap(
  { key = null }: Invocation,
  { elements, exists }: FoundList,
  { to, taken }: Change,
  leader: LeaderSeeker,
): Promise<Completion | "too-late" | "no-list"> {
  const cas = { type: "cas", key, from: [...elements], to: [...to] };
  const request = exists ? cas : { ...cas, create_if_not_exists: true };
  const completion = await perform(leader, { request, changesState: true });
  const error = errorName(completion);
  if (error === "key-does-not-exist") return exists ? "too-late" : "no-list";
  if (error === "precondition-failed") return "too-late";
  if (taken === undefined || completion.type === "fail") return completion;
  // An indeterminate dequeue records the element that it may have removed.
  return { ...completion, [completion.type === "ok" ? "value" : "observed"]: taken };
}
