import { type History, outcomeOf } from "../../../core/history/history.ts";
import { TRANSACTION_MODELS, type TransactionModel } from "../../../core/verdicts/consistency.ts";

type Value = number | readonly number[] | null;
type Micro = readonly [f: "r" | "w" | "append", key: string, value: Value];

interface Txn {
  readonly outcome: "ok" | "info" | "fail";
  readonly process: unknown;
  readonly begin: number;
  readonly end: number;
  readonly micros: readonly Micro[];
}

/** A read, with transactions named by their position in a commit order. */
interface Read {
  readonly reader: number;
  readonly at: number;
  readonly key: string;
  /** The other transactions whose writes the result shows. */
  readonly shown: readonly number[];
  /** The writers of the key that come after those, except the reader. */
  readonly missed: readonly number[];
}

type Relation = (first: number, second: number) => boolean;

/**
 * The models that a small history satisfies, by brute force: it tries every outcome of the indeterminate transactions and every
 * commit order against each model's definition. It shares no code with the checkers. Written values must be unique.
 */
export function modelsByDefinition(history: History): ReadonlySet<TransactionModel> {
  const all = history.operations.map((operation): Txn => {
    const { completion, invoke } = operation;
    const outcome = outcomeOf(operation);
    const micros = (outcome === "ok" ? completion?.value : invoke.value) as unknown as Micro[];
    const end = outcome === "ok" ? (completion?.index ?? 0) : Infinity;
    return { outcome, process: invoke.process, begin: invoke.index, end, micros };
  });
  const holding = new Set<TransactionModel>();
  const visit = (order: readonly Txn[], left: readonly Txn[]) => {
    if (left.every(({ outcome }) => outcome === "info")) {
      const definitions = { ...uncommittedDefinitions(all, order), ...committedDefinitions(order) };
      for (const model of TRANSACTION_MODELS)
        if (!holding.has(model) && definitions[model]?.()) holding.add(model);
    }
    for (const next of left)
      visit(
        [...order, next],
        left.filter((each) => each !== next),
      );
  };
  visit(
    [],
    all.filter(({ outcome }) => outcome !== "fail"),
  );
  return holding;
}

type Definitions = Partial<Record<TransactionModel, () => boolean>>;

/** Read uncommitted asks only that values were written, and that appends, as far as all reads agree, follow the commit order. */
function uncommittedDefinitions(all: readonly Txn[], order: readonly Txn[]): Definitions {
  const reads = order.flatMap(({ micros, outcome }) =>
    outcome === "ok" ? micros.filter(([f]) => f === "r") : [],
  );
  const holds = () =>
    reads.every(([, key, value]) => {
      const values = valuesIn(value);
      const writers = values.map((each) => all.find((txn) => written(txn, key).includes(each)));
      if (writers.includes(undefined) || new Set(values).size < values.length) return false;
      if (!Array.isArray(value)) return true;
      const lists = reads.filter((read) => read[1] === key).map((read) => valuesIn(read[2]));
      const disputed = values.findIndex((each, at) =>
        lists.some((list) => (list[at] ?? each) !== each),
      );
      const agreed = writers.slice(0, disputed < 0 ? undefined : disputed) as Txn[];
      const places = agreed
        .filter(({ outcome }) => outcome !== "fail")
        .map((txn) => order.indexOf(txn));
      const isLongest = disputed < 0 && lists.every(({ length }) => length <= values.length);
      const isUnread = (txn: Txn) =>
        txn.outcome === "ok" && written(txn, key).some((each) => !values.includes(each));
      return (
        places.every((place, at) => place >= (places[at - 1] ?? 0)) &&
        !(isLongest && order.slice(0, places.at(-1) ?? 0).some(isUnread))
      );
    });
  return {
    "read-uncommitted": holds,
    "strong-session-read-uncommitted": () => follows(order, processOrder(order)) && holds(),
    "strong-read-uncommitted": () => follows(order, realTime(order)) && holds(),
  };
}

function committedDefinitions(order: readonly Txn[]): Definitions {
  const reads = readsIn(order);
  if (reads === null) return {};
  const ids = [...order.keys()];
  const micros = (id: number) => (order[id] as Txn).micros;
  const writes = (id: number, key: string) => written(order[id] as Txn, key).length > 0;
  const wr: Relation = (a, b) =>
    reads.some(({ reader, shown }) => reader === b && shown.includes(a));
  const ww: Relation = (a, b) => a < b && micros(a).some(([f, key]) => f !== "r" && writes(b, key));
  const rw: Relation = (a, b) =>
    reads.some(({ missed, reader }) => reader === a && missed.includes(b));
  const depends: Relation = (a, b) => wr(a, b) || ww(a, b);
  const sees = (isVisible: (writer: number, read: Read) => boolean) =>
    reads.every((read) => !read.missed.some((writer) => isVisible(writer, read)));
  const isInternal = order.every(isInternallyConsistent);
  const atomic = (isVisible: Relation) =>
    isInternal && sees((writer, { reader }) => isVisible(writer, reader));
  /** Each transaction reads from a prefix of the commit order that includes what it must see. */
  const snapshots = (mustSee: Relation) =>
    atomic((writer, reader) =>
      ids.some((seen) => seen >= writer && (wr(seen, reader) || mustSee(seen, reader))),
    );
  const serial = () => snapshots((a, b) => a < b);
  const readEarlier = (writer: number, { at, reader }: Read) =>
    reads.some((other) => other.reader === reader && other.at < at && other.shown.includes(writer));
  const overwroteEarlier = (writer: number, { at, reader }: Read) =>
    writer < reader &&
    micros(writer).some(
      ([, key]) =>
        writes(writer, key) &&
        writes(reader, key) &&
        micros(reader).findLastIndex(([f, name]) => f !== "r" && name === key) < at,
    );
  const monotonic = () =>
    sees((writer, read) =>
      ids.some(
        (via) =>
          (via === writer || reaches(depends, writer, via)) &&
          (readEarlier(via, read) || overwroteEarlier(via, read)),
      ),
    );
  const consistent = () => atomic((a, b) => reaches(depends, a, b));
  const edge: Relation = (a, b) => depends(a, b) || rw(a, b);
  const writers = ids.filter((id) => micros(id).some(([f]) => f !== "r"));
  const [session, time] = [processOrder(order), realTime(order)];
  return {
    "strict-serializable": () => follows(order, time) && serial(),
    "strong-session-serializable": () => follows(order, session) && serial(),
    serializable: serial,
    "repeatable-read": () => isInternal && isAcyclic(ids, edge),
    "update-serializable": () => isInternal && ids.every((id) => isAcyclic([...writers, id], edge)),
    "strong-snapshot-isolation": () =>
      follows(order, time) && snapshots((a, b) => ww(a, b) || time(a, b)),
    "strong-session-snapshot-isolation": () =>
      follows(order, session) && snapshots((a, b) => ww(a, b) || session(a, b)),
    "snapshot-isolation": () => snapshots(ww),
    prefix: () => snapshots(() => false),
    "parallel-snapshot-isolation": consistent,
    "forward-consistent-view": consistent,
    "consistent-view": consistent,
    "monotonic-snapshot-read": monotonic,
    "monotonic-view": monotonic,
    "update-atomic": () => atomic(depends),
    "causal-cerone": () => atomic((a, b) => reaches(wr, a, b)),
    "read-atomic": () => atomic(wr),
    "monotonic-atomic-view": () => sees(readEarlier),
    "cursor-stability": () =>
      sees((writer, { key, reader }) => writer < reader && writes(reader, key)),
    "strong-read-committed": () => follows(order, time),
    "strong-session-read-committed": () => follows(order, session),
    "read-committed": () => true,
  };
}

/** Null unless every read returns a state that transactions earlier in the order committed, plus the reader's own writes. */
function readsIn(order: readonly Txn[]): readonly Read[] | null {
  const reads: Read[] = [];
  for (const [reader, txn] of order.entries())
    for (const [at, [f, key, value]] of txn.micros.entries()) {
      if (f !== "r" || txn.outcome !== "ok") continue;
      const own = written({ micros: txn.micros.slice(0, at) }, key);
      const writers = [...order.keys()].filter(
        (id) => id !== reader && written(order[id] as Txn, key).length > 0,
      );
      const earlier = writers.filter((id) => id < reader);
      const values = (id: number) => written(order[id] as Txn, key);
      if (Array.isArray(value)) {
        const shown = earlier.filter((id) => values(id).some((each) => value.includes(each)));
        const state = [...earlier.flatMap(values), ...own];
        const isWhole = shown.flatMap(values).every((each) => value.includes(each));
        if (!isWhole || value.some((each, place) => each !== state[place])) return null;
        reads.push({ reader, at, key, shown, missed: writers.slice(shown.length) });
        continue;
      }
      if (own.includes(value as number)) continue;
      const from = (own.length > 0 ? writers : earlier).find((id) => values(id).at(-1) === value);
      if (value !== null && from === undefined) return null;
      // A register read that misses the reader's own write is an internal anomaly and no dependency.
      if (own.length > 0) continue;
      reads.push({
        reader,
        at,
        key,
        shown: from === undefined ? [] : [from],
        missed: writers.filter((id) => id > (from ?? -1)),
      });
    }
  return reads;
}

/** Whether each read agrees with the transaction's own earlier reads and writes. */
function isInternallyConsistent({ micros, outcome }: Txn): boolean {
  if (outcome !== "ok") return true;
  return micros.every(([f, key, value], at) => {
    if (f !== "r") return true;
    const before = micros.slice(0, at).filter(([, name]) => name === key);
    if (!Array.isArray(value)) return before.length === 0 || before.at(-1)?.[2] === value;
    const lastRead = before.findLastIndex(([kind]) => kind === "r");
    const expected = before.slice(Math.max(lastRead, 0)).flatMap((each) => valuesIn(each[2]));
    const actual = lastRead < 0 ? value.slice(Math.max(0, value.length - expected.length)) : value;
    return actual.join() === expected.join();
  });
}

function written({ micros }: Pick<Txn, "micros">, key: string): readonly number[] {
  return micros.flatMap(([f, name, value]) => (f !== "r" && name === key ? valuesIn(value) : []));
}

function valuesIn(value: Value): readonly number[] {
  return typeof value === "number" ? [value] : (value ?? []);
}

function realTime(order: readonly Txn[]): Relation {
  return (a, b) => (order[a] as Txn).end < (order[b] as Txn).begin;
}

function processOrder(order: readonly Txn[]): Relation {
  return (a, b) => order[a]?.process === order[b]?.process && realTime(order)(a, b);
}

function follows(order: readonly Txn[], isBefore: Relation): boolean {
  return order.every((_, a) => order.every((__, b) => a <= b || !isBefore(a, b)));
}

/** Whether edges that follow the commit order lead from one transaction to another. */
function reaches(edge: Relation, from: number, to: number): boolean {
  for (let via = from + 1; via < to; via++)
    if (edge(from, via) && reaches(edge, via, to)) return true;
  return edge(from, to);
}

function isAcyclic(nodes: readonly number[], edge: Relation): boolean {
  const rest = nodes.filter((b) => nodes.some((a) => edge(a, b)));
  return rest.length === 0 || (rest.length < nodes.length && isAcyclic(rest, edge));
}
