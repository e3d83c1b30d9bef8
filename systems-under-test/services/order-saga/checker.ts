import {
  type Checker,
  defineChecker,
  type History,
  type Operation,
  type Violation,
} from "faultline";
import { faultRecords, opRef, text } from "faultline/parts";
import type { Audit, Received } from "./client.ts";
import { FUNDS, type Order, priceOf, STEPS, STOCK } from "./shop.mjs";

const ANOMALIES = {
  "uncommitted-message": "A service received a message whose transaction never committed.",
  "duplicate-step": "A service ran its step more than once for one order.",
  "duplicate-compensation": "A service compensated its step more often than it ran the step.",
  "missing-compensation": "A step of an order that did not complete is still in effect.",
  "missing-step": "An order completed, but one of its steps is not in effect.",
  "unfinished-order":
    "An order is neither completed nor canceled, and no service is working on it.",
  "lost-order": "The order service has no record of an order that it accepted.",
  "changed-outcome": "A client saw an order completed or canceled, but its final status differs.",
  "wrong-total": "An account differs from its initial amount plus the completed orders.",
} as const;
type Anomaly = keyof typeof ANOMALIES;

const CRASHES: readonly string[] = ["kill", "terminate", "power-loss"];

/** What the checks look at. */
interface Run {
  readonly history: History;
  readonly audit: Audit;
  readonly read: Operation;
  /** The operation that placed each order. */
  readonly placed: ReadonlyMap<number, Operation>;
}

/** Checks that every order is complete or fully compensated, and that stock and money add up. */
export const sagaChecker: Checker = {
  name: "saga",
  anomalies: ANOMALIES,
  async check(history, budget) {
    const read = history.operations.findLast(
      ({ invoke, completion }) => invoke.f === "audit" && completion?.type === "ok",
    );
    if (read === undefined)
      return { valid: "unknown", reason: "No audit succeeded, so the sagas were not checked." };
    const audit = read.completion?.value as Audit;
    const places = history.operations.filter(({ invoke }) => invoke.f === "place");
    const placed = new Map(places.map((it) => [orderOf(it).id, it]));
    const violations = () => violationsOf({ history, audit, read, placed });
    const result = await defineChecker({ name: "saga", violations }).check(history, budget);
    const countOf = (status: string): number =>
      Object.values(audit.orders).filter((it) => it === status).length;
    const details = { completed: countOf("completed"), canceled: countOf("canceled") };
    if (result.valid === true && details.completed === 0)
      return {
        valid: "unknown",
        reason: "No order completed, so little was tested.",
        details: { ...details, isIdle: true },
      };
    const counts = `${details.completed} completed, ${details.canceled} canceled`;
    return { ...result, details, measurements: [{ name: "orders", text: counts }] };
  },
};

/** Causes come before their effects. */
function* violationsOf(run: Run): Generator<Violation> {
  const { audit, placed } = run;
  const isKnown = ({ order }: Received): number => Number(order in audit.orders);
  for (const message of audit.uncommitted.toSorted((a, b) => isKnown(a) - isKnown(b)))
    yield uncommittedMessage(run, message);
  const counts = STEPS.map(({ service }) => audit[service].steps);
  const ids = [audit.orders, ...counts].flatMap((it) => Object.keys(it).map(Number));
  for (const id of new Set([...placed.keys(), ...ids])) {
    const problem = problemOf(run, id);
    if (problem) yield about(run, id, ...problem);
  }
  yield* changedOutcomes(run);
  yield* wrongTotals(run);
}

function uncommittedMessage(run: Run, message: Received): Violation {
  const { from, id, order, start, to, type } = message;
  const place = run.placed.get(order);
  // A start that crashed before its first commit is not counted, so the crash is this one or a later one.
  const crash = faultRecords(run.history)
    .filter(({ record }) => record.outcome === "installed" && CRASHES.includes(record.fault))
    .filter(({ record }) => record.nodes.includes(`${from}1`))
    .slice(start - 1)
    .find(({ op }) => op.index > (place?.invoke.index ?? -1));
  const ending = crash
    ? text`${from}1 crashed (${crash.record.fault} at ${opRef(crash.op.index)}) before it committed the transaction`
    : `${from}1 never committed the transaction`;
  const effect =
    order in run.audit.orders
      ? ""
      : ` The order service has no record of the order${inEffect(run.audit, order)}.`;
  const what = text`caused the message ${type} (${id}) from ${from}1 to ${to}1. ${to}1 processed the message, but ${ending}.${effect}`;
  const violation = about(run, order, "uncommitted-message", what);
  const fault = crash ? [{ invoke: crash.op, completion: null }] : [];
  return { ...violation, operations: [...violation.operations, ...fault] };
}

function problemOf({ audit, placed }: Run, id: number): readonly [Anomaly, string] | null {
  const status = audit.orders[id];
  for (const { service, run, undo } of STEPS) {
    const { runs = 0, undos = 0 } = audit[service].steps[id] ?? {};
    if (runs > 1) return ["duplicate-step", `had ${run} applied ${runs} times.`];
    if (undos > runs) return ["duplicate-compensation", `had ${undo} applied ${undos} times.`];
    if (status === "completed" && runs === undos)
      return ["missing-step", `is completed, but ${run} is not in effect.`];
  }
  if (status === undefined && placed.get(id)?.completion?.type === "ok")
    return ["lost-order", "was accepted, but the order service has no record of it."];
  const remaining = inEffect(audit, id);
  if (status !== "completed" && remaining !== "")
    return ["missing-compensation", `is ${status ?? "unknown to the order service"}${remaining}.`];
  if (status === "pending" || status === "canceling")
    return ["unfinished-order", `is still ${status}, and no message is under way.`];
  return null;
}

/** The steps of an order that ran and were not compensated, as the end of a sentence. Empty if there are none. */
function inEffect(audit: Audit, id: number): string {
  const steps = STEPS.filter(({ service }) => {
    const { runs = 0, undos = 0 } = audit[service].steps[id] ?? {};
    return runs > undos;
  }).map(({ run }) => run);
  return steps.length === 0 ? "" : `, and nothing compensated ${steps.join(" or ")}`;
}

function* changedOutcomes(run: Run): Generator<Violation> {
  for (const status of run.history.operations) {
    const { completion, invoke } = status;
    if (invoke.f !== "status" || completion?.type !== "ok") continue;
    const [id, seen] = [Number(invoke.value), completion.value];
    const last = run.audit.orders[id] ?? "unknown";
    if ((seen !== "completed" && seen !== "canceled") || seen === last) continue;
    const what = text`was ${seen} at ${opRef(completion.index)}, and is ${last} at the end.`;
    const violation = about(run, id, "changed-outcome", what);
    yield { ...violation, operations: [...violation.operations, status] };
  }
}

/** Computes each account from the orders that the clients sent, without trusting the counts of the services. */
function* wrongTotals({ audit, placed, read }: Run): Generator<Violation> {
  const expected: Record<string, number> = { ...STOCK, ...FUNDS, shipments: 0 };
  const add = (account: string, amount: number): void => {
    expected[account] = (expected[account] ?? 0) + amount;
  };
  for (const order of [...placed.values()].map(orderOf)) {
    if (audit.orders[order.id] !== "completed") continue;
    add(order.item, -order.quantity);
    add(order.customer, -priceOf(order));
    add("shop", priceOf(order));
    add("shipments", 1);
  }
  const actual = { ...audit.stock.accounts, ...audit.payment.accounts, ...audit.shipping.accounts };
  for (const [account, amount] of Object.entries(expected)) {
    if (actual[account] === amount && amount >= 0) continue;
    const message = `The account ${account} has ${actual[account]}. After the completed orders, it should have ${amount}${amount < 0 ? ", which is an overdraft" : ""}.`;
    yield { anomaly: "wrong-total", message, operations: [read] };
  }
}

function about(run: Run, id: number, anomaly: Anomaly, what: Violation["message"]): Violation {
  const place = run.placed.get(id);
  const where = place ? text`placed at ${opRef(place.invoke.index)}` : "which no client placed";
  return {
    anomaly,
    message: text`Order ${id}, ${where}, ${what}`,
    operations: place ? [place] : [run.read],
  };
}

function orderOf({ invoke }: Operation): Order {
  return invoke.value as Order;
}
