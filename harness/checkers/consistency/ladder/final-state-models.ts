import { NEVER, REGISTER_KINDS } from "porcupine-ts";
import type { History } from "../../../core/history/history.ts";
import type { ConsistencyModel } from "../../../core/verdicts/consistency.ts";
import { whyUndecided } from "../convergence/convergence.ts";
import type { SettledOptions } from "../convergence/settled-reads.ts";
import { restOf } from "../convergence/settling.ts";
import { holding, type ModelResult, undecided } from "../register-history/model-result.ts";
import { isWriter, type ResolvedRows } from "../register-history/resolve.ts";

const NONE = -1;
const SEVERAL = -2;

/**
 * The results of `convergence` and `noLostWrites` for a linearizable history, from its columns. Such a history cannot
 * violate these models, but it confirms them only if each key that was written was also read after it had settled.
 */
export function finalStateModels(
  history: History,
  resolved: ResolvedRows,
  options: SettledOptions,
): readonly ModelResult[] {
  const readers = settledReaders(history, resolved, options);
  const resultOf = (model: ConsistencyModel, isOpen: (reader: number) => boolean) => {
    const open = readers.filter(isOpen).length;
    return open === 0
      ? holding(model)
      : undecided(model, whyUndecided(open, readers.length, options));
  };
  const needsSeveral = resolved.sessionCount > 1;
  return [
    resultOf("convergence", (reader) => (needsSeveral ? reader !== SEVERAL : reader === NONE)),
    resultOf("no-lost-writes", (reader) => reader === NONE),
  ];
}

/** For each key that was written: the session that read it after it had settled, `NONE` or `SEVERAL`. */
function settledReaders(
  { lines }: History,
  { isKept, key, keys, rows, session }: ResolvedRows,
  { healedNs, settleMs }: SettledOptions,
): Int32Array {
  const lastAt = new Int32Array(keys.length).fill(NONE);
  const lastNs = new Float64Array(keys.length);
  for (let row = 0; row < rows.count; row++) {
    if (isKept[row] === 0 || !isWriter(rows, row)) continue;
    const own = key[row] as number;
    const at = (rows.returnAt[row] === NEVER ? rows.callAt[row] : rows.returnAt[row]) as number;
    lastAt[own] = Math.max(lastAt[own] as number, at);
    lastNs[own] = Math.max(lastNs[own] as number, lines.time(at));
  }
  const settledNs = lastNs.map((ns) => restOf(healedNs, ns, settleMs).settledNs);
  const readers = new Int32Array(keys.length).fill(NONE);
  for (let row = 0; row < rows.count; row++) {
    const own = key[row] as number;
    const at = rows.callAt[row] as number;
    if (rows.kind[row] !== REGISTER_KINDS.read || at < (lastAt[own] as number)) continue;
    if (lines.time(at) < (settledNs[own] as number)) continue;
    const reader = session[row] as number;
    readers[own] = readers[own] === NONE || readers[own] === reader ? reader : SEVERAL;
  }
  return readers.filter((_, own) => lastAt[own] !== NONE);
}
