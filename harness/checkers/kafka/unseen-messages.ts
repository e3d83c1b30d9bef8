import type { Op } from "../../core/history/op.ts";
import { opRef, type Text, text } from "../../core/verdicts/text.ts";
import type { LogHistory, ReadThrough, Send } from "./log-history.ts";

interface Loss {
  readonly offset: number | null;
  readonly explanation: Text;
  readonly ops: readonly Op[];
}

/** The operation that shows that a message is committed, or null. */
function commitOf({ end, outcome, partlySeenBy }: Send): Op | null {
  return outcome === "ok" ? end : (partlySeenBy ?? null);
}

/** The committed messages that no poll returned. */
export function unseenMessages({ polls, sends }: LogHistory): readonly Send[] {
  const seen = new Set(polls.flatMap(({ pairs }) => pairs.map(([, message]) => message)));
  return sends.filter((send) => commitOf(send) !== null && !seen.has(send.message));
}

/** The unseen messages that one of the log's `readsThrough` should have returned. */
export function lostMessages(log: LogHistory): readonly Loss[] {
  const { readsThrough = [], sends } = log;
  if (readsThrough.length === 0) return [];
  const ranks = new Map(sends.map(({ message }, rank) => [message, rank]));
  const passes = (read: ReadThrough, send: Send, commit: Op): boolean => {
    if (send.offset === null ? !read.isFromStart : send.offset < read.from) return false;
    // An indeterminate transaction may commit at any time, even after a consumer has reached the end.
    if (read.last === null) return commit.index < read.invoke.index;
    const [offset, message] = read.last;
    if (send.offset !== null) return send.offset < offset;
    // Without an offset, a message precedes the rest of its transaction, and all that was sent after its commit.
    const rank = ranks.get(message) ?? -1;
    const sentBy = sends[rank]?.invoke;
    if (sentBy === send.invoke) return rank > (ranks.get(send.message) ?? rank);
    return sentBy !== undefined && sentBy.index > commit.index;
  };
  return unseenMessages(log).flatMap((send) => {
    const commit = commitOf(send);
    const read = commit && readsThrough.find((each) => passes(each, send, commit));
    return commit && read ? lossOf(send, commit, read) : [];
  });
}

function lossOf(send: Send, commit: Op, { end, invoke, last }: ReadThrough): Loss {
  const { message, offset, outcome } = send;
  const sentAt = send.end ?? send.invoke;
  const placed = offset === null ? "was acknowledged" : `is at offset ${offset}`;
  const sent =
    outcome === "ok"
      ? text`${placed} (${opRef(sentAt.index)})`
      : text`belongs to an indeterminate transaction (${opRef(sentAt.index)}) of which another message is visible (${opRef(commit.index)})`;
  const found = last === null ? "found no more messages" : `returned offset ${last[0]}`;
  const explanation = text`${message} ${sent}, and the poll at ${opRef(end.index)} ${found}, but no poll returned ${message}`;
  return { offset, explanation, ops: [sentAt, commit, invoke, end] };
}
