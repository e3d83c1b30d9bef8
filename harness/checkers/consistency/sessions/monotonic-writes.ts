import { firstIndexWhere } from "../../../core/values/binary-search.ts";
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
 * Checks monotonic writes in Jepsen's sense: if a process writes w1 and then w2, all processes observe w1 before w2.
 * (Terry et al. 1994 define it on servers, which clients cannot see.) After a session reads w2, it must not read a
 * version older than w1. The initial value and the same writer's earlier writes are known to be older. A session that
 * goes back to an older write of the same writer also violates the model.
 */
export function monotonicWrites(history: RegisterHistory): ModelResult {
  return resultFromFindings(
    "monotonic-writes",
    thinAirFindings(history).concat(takeMost(writesOutOfOrder(history))),
  );
}

function* writesOutOfOrder(history: RegisterHistory): Iterable<Finding> {
  const writes = new WritesBySession(history);
  for (const ids of history.sessions) {
    /** The latest write of each other session that this one has read, with the read. */
    const observed = new Map<number, { readonly write: RegisterOp; readonly by: RegisterOp }>();
    for (const id of ids) {
      const op = history.ops[id] as RegisterOp;
      if (op.reads === null || op.reads < INITIAL) continue;
      const written = op.reads === INITIAL ? null : (history.ops[op.reads] as RegisterOp);
      const candidates = written === null ? observed.keys() : [written.session];
      for (const session of candidates) {
        const latest = observed.get(session);
        if (latest === undefined) continue;
        const skipped = writes.firstAfter(session, op.key, written?.id ?? INITIAL);
        if (skipped === null || skipped.id > latest.write.id) continue;
        if (written === null && skipped === latest.write) continue;
        yield explain(history, written, skipped, latest, op);
        break;
      }
      if (written === null) continue;
      const latest = observed.get(written.session);
      if (latest === undefined || latest.write.id < written.id)
        observed.set(written.session, { write: written, by: op });
    }
  }
}

function explain(
  history: RegisterHistory,
  older: RegisterOp | null,
  skipped: RegisterOp,
  { write, by }: { readonly write: RegisterOp; readonly by: RegisterOp },
  op: RegisterOp,
): Finding {
  const chain = [older, skipped, write].filter((each) => each !== null);
  const distinct = chain.filter((each, at) => chain.indexOf(each) === at);
  return sessionFinding(
    history,
    "writes-out-of-order",
    [...distinct, by, op],
    [
      ...distinct.map((each) => describeOp(history, each)),
      describeOp(history, by),
      text`then ${describeOp(history, op)}: it saw a later write of session ${write.session}, and missed an earlier one`,
    ],
  );
}

/** The writes of each session to each key, in order. Ids grow along a session. */
class WritesBySession {
  readonly #keyCount: number;
  /** Indexed by `session * keyCount + key`. */
  readonly #writes: RegisterOp[][];

  constructor({ keys, ops, sessions }: RegisterHistory) {
    this.#keyCount = keys.length;
    this.#writes = Array.from({ length: keys.length * sessions.length }, () => []);
    for (const op of ops) if (op.writes) this.#listOf(op.session, op.key).push(op);
  }

  /** The first write of a session to a key that came after operation `id`. */
  firstAfter(session: number, key: number, id: number): RegisterOp | null {
    const list = this.#listOf(session, key);
    return list[firstIndexWhere(0, list.length, (at) => (list[at] as RegisterOp).id > id)] ?? null;
  }

  #listOf(session: number, key: number): RegisterOp[] {
    return this.#writes[session * this.#keyCount + key] as RegisterOp[];
  }
}
