import {
  type CheckResult,
  type Counterexample,
  check,
  type PartitionResult,
  type Step,
} from "porcupine-ts";
import { assertNever } from "../../core/assert.ts";
import { largerHeapHint } from "../../core/heap.ts";
import { groupBy, type History } from "../../core/history/history.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import type { Json } from "../../core/values/json.ts";
import type { CheckBudget, Checker } from "../../core/verdicts/checker.ts";
import { MODEL_PROMISES } from "../../core/verdicts/consistency.ts";
import { type DraftFinding, renderResult } from "../../core/verdicts/render.ts";
import { joinText, type Text, text } from "../../core/verdicts/text.ts";
import type { CheckerResult, Placement } from "../../core/verdicts/verdict.ts";
import { withDoubts } from "../../core/verdicts/verdict.ts";
import { REGISTER_ANOMALIES } from "../consistency/register-history/anomalies.ts";
import { MOST_FINDINGS } from "../findings.ts";
import { Deadline } from "../limits.ts";
import type { NamedChecker } from "../named-checker.ts";
import { unlessUnread } from "../no-read-succeeded.ts";
import { whyNothingIsProven } from "../nothing-succeeded.ts";
import { whyRealTimeIsUnknown } from "../real-time.ts";
import { atomicScanSubject } from "./atomic-scans.ts";
import { counterSubject } from "./counters.ts";
import { type AnyModel, customSubject } from "./custom-model.ts";
import { deleteResults, withDeleteResults } from "./delete-results.ts";
import { detailsOf } from "./details.ts";
import { kvSubject } from "./kv.ts";
import { logSubject } from "./logs.ts";
import type { LinearizableModelName } from "./models.ts";
import { multiRegisterSubject } from "./multi-registers.ts";
import { mutexSubject } from "./mutexes.ts";
import {
  fifoQueueSubject,
  QUEUE_ANOMALIES,
  stackSubject,
  unorderedQueueSubject,
} from "./queues.ts";
import { viewForInitial } from "./register-rows.ts";
import { registerSubject } from "./registers.ts";
import { onSingleKeys } from "./scans.ts";
import { setSubject } from "./sets.ts";
import { StepClock } from "./step-clock.ts";
import type { Subject } from "./subject.ts";
import { deletedValue, keyText, nameOfKey, textOfStep } from "./translate.ts";
import { type Remainder, unprovenRegisters, whole } from "./unproven-registers.ts";
import { versionedRegisterSubject } from "./versioned-registers.ts";

export const LINEARIZABLE: NamedChecker = {
  name: "linearizable",
  summary: MODEL_PROMISES.linearizable,
  uses: ["model", "initial"],
  create: ({ model, initial }) => linearizable({ model, initial }),
};

/** The options of the checker `linearizable`. */
export interface LinearizableOptions {
  readonly model: LinearizableModelName | AnyModel;
  /** The initial value of every key, or null for empty. Model kv always starts with "". */
  readonly initial: Json;
}

const MODELS_WITH_SCANS: readonly unknown[] = ["register", "cas-register", "kv", "atomic-scans"];

/** The search budget for ordering a counterexample, which has only a few operations. */
const STEPS_TO_PLACE = 10_000;

/**
 * Checks that each key behaves like a single copy of the model (Herlihy and Wing 1990). The result is unknown if no
 * operation succeeded. The checker throws a UsageError for an operation that the model does not support.
 */
export function linearizable(options: LinearizableOptions): Checker {
  return {
    name: "linearizable",
    anomalies: REGISTER_ANOMALIES,
    readsColumns: options.model === "register" || options.model === "cas-register",
    check: async (history, budget) => checkLinearizable(history, options, budget),
  };
}

/** The check of {@link linearizable}, for callers that cannot wait for a promise. */
export function checkLinearizable(
  recorded: History,
  { model, initial }: LinearizableOptions,
  budget: CheckBudget,
): CheckerResult {
  if (typeof model !== "string")
    return checkSubject(recorded, customSubject(recorded, model), budget);
  const history = MODELS_WITH_SCANS.includes(model) ? onSingleKeys(recorded, initial) : recorded;
  const deadline = new Deadline(budget.timeoutMs);
  const result = unlessUnread(history, checkModel(history, model, initial, budget));
  if (result.valid === false) return result;
  const rest = () => ({ ...budget, timeoutMs: deadline.leftMs });
  const ofKeys = checkDeleteResults(history, model, initial, rest()) ?? result;
  if (model !== "atomic-scans" || ofKeys.valid !== true) return ofKeys;
  return checkSubject(history, atomicScanSubject(history, initial), rest());
}

/** The fast algorithms take a delete for a write, so its result needs a search of its own. */
function checkDeleteResults(
  history: History,
  model: LinearizableModelName,
  initial: Json,
  budget: CheckBudget,
): CheckerResult | null {
  if (deleteResults(history).size === 0) return null;
  const again = <State, Input, Output>(subject: Subject<State, Input, Output>) =>
    checkSubject(history, withDeleteResults(history, subject, initial), budget);
  return model === "kv"
    ? again(kvSubject(history))
    : again(registerSubject(history, "cas-register", initial));
}

function checkModel(
  history: History,
  model: LinearizableModelName,
  initial: Json,
  budget: CheckBudget,
): CheckerResult {
  switch (model) {
    case "register":
    case "cas-register":
      return checkRegisters(history, model, initial, budget);
    case "atomic-scans":
      return checkRegisters(history, "cas-register", initial, budget);
    case "kv":
      return checkSubject(history, kvSubject(history), budget);
    case "versioned-register":
      return checkSubject(history, versionedRegisterSubject(history, initial), budget);
    case "multi-register":
      return checkSubject(history, multiRegisterSubject(history, initial), budget);
    case "counter":
      return checkSubject(history, counterSubject(history, initial), budget);
    case "mutex":
      return checkSubject(history, mutexSubject(history, initial), budget);
    case "set":
      return checkSubject(history, setSubject(history, initial), budget);
    case "fifo-queue":
      return checkSubject(history, fifoQueueSubject(history, initial), budget);
    case "unordered-queue":
      return checkSubject(history, unorderedQueueSubject(history, initial), budget);
    case "stack":
      return checkSubject(history, stackSubject(history, initial), budget);
    case "log":
      return checkSubject(history, logSubject(history, initial), budget);
    default:
      return assertNever(model);
  }
}

/** By model and memory limit. The `ladder` checker repeats the check that the `linearizable` checker has made, with less time. */
const registerResults = viewForInitial(
  () => new Map<string, { readonly result: CheckerResult; readonly timeoutMs: number }>(),
);

/** Proves most registers from the columns of the history, and makes objects only of the operations on the others. */
function checkRegisters(
  history: History,
  model: "register" | "cas-register",
  initial: Json,
  budget: CheckBudget,
): CheckerResult {
  const results = registerResults(history, initial);
  const name = `${model} ${budget.memoryMb}`;
  const known = results.get(name);
  if (known !== undefined && known.timeoutMs >= budget.timeoutMs) return known.result;
  const clock = createRealClock();
  const rest = unprovenRegisters(history, initial, model === "cas-register");
  const subject = registerSubject(rest.history, model, initial, deletedValue(history, initial));
  const { details, ...found } = checkSubject(history, subject, budget, rest);
  const result = {
    ...found,
    details: { ...details, elapsedMs: Math.round(clock.now() / NS_PER_MS) },
  };
  results.set(name, { result, timeoutMs: budget.timeoutMs });
  return result;
}

/** @param rest the part of `history` that `subject` was made from. */
function checkSubject<State, Input, Output>(
  history: History,
  subject: Subject<State, Input, Output>,
  { timeoutMs, memoryMb }: CheckBudget,
  rest: Remainder = whole(history),
): CheckerResult {
  const result = check(subject.model, subject.operations, {
    timeoutMs,
    memoryMb,
    maxCounterexamples: MOST_FINDINGS,
  });
  const nameOf = subject.nameOfPartition ?? nameOfKey;
  const { omittedBytes, proven } = rest;
  const partitionCount =
    (history.facts.provenKeyCount ?? 0) + proven.registerCount + result.partitions.length;
  const details = detailsOf(partitionCount, {
    ...result.stats,
    operations: proven.operationCount + result.stats.operations,
    zones: proven.registerCount + result.stats.zones,
  });
  switch (result.result) {
    case "ok": {
      const reason =
        omittedBytes > 0
          ? `Undecided: the heap has no room to search some keys. ${largerHeapHint(omittedBytes)}`
          : (whyNothingIsProven(history) ?? whyRealTimeIsUnknown(history));
      return reason === null ? { valid: true, details } : { valid: "unknown", reason, details };
    }
    case "unknown":
      return { valid: "unknown", reason: unknownReason(result, partitionCount, nameOf), details };
    case "illegal": {
      const findings = findingsOf(rest.history, subject, result, timeoutMs);
      const reason = invalidReason(result, findings.length, nameOf);
      const isOpen = result.partitions.some((it) => it.result === "unknown" && it.doubt);
      const doubts = isOpen ? [{ reason: unknownReason(result, partitionCount, nameOf) }] : [];
      return withDoubts(renderResult({ valid: false, reason, findings, details }, history), doubts);
    }
  }
}

function findingsOf<State, Input, Output>(
  history: History,
  subject: Subject<State, Input, Output>,
  { partitions }: CheckResult<State, Input, Output>,
  timeoutMs: number,
): readonly DraftFinding[] {
  // The reads of a scan share its index.
  const byIndex = groupBy(history.operations, ({ invoke }) => invoke.index);
  return partitions.flatMap(({ counterexample, key: partition }) => {
    if (!counterexample) return [];
    const { operations, steps, violation } = counterexample;
    const involved = operations.flatMap(({ id }) => byIndex.get(id) ?? []);
    const ops = involved.flatMap(({ invoke, completion }) =>
      completion === null ? [invoke.index] : [invoke.index, completion.index],
    );
    const own = involved.find(({ invoke }) => keyText(invoke) === partition) ?? involved[0];
    const key = own?.invoke.key;
    const [alone, another] = operations;
    const remarks = alone && !another ? subject.remarks(alone) : [];
    return {
      anomaly: violation === undefined ? "nonlinearizable" : QUEUE_ANOMALIES[violation],
      message: joinText([...steps.map(textOfStep), ...remarks], "\n"),
      ops: [...new Set(ops)].sort((a, b) => a - b),
      ...(key !== undefined && { key }),
      ...placementOf(subject, counterexample, timeoutMs / MOST_FINDINGS),
    };
  });
}

/** In a minimal counterexample, all operations except the stuck one have a legal order. */
function placementOf<State, Input, Output>(
  { model }: Subject<State, Input, Output>,
  { operations, stuck }: Counterexample<State, Input, Output>,
  timeoutMs: number,
): { readonly placement?: Placement } {
  if (!stuck) return {};
  const others = operations.filter((operation) => operation !== stuck);
  const limits = new StepClock(STEPS_TO_PLACE, timeoutMs).share();
  const { linearization } = check(model, others, { linearization: true, ...limits });
  return linearization
    ? { placement: { order: linearization.map(({ id }) => id), stuck: stuck.id } }
    : {};
}

type AnyPartition = Pick<PartitionResult<unknown, unknown, unknown>, "key" | "result" | "doubt">;

function invalidReason(
  {
    counterexample,
    partitions,
  }: {
    readonly counterexample?: { readonly steps: readonly Step[] };
    readonly partitions: readonly AnyPartition[];
  },
  shownCount: number,
  nameOf: (partition: unknown) => string,
): Text {
  const bad = partitions.filter(({ result }) => result === "illegal");
  const first = textOfStep(counterexample?.steps[0] ?? []);
  if (bad.length === 1) return text`${nameOf(bad[0]?.key)} is not linearizable: ${first}`;
  const hidden = bad.length - shownCount;
  const more = hidden > 0 ? ` (${hidden} of them not shown)` : "";
  return text`${bad.length} keys are not linearizable${more}. ${nameOf(bad[0]?.key)}: ${first}`;
}

function unknownReason(
  { partitions }: { readonly partitions: readonly AnyPartition[] },
  partitionCount: number,
  nameOf: (partition: unknown) => string,
): string {
  const open = partitions.filter(({ result }) => result === "unknown");
  const count = partitionCount === 1 ? "" : `${open.length} of ${partitionCount} keys. `;
  return `Undecided: ${count}${nameOf(open[0]?.key)}: ${open[0]?.doubt?.reason ?? ""}`;
}
