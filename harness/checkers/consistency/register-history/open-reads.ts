import { groupBy } from "../../../core/history/history.ts";
import { type Json, jsonEqual } from "../../../core/values/json.ts";
import type { ConsistencyModel } from "../../../core/verdicts/consistency.ts";
import { describeOp } from "./describe-op.ts";
import {
  findingOf,
  holding,
  type ModelChecker,
  type ModelResult,
  resultFromFindings,
  thinAirFindings,
  undecided,
} from "./model-result.ts";
import {
  INITIAL,
  type RegisterHistory,
  type RegisterOp,
  type WriterId,
} from "./register-history.ts";

/** These check each read by itself, and the source that completed last is the one that excuses the most. */
const REAL_TIME_MODELS: readonly ConsistencyModel[] = [
  "regular",
  "safe",
  "no-lost-writes",
  "convergence",
];
/** The limit of one search, in checked operations. */
const MOST_WORK = 300_000;
const TOO_OPEN =
  "Undecided: no violation was found, but reads of missing keys do not show which delete they saw, nor scans the order of their reads.";

type Sources = ReadonlyMap<RegisterOp, WriterId>;
type Work = { left: number };

/**
 * Checks a model although the history leaves two things open: whether a missing key was not written yet or which delete
 * removed it, and the order in which a scan read its keys. The model holds if some choice satisfies it, and is violated
 * only if none does.
 * @param byKey whether a model of sessions holds if each key satisfies it, and no violation across keys is found.
 * @param shared the work that all searches together may do. Default: each has its own limit.
 */
export function checkOpenReads(
  history: RegisterHistory,
  model: ConsistencyModel,
  check: ModelChecker,
  byKey = false,
  shared?: Work,
): ModelResult {
  const { ops, thinAir } = history;
  const isInScan = ({ callLine, id }: RegisterOp) =>
    ops[id - 1]?.callLine === callLine || ops[id + 1]?.callLine === callLine;
  if (!ops.some((op) => op.isOpen || isInScan(op))) return check(history);
  const sourcesOf = sourcesIn(history);
  if (REAL_TIME_MODELS.includes(model)) {
    const resolved = ops.map((op) =>
      op.isOpen ? { ...op, reads: lastToComplete(history, op, sourcesOf(op)) } : op,
    );
    return check({ ...history, ops: resolved });
  }
  if (thinAir.length > 0) return resultFromFindings(model, thinAirFindings(history));
  const search = (part: readonly RegisterOp[]) =>
    searchSources(history, part, sourcesOf, check, shared ?? { left: MOST_WORK });
  // This takes the keys of each scan in ascending order, so it cannot refute the model.
  const whole = byKey ? null : search(ops);
  if (whole?.holds === true) return whole;
  let eachKeyHolds = true;
  for (const own of groupBy(ops, ({ key }) => key).values()) {
    const result = search(own);
    if (result?.holds === false) return result;
    eachKeyHolds &&= result !== null;
  }
  const across = search(ops.filter((op) => !isInScan(op)));
  if (across?.holds === false) return across;
  if (!byKey || !eachKeyHolds) return undecided(model, TOO_OPEN);
  return { ...holding(model), isByKey: true, reason: "It holds for each key." };
}

/** The possible sources of an open read, the likeliest first. */
export function sourcesIn({ initial = null, ops }: RegisterHistory) {
  const missing = ops.find((op) => op.isOpen && op.valueNotRead === undefined)?.valueRead ?? null;
  const writers = groupBy(
    ops.filter((op) => op.writes),
    ({ key }) => key,
  );
  const deletes = groupBy(
    ops.filter((op) => op.writes && jsonEqual(op.valueWritten, missing)),
    ({ key }) => key,
  );
  return (read: RegisterOp): readonly WriterId[] => {
    const { valueNotRead } = read;
    const fits = (value: Json) =>
      valueNotRead === undefined ? jsonEqual(value, missing) : !jsonEqual(value, valueNotRead);
    const candidates = (valueNotRead === undefined ? deletes : writers).get(read.key) ?? [];
    const [earlier, later]: [WriterId[], WriterId[]] = [[], []];
    for (const { callLine, id, session, valueWritten } of candidates)
      if (fits(valueWritten) && (session !== read.session || id < read.id))
        (callLine < read.returnLine ? earlier : later).push(id);
    return earlier.reverse().concat(fits(initial) ? INITIAL : [], later);
  };
}

function lastToComplete({ ops }: RegisterHistory, read: RegisterOp, sources: readonly WriterId[]) {
  const endOf = (id: WriterId): number => {
    const { callLine = -1, returnLine = -1 } = ops[id] ?? {};
    return callLine < read.returnLine ? returnLine : -Infinity;
  };
  return sources.reduce((last, id) => (endOf(id) > endOf(last) ? id : last), sources[0] ?? INITIAL);
}

/**
 * Gives the open reads their sources one at a time, and omits the others meanwhile: fewer reads never violate a model of
 * sessions. Only reads that once had no fitting source are backtracked over. Null if the search gave up.
 */
function searchSources(
  history: RegisterHistory,
  ops: readonly RegisterOp[],
  sourcesOf: (read: RegisterOp) => readonly WriterId[],
  check: ModelChecker,
  work: Work,
): ModelResult | null {
  const open = ops.filter((op) => op.isOpen);
  const resultWith = (sources: Sources): ModelResult => {
    const result = check(partOf(history, ops, sources));
    work.left -= result.holds === "unknown" ? Infinity : ops.length;
    return result;
  };
  const extended = (sources: Sources, [read, ...rest]: readonly RegisterOp[]): Sources | null => {
    if (read === undefined) return sources;
    for (const source of sourcesOf(read)) {
      const next = new Map(sources).set(read, source);
      const found = work.left > 0 && resultWith(next).holds === true && extended(next, rest);
      if (found) return found;
    }
    return null;
  };
  const likeliest = resultWith(new Map(open.map((it) => [it, sourcesOf(it)[0] ?? INITIAL])));
  if (likeliest.holds === true) return likeliest;
  const certain = resultWith(new Map());
  if (certain.holds === false) return certain;
  if (open.length * ops.length > work.left) return null;
  const hard: RegisterOp[] = [];
  for (let sources: Sources | null = new Map(); sources !== null; ) {
    const chosen: Sources = sources;
    const read = open.find((it) => !chosen.has(it));
    if (read === undefined) return holding(certain.model);
    sources = extended(chosen, [read]);
    if (sources !== null) continue;
    hard.unshift(read);
    sources = extended(new Map(), hard);
  }
  if (work.left <= 0) return null;
  const isVague = hard.some((op) => op.valueNotRead !== undefined);
  const steps = [
    isVague
      ? "neither the initial state nor any choice of writes explains what these operations found"
      : "neither the initial state nor any choice of deletes explains these missing keys",
    ...hard.sort((a, b) => a.id - b.id).map((it) => describeOp(history, it)),
    `if each saw the latest ${isVague ? "such write" : "delete"} before it: ${likeliest.reason}`,
  ];
  const finding = findingOf(
    history,
    isVague ? "unexplained-presence" : "unexplained-absence",
    hard,
    steps,
  );
  return resultFromFindings(certain.model, [finding]);
}

/** Some operations as a history of their own. An open read without a source only counts if it also writes. */
function partOf(
  history: RegisterHistory,
  all: readonly RegisterOp[],
  sources: Sources,
): RegisterHistory {
  const kept = all.filter((op) => !op.isOpen || op.writes || sources.has(op));
  const renumbered = (field: "id" | "key" | "session") =>
    new Map([...new Set(kept.map((op) => op[field]))].map((old, at) => [old, at]));
  const [ids, keys, sessions] = [renumbered("id"), renumbered("key"), renumbered("session")];
  const ops = kept.map((op, id): RegisterOp => {
    const source = op.isOpen ? (sources.get(op) ?? null) : op.reads;
    const reads = source === null ? null : (ids.get(source) ?? source);
    return { ...op, id, reads, key: keys.get(op.key) ?? 0, session: sessions.get(op.session) ?? 0 };
  });
  return {
    ...history,
    ops,
    keys: [...keys.keys()].map((key) => history.keys[key] ?? null),
    sessions: [...groupBy(ops, (op) => op.session).values()].map((own) => own.map(({ id }) => id)),
  };
}
