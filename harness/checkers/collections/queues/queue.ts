import type { ConsistencyModel } from "../../../core/consistency.ts";
import type { History } from "../../../core/history.ts";
import { canonicalJson } from "../../../core/json.ts";
import { type DraftFinding, renderFinding } from "../../../core/render.ts";
import type { Finding } from "../../../core/verdict.ts";
import type { CheckBudget, Checker } from "../../checker.ts";
import { healedAtNs, SETTLE_MS, whyNotSettled } from "../../consistency/convergence/settling.ts";
import { namedReason, verdictOn } from "../../findings.ts";
import { linearizable } from "../../linearizability/linearizable.ts";
import type { NamedChecker } from "../../named-checker.ts";
import { queueFigures } from "./queue-figures.ts";
import { lostElements, unexpectedElement } from "./queue-findings.ts";
import { type QueueSurvey, surveysOf } from "./queue-survey.ts";

export const QUEUE: NamedChecker = {
  name: "queue",
  summary: "what became of each element put into queues: out once, lost, twice, out of order",
  uses: ["claims"],
  create: ({ claimed }) => queue({ claimed }),
};

export interface QueueOptions {
  /** What the system promises; null: that what was acknowledged comes out. */
  readonly claimed: readonly ConsistencyModel[] | null;
  readonly settleMs?: number;
  /** Whether an element may come out again, and so out of order, as it does where a broker does not know that it was taken. */
  readonly mayComeAgain?: boolean;
}

/** At most so many findings of one kind are shown. */
const MOST_OF_A_KIND = 5;

/**
 * What became of each element that was put into queues (after Jepsen's `total-queue`), and whether they came out in order.
 *
 * - Under every claim wrong: an element out of thin air, of an enqueue that failed, or more often than it was put in.
 * - Where nothing may be lost: an acknowledged element that did not come out, although a dequeue found the queue empty that
 *   began when all had settled. Dequeues without an end excuse what they can have taken, and no more.
 * - Where queues are claimed to be linearizable: also whatever no order explains, as the model `fifo-queue` decides it. It
 *   is quick where elements are distinct; where they repeat, it may end unknown.
 *
 * Unknown where nothing may be lost, something did not come out, and no such dequeue found the queue empty. Of a linearizable
 * queue the order leaves nothing open: as long as nobody found it empty, or got what came later, what is missing is in it.
 */
export function queue({
  claimed,
  mayComeAgain = false,
  settleMs = SETTLE_MS,
}: QueueOptions): Checker {
  return {
    name: "queue",
    async check(history, budget) {
      const demands = demandsOf(claimed ?? ["no-lost-writes"], mayComeAgain);
      const surveys = surveysOf(history, settleMs);
      const render = (draft: DraftFinding) => renderFinding(draft, history);
      const strange = surveys.flatMap(strangeFindings).map(render);
      const lost = surveys
        .flatMap(({ queue: own, shortage }) => lostElements(own, shortage))
        .map(render);
      const wrongUnderAll = strange.filter(
        ({ anomaly }) => !(mayComeAgain && anomaly === "duplicated-element"),
      );
      const certain = demands.isDurable ? [...wrongUnderAll, ...lost] : wrongUnderAll;
      const order = demands.isOrdered ? await orderOf(history, budget, certain) : null;
      const details = queueFigures(surveys, strange, order?.findings ?? null);
      const wrong = [...certain, ...(order?.findings ?? [])];
      const doubt = doubtAbout(surveys, demands, history, settleMs) ?? order?.doubt ?? null;
      return verdictOn(fewOfEach(wrong), doubt, { details }, namedReason(wrong));
    },
  };
}

interface Demands {
  readonly isDurable: boolean;
  readonly isOrdered: boolean;
}

function demandsOf(models: readonly ConsistencyModel[], mayComeAgain: boolean): Demands {
  const isLinearizable = models.includes("linearizable");
  return {
    isOrdered: isLinearizable && !mayComeAgain,
    isDurable: isLinearizable || models.includes("no-lost-writes"),
  };
}

function strangeFindings({ queue: own }: QueueSurvey): readonly DraftFinding[] {
  return own.elements.flatMap((element) => unexpectedElement(own, element) ?? []);
}

interface Order {
  readonly findings: readonly Finding[];
  readonly doubt: string | null;
}

const ORDER_OF_DRAINS: Order = {
  findings: [],
  doubt:
    "In which order elements came out is not judged where a queue was drained in one operation.",
};

/** What is wrong with queues whose elements are right: of others, it would tell the same again. */
async function orderOf(
  history: History,
  budget: CheckBudget,
  known: readonly Finding[],
): Promise<Order> {
  if (history.operations.some(({ invoke }) => invoke.f === "drain")) return ORDER_OF_DRAINS;
  const keyOf = ({ key }: Finding) => (key === undefined ? undefined : canonicalJson(key));
  const accused = new Set(known.map(keyOf));
  const judge = linearizable({ model: "fifo-queue", initial: null });
  const { valid, reason = "", findings = [] } = await judge.check(history, budget);
  return {
    findings: findings.filter((one) => !accused.has(keyOf(one))),
    doubt: valid === "unknown" ? reason : null,
  };
}

/** What comes out again by the dozen must not hide what is lost. */
function fewOfEach(wrong: readonly Finding[]): readonly Finding[] {
  const counts = new Map<string, number>();
  return wrong.filter(({ anomaly }) => {
    const count = (counts.get(anomaly) ?? 0) + 1;
    counts.set(anomaly, count);
    return count <= MOST_OF_A_KIND;
  });
}

function doubtAbout(
  surveys: readonly QueueSurvey[],
  { isDurable, isOrdered }: Demands,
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
  const why = whyNotSettled(healedAtNs(history), settleMs, "dequeue that found nothing");
  return `Whether anything was lost is not known of ${open.length} of ${used} queues: ${why}.`;
}
