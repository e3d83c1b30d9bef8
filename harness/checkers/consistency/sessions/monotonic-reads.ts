import { text } from "../../../core/verdicts/text.ts";
import type { Finding } from "../../../core/verdicts/verdict.ts";
import { takeMost } from "../../findings.ts";
import { describeOp } from "../register-history/describe-op.ts";
import {
  type ModelResult,
  resultFromFindings,
  thinAirFindings,
} from "../register-history/model-result.ts";
import {
  INITIAL,
  type RegisterHistory,
  type RegisterOp,
} from "../register-history/register-history.ts";
import { sessionFinding } from "./findings.ts";

/**
 * Checks monotonic reads (Terry et al. 1994): for each session and key, there is an order of versions, starting with
 * the initial value, in which the session's reads never go backward. This holds if and only if the session never reads
 * `a, b, a`, and never reads the initial value after a written one.
 */
export function monotonicReads(history: RegisterHistory): ModelResult {
  return resultFromFindings(
    "monotonic-reads",
    thinAirFindings(history).concat(takeMost(returnsToOldVersions(history))),
  );
}

/** What a session has seen of one key: its latest read, and each version's last read. */
interface Seen {
  latest: RegisterOp;
  readonly versions: Map<number, RegisterOp>;
}

function* returnsToOldVersions(history: RegisterHistory): Iterable<Finding> {
  for (const ids of history.sessions) {
    const seenByKey = new Map<number, Seen>();
    for (const id of ids) {
      const op = history.ops[id] as RegisterOp;
      if (op.reads === null || op.reads < INITIAL) continue;
      const seen = seenByKey.get(op.key);
      if (seen === undefined) {
        seenByKey.set(op.key, { latest: op, versions: new Map([[op.reads, op]]) });
        continue;
      }
      const isReturn = op.reads !== seen.latest.reads && seen.versions.has(op.reads);
      const isReset = op.reads === INITIAL && seen.latest.reads !== INITIAL;
      if (isReturn || isReset) yield explain(history, seen, op);
      seen.latest = op;
      seen.versions.set(op.reads, op);
    }
  }
}

function explain(history: RegisterHistory, { latest, versions }: Seen, op: RegisterOp): Finding {
  const before = op.reads === INITIAL ? undefined : versions.get(op.reads as number);
  const first = before === undefined ? [] : [before];
  return sessionFinding(
    history,
    "non-monotonic-read",
    [...first, latest, op],
    [
      ...first.map((read) => describeOp(history, read)),
      describeOp(history, latest),
      text`then ${describeOp(history, op)}: back to an older version`,
    ],
  );
}
