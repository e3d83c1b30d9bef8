import { REGISTER_KINDS } from "porcupine-ts";
import type { History } from "../../../core/history/history.ts";
import type { SkippedItem } from "../../../core/history/skipped.ts";
import type { Json } from "../../../core/values/json.ts";
import type { ConsistencyModel } from "../../../core/verdicts/consistency.ts";
import { deleteResults } from "../../linearizability/delete-results.ts";
import { viewForInitial } from "../../linearizability/register-rows.ts";
import {
  holding,
  type ModelChecker,
  type ModelResult,
  resultFromFindings,
  thinAirFindings,
} from "./model-result.ts";
import { checkOpenReads, sourcesIn } from "./open-reads.ts";
import {
  isAmbiguous,
  type RegisterHistory,
  type RegisterOp,
  THIN_AIR,
} from "./register-history.ts";
import { registerHistoryOf, registerOp } from "./register-history-of.ts";
import { resolvedRows } from "./resolve.ts";

/** These models concern only the final reads. */
const OF_FINAL_STATE: readonly ConsistencyModel[] = ["no-lost-writes", "convergence"];
/** The limit of all searches for one model, in checked operations. Runs with weak claims must stay fast. */
const MOST_WORK = 50_000;

/**
 * Checks a model that holds for the reads of a history against its *vague reads* too. A refused create or cas shows only which
 * value its key did not have, and a delete may show whether its key existed. Unknown if the search for their sources gave up.
 */
export function checkVagueReads(
  source: History,
  initial: Json,
  model: ConsistencyModel,
  check: ModelChecker,
  byKey = false,
): ModelResult {
  const history = withVagueReads(source, initial);
  if (history === null) return holding(model);
  if (OF_FINAL_STATE.includes(model)) return resultFromFindings(model, thinAirFindings(history));
  return checkOpenReads(history, model, check, byKey, { left: MOST_WORK });
}

/** The note for models that were confirmed only without the vague reads. */
export function uncheckedVagueReads(
  source: History,
  initial: Json,
  models: readonly ConsistencyModel[],
): readonly SkippedItem[] {
  if (models.length === 0) return [];
  const { kind } = resolvedRows(source, initial).rows;
  const refused = kind.filter((it) => it === REGISTER_KINDS.differs);
  const count = refused.length + deleteResults(source).size;
  if (count === 0) return [];
  const why = `the search for the writes that they saw gave up, so these models were confirmed without them: ${models.join(", ")}`;
  const what = "refused create or cas, or result of a delete";
  return [{ what, why, count, firstLine: null, mayHide: false }];
}

/** Null if the history has no vague reads. */
const withVagueReads = viewForInitial((source, initial): RegisterHistory | null => {
  const base = registerHistoryOf(source, initial);
  if (isAmbiguous(base)) return null;
  const resolved = resolvedRows(source, initial);
  const { isKept, key, rows, session } = resolved;
  const { columns, lines } = source;
  // An indeterminate cas that no read saw may explain a vague read. It cannot join the history, which would assert its own read.
  const unseenSince = new Map<number, number>();
  // Some stores treat a write of an empty value as a delete.
  const mayBeEmpty = new Set(
    base.ops.flatMap((op) =>
      op.writes && op.f !== "delete" && (op.valueWritten ?? "") === "" ? op.key : [],
    ),
  );
  for (let row = rows.count - 1; row >= 0; row--)
    if (isKept[row] === 0 && rows.kind[row] === REGISTER_KINDS.cas)
      unseenSince.set(key[row] as number, rows.callAt[row] as number);
  const ops: RegisterOp[] = [];
  const ids: number[] = [];
  let sessionCount = base.sessions.length;
  const sessionOf = (row: number) =>
    session[row] === -1 ? sessionCount++ : (session[row] as number);
  for (let row = 0; row < rows.count; row++) {
    const isExplained =
      (unseenSince.get(key[row] as number) ?? Infinity) < (rows.returnAt[row] as number);
    const vague = { id: ops.length, isOpen: true, isVague: true } as const;
    if (isKept[row] === 1) {
      const op = base.ops[ids.length] as RegisterOp;
      const isClear = initial === null && !mayBeEmpty.has(op.key) && op.f === "delete";
      const found = isClear ? base.deleteResults?.get(op.callLine) : undefined;
      ids.push(ops.length);
      if (found === undefined || (found && isExplained)) ops.push({ ...op, id: ops.length });
      else ops.push({ ...op, ...vague, ...(found && { valueNotRead: null }) });
    } else if (rows.kind[row] === REGISTER_KINDS.write) {
      // Only a vague read can have seen this indeterminate write.
      ops.push({ ...registerOp(source, resolved, row, ops.length, null), session: sessionOf(row) });
    } else if (rows.kind[row] === REGISTER_KINDS.differs && !isExplained) {
      const [valueNotRead = null] = lines.value(columns.invoke(row)) as readonly Json[];
      const op = registerOp(source, resolved, row, ops.length, null);
      ops.push({ ...op, ...vague, session: sessionOf(row), valueNotRead });
    }
  }
  if (!ops.some((op) => op.isVague)) return null;
  const sourcesOf = sourcesIn({ ...base, ops });
  const sessions = Array.from({ length: sessionCount }, (): number[] => []);
  const thinAir = base.thinAir.map((it) => ({ ...it, id: ids[it.id] as number }));
  const linked = ops.map((op): RegisterOp => {
    sessions[op.session]?.push(op.id);
    if (!op.isVague) return { ...op, reads: ids[op.reads ?? -1] ?? op.reads };
    if (sourcesOf(op).length > 0) return op;
    thinAir.push({ id: op.id, failedWriteLine: null });
    return { ...op, isOpen: false, reads: THIN_AIR };
  });
  return { ...base, ops: linked, sessions, thinAir };
});
