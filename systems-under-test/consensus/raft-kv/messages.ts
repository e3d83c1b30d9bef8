import { z } from "zod";
import type { Body } from "../../../harness/node/message.ts";
import { jsonSchema } from "../../kit/building-blocks/json-schema.ts";
import { entrySchema, naturalSchema } from "./entry.ts";
import { isNatural, isPlainEntry } from "./plain-entry.ts";

const term = naturalSchema;
const index = naturalSchema;

const peerMessageSchema = z.discriminatedUnion("type", [
  /** Asks whether the receiver would vote for the sender in `term`. Changes no state (dissertation, section 9.6). */
  z.object({ type: z.literal("pre_vote"), term, lastIndex: index, lastTerm: term }),
  /** `term` is the voter's own term, and `proposedTerm` is the term in the request. */
  z.object({ type: z.literal("pre_vote_reply"), term, proposedTerm: term, granted: z.boolean() }),
  /** `transfer`: the leader requested this election, so stickiness does not apply (dissertation, section 4.2.3). */
  z.object({
    type: z.literal("request_vote"),
    term,
    lastIndex: index,
    lastTerm: term,
    transfer: z.boolean().default(false),
  }),
  z.object({ type: z.literal("request_vote_reply"), term, granted: z.boolean() }),
  /** Replicates entries, or is a heartbeat if it has none. `round` is echoed to confirm leadership for reads. */
  z.object({
    type: z.literal("append_entries"),
    term,
    prevIndex: index,
    prevTerm: term,
    entries: z.array(entrySchema).readonly(),
    commitIndex: index,
    round: naturalSchema,
  }),
  /** The sender's log matches the leader's, and is durable, up to `matchIndex`. */
  z.object({ type: z.literal("append_entries_ok"), term, matchIndex: index, round: naturalSchema }),
  /** The sender's log lacks the entry at `prevIndex`. The hint says where the logs may match. */
  z.object({
    type: z.literal("append_entries_rejected"),
    term,
    prevIndex: index,
    hintIndex: index,
    hintTerm: term,
    round: naturalSchema,
  }),
  /** A snapshot chunk: the records from `offset` on, out of `total`. It also acts as a heartbeat. */
  z.object({
    type: z.literal("install_snapshot"),
    term,
    snapshotIndex: index,
    offset: naturalSchema,
    total: naturalSchema.min(1),
    records: z.array(jsonSchema).readonly(),
    round: naturalSchema,
  }),
  /** The sender has the records before `offset` or, if `installed`, durable state up to the snapshot's end. */
  z.object({
    type: z.literal("install_snapshot_ok"),
    term,
    snapshotIndex: index,
    offset: naturalSchema,
    installed: z.boolean(),
    round: naturalSchema,
  }),
  /** Tells the target of a leadership transfer to start an election now (dissertation, section 3.10). */
  z.object({ type: z.literal("timeout_now"), term }),
]);

export type PeerMessage = Readonly<z.infer<typeof peerMessageSchema>>;
export type PeerMessageOf<T extends PeerMessage["type"]> = Extract<PeerMessage, { type: T }>;

/** Parses a peer message. Returns null if it is invalid. */
export function parsePeerMessage(body: Body): PeerMessage | null {
  const message = isPlainMessage(body) ? body : peerMessageSchema.safeParse(body).data;
  if (message === undefined) return null;
  if (message.type === "append_entries" && !followsOn(message)) return null;
  return message;
}

/** A fast path for the most frequent messages. True: the schema would accept the body. False is inconclusive. */
function isPlainMessage(body: Body): body is PeerMessage & Body {
  const { type, term, round } = body;
  if (!isNatural(term) || !isNatural(round)) return false;
  if (type === "append_entries_ok") return isNatural(body.matchIndex);
  if (type !== "append_entries") return false;
  const { prevIndex, prevTerm, entries, commitIndex } = body;
  if (!isNatural(prevIndex) || !isNatural(prevTerm) || !isNatural(commitIndex)) return false;
  return Array.isArray(entries) && entries.every(isPlainEntry);
}

/** Whether the entries follow `prevIndex` without a gap, with non-decreasing terms up to the leader's term. */
function followsOn({ entries, prevIndex, prevTerm, term }: PeerMessageOf<"append_entries">) {
  let lastIndex = prevIndex;
  let lastTerm = prevTerm;
  for (const entry of entries) {
    if (entry.index !== ++lastIndex || entry.term < lastTerm) return false;
    lastTerm = entry.term;
  }
  return lastTerm <= term;
}
