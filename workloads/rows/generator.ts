// One dataset lasts for the whole run. Beside it, small datasets come and go, because new tables take other code paths.

import { maintenanceEvent } from "../../harness/core/faults/maintenance.ts";
import { NS_PER_MS, NS_PER_S, type TimeNs } from "../../harness/core/ids.ts";
import { DEFAULT_TRANSACTION_SHAPE } from "../../harness/core/plans/plan.ts";
import { logUniform, random } from "../../harness/core/random.ts";
import { transactionModelsIn } from "../../harness/core/verdicts/consistency.ts";
import {
  type Generator,
  type GeneratorEvent,
  pendingUntilEvent,
  type ThreadId,
} from "../../harness/generator/index.ts";
import type { WorkloadOptions } from "../workload.ts";
import { afterCommit, afterSending, type Dataset, type MicroOp, newDataset } from "./dataset.ts";
import { comparisons, type RowsOp } from "./operations.ts";
import { FOCUSES, TransactionDraw } from "./transactions.ts";

const DEFAULT_ROW_COUNT = 5_000;
/** The most rows that a brief dataset starts with, and the most transactions that it gets. */
const MOST_IN_BRIEF = 200;
const MOST_TOGETHER = 8;
const RETRY_NS = 200 * NS_PER_MS;
/** No brief dataset is created while this many operations wait. */
const LONG_QUEUE = 16;

type Slot = "lasting" | "brief";

/** An operation that goes before any new transaction. */
interface Task {
  readonly op: RowsOp;
  readonly dueNs?: TimeNs;
  /** Whether all earlier operations on its key must complete first. */
  readonly waits?: boolean;
  readonly creates?: { readonly slot: Slot; readonly dataset: Dataset };
}

interface State extends Readonly<Record<Slot, Dataset | null>> {
  readonly queue: readonly Task[];
  readonly running: readonly (Task & { readonly thread: ThreadId })[];
  readonly datasetCount: number;
  /** `started` lasts for one draw. */
  readonly maintenance: "started" | "running" | "completed";
}

export function rowOperations(options: WorkloadOptions): Generator {
  const from = (state: State): Generator => ({
    next(context) {
      const { freeThreads, time } = context;
      // A generator that the run resumes has missed the completions in between.
      const missed = state.running.find((it) => context.isFree(it.thread));
      if (missed)
        return this.update(context, { thread: missed.thread, type: "info", time }).next(context);
      const thread = context.pickFree();
      if (typeof thread !== "number") return pendingUntilEvent(this);
      const freeCount = freeThreads.filter((it) => typeof it === "number").length;
      const filled = dueIn(state, time) ? state : withTransactions(state, options, time, freeCount);
      const task = dueIn(filled, time);
      if (task === undefined) return { kind: "pending", rest: this };
      const queue = filled.queue.filter((it) => it !== task);
      // Maintenance is brief, and only the transactions that overlap it can race with it.
      const isUrgent = filled === state || state.maintenance !== "completed";
      return {
        kind: "op",
        op: { kind: "invoke", time, thread, isUrgent, ...task.op },
        rest: from({ ...filled, queue, running: [...filled.running, { ...task, thread }] }),
      };
    },
    update: (_, event) => from(withNextBrief(after(state, event), options, event.time)),
  });
  const empty = { lasting: null, brief: null, queue: [], running: [], datasetCount: 0 };
  const rows = options.load?.rowCount ?? DEFAULT_ROW_COUNT;
  return from(
    withPreload({ ...empty, maintenance: "completed" }, "lasting", options.keyCount, rows),
  );
}

function dueIn({ queue, running }: State, nowNs: TimeNs): Task | undefined {
  const firstOn = (key: string) => [...running, ...queue].find(({ op }) => op.key === key);
  return queue.find((it) => (it.dueNs ?? 0) <= nowNs && (!it.waits || firstOn(it.op.key) === it));
}

/** Each second has its own mix, because an even blend of all shapes reaches none of their extremes. */
function mixAt({ seed }: WorkloadOptions, nowNs: TimeNs) {
  const second = Math.floor(nowNs / NS_PER_S);
  const stream = random(seed, "mix", second);
  return {
    slot: second % 2 === 0 ? "lasting" : "brief",
    focus: stream.pick(FOCUSES),
    checksThenActs: stream.chance(1, 3),
    hasBulk: stream.chance(1, 3),
    hasLong: stream.chance(1, 4),
    // An engine removes old versions only when no open transaction needs them.
    isShort: stream.chance(1, 2),
    briefRows: stream.chance(1, 2) ? 0 : logUniform(stream, 1, MOST_IN_BRIEF),
    briefTransactions: logUniform(stream, 1, MOST_IN_BRIEF),
  } as const;
}

function withTransactions(
  state: State,
  options: WorkloadOptions,
  nowNs: TimeNs,
  freeCount: number,
): State {
  const { claimed = null, seed, transactions = DEFAULT_TRANSACTION_SHAPE } = options;
  const mix = mixAt(options, nowNs);
  const isMaintained = state.maintenance !== "completed";
  const slot = isMaintained ? "lasting" : mix.slot;
  const dataset = state[slot];
  if (dataset === null) return state;
  const { key, transactionCount } = dataset;
  const together = Math.min(MOST_TOGETHER, options.concurrency);
  // A new table is worth the wait for enough clients, which ends with this mix.
  if (slot === "brief" && transactionCount === 0 && freeCount < together / 2) return state;
  const stream = random(seed, key, transactionCount);
  // An online operation needs separate code to catch up with the rows that arrive while it runs.
  const focus = isMaintained && stream.chance(1, 2) ? "new" : mix.focus;
  const draw = new TransactionDraw(dataset, focus, stream);
  const { maxLength, minLength } = transactions;
  const length = mix.isShort ? minLength : stream.between(minLength, maxLength);
  const drawn = (): readonly (readonly MicroOp[])[] => {
    if (transactionModelsIn(claimed)?.length === 0) return [draw.mixed(1).slice(-1)];
    if (mix.hasLong && (isMaintained ? state.maintenance === "started" : stream.chance(1, 100)))
      return [draw.long(length)];
    // Clients race for the first use of a table, which initializes its structures.
    if ((mix.checksThenActs && !isMaintained) || transactionCount === 0)
      return draw.checkThenAct(Math.min(freeCount, together));
    return [mix.hasBulk && stream.chance(1, 30) ? draw.bulk() : draw.mixed(length)];
  };
  const txns = drawn();
  const sent = txns.reduce(afterSending, dataset);
  const queue = [...state.queue, ...txns.map((value): Task => ({ op: { f: "txn", key, value } }))];
  const maintenance = state.maintenance === "started" ? "running" : state.maintenance;
  if (slot === "lasting" || sent.transactionCount < mix.briefTransactions)
    return { ...state, [slot]: sent, queue, maintenance };
  const compare = { op: stream.pick(comparisons(dataset)), waits: true };
  return { ...state, brief: null, queue: [...queue, compare, dropOf(key)] };
}

function after(state: State, event: GeneratorEvent): State {
  const phase = maintenanceEvent(event)?.phase;
  if (phase === "started") return { ...state, maintenance: phase };
  if (phase === "completed") return withComparisons({ ...state, maintenance: phase });
  const task = state.running.find(({ thread }) => thread === event.thread);
  if (task === undefined || event.type === "invoke") return state;
  const rest = { ...state, running: state.running.filter((it) => it !== task) };
  if (event.type !== "ok") return afterFailure(rest, task, event);
  if (task.creates) return { ...rest, [task.creates.slot]: task.creates.dataset };
  const slot = task.op.key === state.lasting?.key ? "lasting" : "brief";
  const dataset = state[slot];
  if (task.op.f !== "txn" || dataset?.key !== task.op.key) return rest;
  return { ...rest, [slot]: afterCommit(dataset, event.value as readonly MicroOp[]) };
}

/** They go first, because the next maintenance operation can repair the damage. They replace those that still wait. */
function withComparisons(state: State): State {
  const ops = [state.lasting, state.brief].flatMap((it) => (it ? comparisons(it) : []));
  const others = state.queue.filter((it) => it.op.f !== "compare" || it.waits);
  return { ...state, queue: [...ops.map((op) => ({ op })), ...others] };
}

function afterFailure(state: State, task: Task, { time, type }: GeneratorEvent): State {
  const dueNs = time + RETRY_NS;
  if (task.op.f === "txn") return state;
  if (!task.creates) return { ...state, queue: [{ ...task, dueNs }, ...state.queue] };
  const { dataset, slot } = task.creates;
  const { rows } = dataset.preloaded;
  if (type === "fail") return withPreload(state, slot, dataset.tableCount, rows, dueNs);
  // A smaller preload is more likely to fit between two faults.
  const queue = [...state.queue, dropOf(dataset.key)];
  return withPreload({ ...state, queue }, slot, dataset.tableCount, Math.ceil(rows / 2), dueNs);
}

function withNextBrief(state: State, options: WorkloadOptions, nowNs: TimeNs): State {
  const { brief, queue, running } = state;
  if (brief || queue.length >= LONG_QUEUE || [...queue, ...running].some((it) => it.creates))
    return state;
  return withPreload(state, "brief", 1, mixAt(options, nowNs).briefRows);
}

function withPreload(state: State, slot: Slot, tables: number, rows: number, dueNs = 0): State {
  const dataset = newDataset(state.datasetCount, tables, rows);
  const op: RowsOp = { f: "preload", key: dataset.key, value: dataset.preloaded };
  const queue = [...state.queue, { op, dueNs, creates: { slot, dataset } }];
  return { ...state, queue, datasetCount: state.datasetCount + 1 };
}

function dropOf(key: string): Task {
  return { op: { f: "drop", key, value: null }, waits: true };
}
