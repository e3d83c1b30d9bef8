import { z } from "zod";
import { faultWindows } from "../faults/faults.ts";
import type { History } from "../history/history.ts";
import type { NodeId, TimeNs } from "../ids.ts";
import type { JsonObject } from "../values/json.ts";

/** An event that a node reported about itself. */
export interface NodeNote {
  readonly node: NodeId;
  readonly at: TimeNs;
  readonly event: string;
  readonly detail: JsonObject;
}

/** The events with which a node reports that a transaction starts and stops waiting for another node. */
export const BLOCKING_EVENTS: readonly string[] = ["blocked", "unblocked"];

const blockedSchema = z.object({
  id: z.string(),
  keys: z.array(z.string()).readonly(),
  waitingFor: z.string(),
  /** How long the transaction had waited when the node reported it. */
  forMs: z.number(),
  /** The wait began before the node restarted, at an unknown time. */
  isRecovered: z.boolean(),
});

/** A period in which keys were unavailable because the transaction that held them waited for another node. */
export interface BlockedSpan {
  readonly node: NodeId;
  /** The transaction ID. */
  readonly id: string;
  readonly keys: readonly string[];
  readonly waitingFor: NodeId;
  readonly fromNs: TimeNs;
  /** Null if the wait lasted until the end of the run. */
  readonly toNs: TimeNs | null;
}

/**
 * Pairs `blocked` and `unblocked` events. A restart does not end a wait. An unreported wait that began before a crash
 * is counted from the fault that took the node down.
 */
export function blockedSpans(notes: readonly NodeNote[], history: History): readonly BlockedSpan[] {
  const spans = new Map<string, { -readonly [K in keyof BlockedSpan]: BlockedSpan[K] }>();
  for (const { at, detail, event, node } of notes.toSorted((a, b) => a.at - b.at)) {
    const name = `${node} ${String(detail.id)}`;
    const known = spans.get(name);
    const begun = event === "blocked" ? blockedSchema.safeParse(detail).data : undefined;
    if (event === "unblocked" && known) known.toNs = at;
    else if (begun && !known) {
      const { id, isRecovered, keys, waitingFor } = begun;
      const sinceNs = at - begun.forMs * 1_000_000;
      const fromNs = Math.max(0, isRecovered ? lastFaultOf(node, sinceNs, history) : sinceNs);
      spans.set(name, { node, id, keys, waitingFor, fromNs, toNs: null });
    }
  }
  return [...spans.values()];
}

function lastFaultOf(node: NodeId, beforeNs: TimeNs, history: History): TimeNs {
  const before = faultWindows(history).filter(
    ({ fromNs, nodes }) => fromNs <= beforeNs && nodes.includes(node),
  );
  return before.at(-1)?.fromNs ?? beforeNs;
}

/** The checker in verdict.json whose details describe blocked keys. */
export const BLOCKING_CHECKER = "blocking";

const keysBlockedSchema = z.object({
  keys: z.array(z.string()).readonly(),
  node: z.string(),
  waitingFor: z.string(),
  fromMs: z.number(),
  forMs: z.number(),
  /** Whether the wait lasted until the end of the run. */
  isOpen: z.boolean(),
  /** The faults that affected the two nodes during the wait: `kill of n2`, `partition`. */
  faults: z.array(z.string()).readonly(),
});

const blockingSchema = z.object({
  transactions: z.number(),
  longestMs: z.number(),
  /** The total time for which each key was unavailable. */
  byKey: z.record(z.string(), z.number()).readonly(),
  /** Longest first. */
  longest: z.array(keysBlockedSchema).readonly(),
});
export type Blocking = Readonly<z.infer<typeof blockingSchema>>;

/** Parses a checker's details. Null if nothing was blocked, or if the details belong to another checker. */
export function blockingIn(details: JsonObject | undefined): Blocking | null {
  const parsed = blockingSchema.safeParse(details);
  return parsed.success && parsed.data.transactions > 0 ? parsed.data : null;
}
