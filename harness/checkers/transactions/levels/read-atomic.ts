import type { CommitOrder } from "./commit-order.ts";
import { type Committed, INITIAL, writes } from "./committed.ts";

/**
 * Adds the constraints of read atomic: a transaction that reads from T, or follows T in its session, sees all of T's
 * writes or newer ones (Biswas and Enea, OOPSLA 2019). Uses AWDIT's algorithm (Møldrup and Pavlogiannis, PLDI 2025),
 * O(n^1.5) for n operations. Two reads of one key from different writers force both orders of those writers.
 */
export function addReadAtomicConstraints(history: Committed, order: CommitOrder): void {
  constrainOwnSession(history, order);
  constrainWriters(history, order);
}

/** The last write of a key in the reader's session must precede the write that the read returned. */
function constrainOwnSession(history: Committed, order: CommitOrder): void {
  const { keyCount, readFrom, readKey, readStart, sessions, writeKey, writeStart } = history;
  const lastWriter = new Int32Array(keyCount).fill(INITIAL);
  for (const session of sessions) {
    for (const reader of session) {
      for (let r = readStart[reader] as number; r < (readStart[reader + 1] as number); r++) {
        const last = lastWriter[readKey[r] as number] as number;
        if (last !== INITIAL && last !== readFrom[r]) order.demand(last, readFrom[r] as number, r);
      }
      for (let w = writeStart[reader] as number; w < (writeStart[reader + 1] as number); w++)
        lastWriter[writeKey[w] as number] = reader;
    }
    for (const writer of session)
      for (let w = writeStart[writer] as number; w < (writeStart[writer + 1] as number); w++)
        lastWriter[writeKey[w] as number] = INITIAL;
  }
}

/**
 * A transaction that the reader read from must precede the writers from which it read that transaction's other keys.
 */
function constrainWriters(history: Committed, order: CommitOrder): void {
  const { keyCount, readFrom, readKey, readStart, transactionCount } = history;
  const { writeKey, writeStart } = history;
  const seenBy = new Int32Array(transactionCount);
  const firstRead = new Int32Array(keyCount).fill(-1);
  for (let reader = 1; reader < transactionCount; reader++) {
    const start = readStart[reader] as number;
    const end = readStart[reader + 1] as number;
    const constrain = (writer: number, read: number) => {
      if (readFrom[read] !== writer) order.demand(writer, readFrom[read] as number, read);
    };
    for (let r = end - 1; r >= start; r--) firstRead[readKey[r] as number] = r;
    for (let r = start; r < end; r++) {
      const writer = readFrom[r] as number;
      const first = firstRead[readKey[r] as number] as number;
      if (readFrom[first] !== writer && writer !== INITIAL) constrain(writer, first);
      if (readFrom[first] !== writer && readFrom[first] !== INITIAL)
        constrain(readFrom[first] as number, r);
      if (writer === INITIAL || seenBy[writer] === reader) continue;
      seenBy[writer] = reader;
      const writeEnd = writeStart[writer + 1] as number;
      if (writeEnd - (writeStart[writer] as number) <= end - start) {
        for (let w = writeStart[writer] as number; w < writeEnd; w++) {
          const read = firstRead[writeKey[w] as number] as number;
          if (read !== -1) constrain(writer, read);
        }
      } else
        for (let other = start; other < end; other++)
          if (writes(history, writer, readKey[other] as number)) constrain(writer, other);
    }
    for (let r = start; r < end; r++) firstRead[readKey[r] as number] = -1;
  }
}
