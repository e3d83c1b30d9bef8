import type { History } from "../../../core/history/history.ts";
import { canonicalJson } from "../../../core/values/json.ts";
import type { CheckBudget, Checker } from "../../../core/verdicts/checker.ts";
import type { ConsistencyModel } from "../../../core/verdicts/consistency.ts";
import { type DraftFinding, renderFinding } from "../../../core/verdicts/render.ts";
import type { Finding } from "../../../core/verdicts/verdict.ts";
import { healedAtNs, SETTLE_MS, whyNotSettled } from "../../consistency/convergence/settling.ts";
import { namedReason, verdictOn, withLostWrites } from "../../findings.ts";
import { linearizable } from "../../linearizability/linearizable.ts";
import type { NamedChecker } from "../../named-checker.ts";
import { type QueueSurvey, surveysOf } from "./missing-elements.ts";
import { lostElements, unexpectedElement } from "./queue-findings.ts";
import { queueFigures } from "./queue-statistics.ts";

export const QUEUE: NamedChecker = {
  name: "queue",
  summary: "finds lost, duplicated, unexpected and reordered elements of queues",
  uses: ["claims"],
  create: ({ claimed }) => queue({ claimed }),
};

export interface QueueOptions {
  /** The models that the system claims. Null means no-lost-writes. */
  readonly claimed: readonly ConsistencyModel[] | null;
  readonly settleMs?: number;
  /** Whether redelivery, and so reordering, is allowed, as in a broker that missed an acknowledgment. */
  readonly mayComeAgain?: boolean;
}

/** The maximum number of findings shown per anomaly. */
const MAX_PER_ANOMALY = 5;

/**
 * Checks the outcome of each enqueued element (based on Jepsen's `total-queue`), and the order of dequeues.
 *
 * - Always: no element is dequeued more often than it was enqueued, or although its enqueue failed.
 * - no-lost-writes: if the queue is empty after the settling period, every acknowledged element was dequeued.
 *   Each indeterminate dequeue explains at most one missing element, unless the queue is a log that was read again.
 * - linearizable: the history also fits the `fifo-queue` model. Repeated elements can make that inconclusive.
 *
 * With no-lost-writes alone, the result is unknown if elements are missing but the settled queue was never
 * found empty. With linearizable, the model decides whether the missing elements can still be in the queue.
 */
export function queue({
  claimed,
  mayComeAgain: isBroker = false,
  settleMs = SETTLE_MS,
}: QueueOptions): Checker {
  return {
    name: "queue",
    async check(history, budget) {
      // A log redelivers like any broker, also when its history is checked without the workload.
      const mayComeAgain =
        isBroker || history.operations.some(({ invoke }) => invoke.f === "read-log");
      const requirements = requirementsOf(claimed ?? ["no-lost-writes"], mayComeAgain);
      const surveys = surveysOf(history, settleMs);
      const render = (draft: DraftFinding) => renderFinding(draft, history);
      const unexpected = surveys.flatMap(unexpectedFindings).map(render);
      const lost = surveys
        .flatMap(({ queue: own, shortage }) => lostElements(own, shortage))
        .map(render);
      const wrongUnderAll = unexpected.filter(
        ({ anomaly }) => !(mayComeAgain && anomaly === "duplicated-element"),
      );
      const certain = requirements.isDurable ? [...wrongUnderAll, ...lost] : wrongUnderAll;
      const order = requirements.isOrdered ? await orderOf(history, budget, certain) : null;
      const details = queueFigures(surveys, unexpected, order?.findings ?? null);
      const wrong = [...certain, ...(order?.findings ?? [])];
      const doubt =
        whyInconclusive(surveys, requirements, history, settleMs) ?? order?.doubt ?? null;
      const result = verdictOn(fewOfEach(wrong), doubt, { details }, namedReason(wrong));
      const totals = { lost: Number(details.lost), acknowledged: Number(details.acknowledged) };
      return requirements.isDurable ? withLostWrites(result, totals) : result;
    },
  };
}

interface Requirements {
  readonly isDurable: boolean;
  readonly isOrdered: boolean;
}

function requirementsOf(models: readonly ConsistencyModel[], mayComeAgain: boolean): Requirements {
  const isLinearizable = models.includes("linearizable");
  return {
    isOrdered: isLinearizable && !mayComeAgain,
    isDurable: isLinearizable || models.includes("no-lost-writes"),
  };
}

function unexpectedFindings({ queue: own }: QueueSurvey): readonly DraftFinding[] {
  return own.elements.flatMap((element) => unexpectedElement(own, element) ?? []);
}

interface Order {
  readonly findings: readonly Finding[];
  readonly doubt: string | null;
}

const ORDER_OF_DRAINS: Order = {
  findings: [],
  doubt:
    "The order of elements cannot be checked, because a queue was drained in a single operation.",
};

/** Checks the order. Omits queues that already have findings, which the model would only repeat. */
async function orderOf(
  history: History,
  budget: CheckBudget,
  known: readonly Finding[],
): Promise<Order> {
  if (history.operations.some(({ invoke }) => invoke.f === "drain")) return ORDER_OF_DRAINS;
  const keyOf = ({ key }: Finding) => (key === undefined ? undefined : canonicalJson(key));
  const reportedKeys = new Set(known.map(keyOf));
  const fifoChecker = linearizable({ model: "fifo-queue", initial: null });
  const { valid, reason = "", findings = [] } = await fifoChecker.check(history, budget);
  return {
    findings: findings.filter((one) => !reportedKeys.has(keyOf(one))),
    doubt: valid === "unknown" ? reason : null,
  };
}

/** Limits the findings per anomaly, so that many duplicates do not hide a lost element. */
function fewOfEach(wrong: readonly Finding[]): readonly Finding[] {
  const counts = new Map<string, number>();
  return wrong.filter(({ anomaly }) => {
    const count = (counts.get(anomaly) ?? 0) + 1;
    counts.set(anomaly, count);
    return count <= MAX_PER_ANOMALY;
  });
}

function whyInconclusive(
  surveys: readonly QueueSurvey[],
  { isDurable, isOrdered }: Requirements,
  history: History,
  settleMs: number,
): string | null {
  const isUsed = ({ queue: { elements } }: QueueSurvey) =>
    elements.some(({ enqueues }) => enqueues.some(({ acknowledged }) => acknowledged !== null));
  const used = surveys.filter(isUsed).length;
  if (used === 0) return "No enqueue was acknowledged.";
  const open = surveys.filter(({ shortage }) => {
    return shortage.drained === null && shortage.missing.length > 0;
  });
  if (!isDurable || isOrdered || open.length === 0) return null;
  const why = whyNotSettled(healedAtNs(history), settleMs, "empty dequeue");
  return `Cannot check ${open.length} of ${used} queues for lost elements: ${why}.`;
}
