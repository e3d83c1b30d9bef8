import { opRef, text } from "../../../core/verdicts/text.ts";
import type { Finding } from "../../../core/verdicts/verdict.ts";
import { MOST_FINDINGS } from "../../findings.ts";
import { describeOp } from "../register-history/describe-op.ts";
import {
  findingOf,
  type ModelResult,
  resultFromFindings,
  thinAirFindings,
} from "../register-history/model-result.ts";
import {
  INITIAL,
  type RegisterHistory,
  type RegisterOp,
  THIN_AIR,
} from "../register-history/register-history.ts";
import {
  isDuringAWrite,
  type KeyWrites,
  lastCalledBefore,
  writesByKey,
  writtenBy,
} from "./key-writes.ts";

/**
 * Checks for regular registers (Lamport 1986, "On interprocess communication"), in the weakest multi-writer form (Shao,
 * Welch, Pierce, Lee 2011, "Multiwriter consistency conditions for shared memory registers"). Each read must return a
 * concurrent write, or a write that was not definitely overwritten before the read. Two reads need not agree on the
 * order of concurrent writes. A compare-and-set counts as a read and a write.
 */
export function regular(history: RegisterHistory): ModelResult {
  const writes = writesByKey(history);
  return resultFromFindings("regular", [
    ...thinAirFindings(history),
    ...wrongReads(history, writes, () => true),
  ]);
}

/**
 * Checks for multi-writer safe registers (Lamport 1986): a read with no concurrent write to its key must be regular.
 * Other reads may return anything. An indeterminate write stays concurrent forever if its value was read, and is
 * otherwise treated as never invoked.
 */
export function safe(history: RegisterHistory): ModelResult {
  const writes = writesByKey(history);
  const isAlone = (op: RegisterOp): boolean => {
    const own = writes[op.key];
    return own !== undefined && !isDuringAWrite(own, op);
  };
  const thinAir = history.thinAir.filter(({ id }) => {
    const op = history.ops[id];
    return op !== undefined && isAlone(op);
  });
  return resultFromFindings("safe", [
    ...thinAirFindings({ ...history, thinAir }),
    ...wrongReads(history, writes, isAlone),
  ]);
}

function wrongReads(
  history: RegisterHistory,
  writes: readonly KeyWrites[],
  isChecked: (op: RegisterOp) => boolean,
): readonly Finding[] {
  const findings: Finding[] = [];
  for (const op of history.ops) {
    if (findings.length === MOST_FINDINGS) break;
    if (op.reads === null || op.reads === THIN_AIR || !isChecked(op)) continue;
    const own = writes[op.key] as KeyWrites;
    const finding = readOfTheFuture(history, op) ?? staleRead(history, own, op);
    if (finding !== null) findings.push(finding);
  }
  return findings;
}

function readOfTheFuture(history: RegisterHistory, read: RegisterOp): Finding | null {
  const writer = history.ops[read.reads ?? INITIAL];
  if (writer === undefined || writer.callLine < read.returnLine) return null;
  return findingOf(
    history,
    "future-read",
    [read, writer],
    [
      text`${describeOp(history, read)},`,
      text`and only after it had returned (${opRef(read.returnLine)}) ${describeOp(history, writer)}`,
    ],
  );
}

/** Reports a read whose value was definitely overwritten before the read was invoked. */
function staleRead(history: RegisterHistory, writes: KeyWrites, read: RegisterOp): Finding | null {
  const version = read.reads ?? INITIAL;
  const newer = lastCalledBefore(writes, read.callLine);
  const writtenLine = writtenBy(history, version);
  if (newer === null || newer.callLine < writtenLine) return null;
  const writer = history.ops[version];
  return findingOf(
    history,
    "stale-read",
    writer === undefined ? [newer, read] : [writer, newer, read],
    [
      writer === undefined
        ? "the key was initially unwritten"
        : text`${describeOp(history, writer)}, which returned (${opRef(writtenLine)})`,
      text`then ${describeOp(history, newer)}, which returned (${opRef(newer.returnLine)})`,
      text`then ${describeOp(history, read)}`,
    ],
  );
}
