import { UsageError } from "../../core/errors.ts";
import { freeHeapBytes, hasHeapFor, requireHeap } from "../../core/heap.ts";
import { History } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import type { Json } from "../../core/values/json.ts";
import { type ProvenRegisters, provenRegisters } from "./register-rows.ts";

/** The heap for one line while its register is searched and explained. The search's table is not on the heap. */
const LINE_HEAP_BYTES = 450;

/** What remains to be checked after the zone algorithm has run on the columns of a history. */
export interface Remainder {
  /** The operations on the unproven registers, with their original indexes. */
  readonly history: History;
  readonly proven: Pick<ProvenRegisters, "registerCount" | "operationCount">;
  /** The heap that unproven registers would need if `history` omits them for lack of room. Otherwise 0. */
  readonly omittedBytes: number;
}

/** The remainder of a history of which nothing has been proven. */
export function whole(history: History): Remainder {
  return { history, proven: { registerCount: 0, operationCount: 0 }, omittedBytes: 0 };
}

/** @throws HeapShortage if none of the unproven registers fits into the heap. */
export function unprovenRegisters(history: History, initial: Json, mayCas: boolean): Remainder {
  const proven =
    mayCas || !history.lines.fNames.includes("cas") ? tryToProve(history, initial) : null;
  if (proven === null) return whole(history);
  if (proven.areAllProven) return { history: new History([]), proven, omittedBytes: 0 };
  const { isChosen, omittedBytes } = thoseThatFit(history, proven);
  const { columns, lines } = history;
  const isKept = new Uint8Array(history.lineCount);
  for (let row = 0; row < columns.count; row++) {
    if (isChosen[lines.keyCode(columns.invoke(row))] === 0) continue;
    isKept[columns.invoke(row)] = 1;
    if (columns.outcome(row) !== "open") isKept[columns.completion(row)] = 1;
  }
  const ops: Op[] = [];
  for (let at = 0; at < isKept.length; at++) if (isKept[at] === 1) ops.push(history.opAt(at));
  return { history: new History(ops, history.facts), proven, omittedBytes };
}

/** Null for an unsupported operation. The full check then reports it, with the name of its model. */
function tryToProve(history: History, initial: Json): ProvenRegisters | null {
  try {
    return provenRegisters(history, initial);
  } catch (thrown) {
    if (thrown instanceof UsageError) return null;
    throw thrown;
  }
}

/** One illegal register decides the verdict, so it is worth checking some registers if not all of them fit. */
function thoseThatFit({ columns, lines }: History, { isProven }: ProvenRegisters) {
  const bytes = new Float64Array(isProven.length);
  for (let row = 0; row < columns.count; row++) {
    const key = lines.keyCode(columns.invoke(row));
    if (isProven[key] === 0) bytes[key] = (bytes[key] as number) + 2 * LINE_HEAP_BYTES;
  }
  const total = bytes.reduce((sum, own) => sum + own, 0);
  let room = hasHeapFor(total) ? total : freeHeapBytes();
  let omittedBytes = 0;
  const isChosen = Uint8Array.from(bytes, (own) => {
    const fits = own <= room;
    if (fits) room -= own;
    else omittedBytes += own;
    return Number(fits && own > 0);
  });
  if (omittedBytes === total) requireHeap(total, "Searching for a linearization");
  return { isChosen, omittedBytes };
}
