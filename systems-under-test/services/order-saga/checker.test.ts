import { expect, test } from "vitest";
import { BUDGET } from "../../../harness/checkers/testing/histories.ts";
import { History } from "../../../harness/core/history/history.ts";
import { sagaChecker } from "./checker.ts";
import { FUNDS, STOCK } from "./shop.mjs";

const order = (id) => ({ id, customer: "customer1", item: "book", quantity: 1, address: "home" });
const call = (f, value, result, type = "ok") => [
  { process: 0, type: "invoke", f, value },
  { process: 0, type, f, value: result },
];
const kill = (node) => {
  const record = { fault: "kill", phase: "start", outcome: "installed", target: "one" };
  const value = { ...record, nodes: [node], description: `killed ${node}`, evidence: null };
  return { process: "nemesis", type: "info", f: "start-kill", value };
};

/** Order 1 is completed, and order 2 is canceled after its stock was reserved. */
function correctAudit() {
  const once = () => ({ 1: { runs: 1, undos: 0 } });
  return {
    orders: { 1: "completed", 2: "canceled" },
    stock: {
      steps: { ...once(), 2: { runs: 1, undos: 1 } },
      accounts: { ...STOCK, book: STOCK.book - 1 },
    },
    payment: {
      steps: once(),
      accounts: { ...FUNDS, customer1: FUNDS.customer1 - 1_200, shop: 1_200 },
    },
    shipping: { steps: once(), accounts: { shipments: 1 } },
    uncommitted: [],
  };
}

function check(change, more = [], auditType = "ok") {
  const audit = correctAudit();
  change(audit);
  const lines = [
    ...call("place", order(1), "accepted"),
    ...call("place", order(2), "accepted"),
    ...more,
    ...call("audit", null, audit, auditType),
  ];
  const history = new History(lines.map((line, index) => ({ index, time: index, ...line })));
  return sagaChecker.check(history, BUDGET);
}

test("completed and compensated orders are valid, and an order of unknown outcome may be absent", async () => {
  const more = [...call("place", order(3), null, "info"), ...call("status", 2, "pending")];
  expect(await check(() => {}, more)).toMatchObject({
    valid: true,
    details: { completed: 1, canceled: 1 },
  });
});

test.each([
  ["duplicate-step", (it) => it.payment.steps[1].runs++],
  ["duplicate-compensation", (it) => it.stock.steps[2].undos++],
  ["missing-compensation", (it) => it.stock.steps[2].undos--],
  ["missing-step", (it) => delete it.shipping.steps[1]],
  ["unfinished-order", (it) => (it.orders[2] = "canceling")],
  ["lost-order", (it) => delete it.orders[2]],
  ["wrong-total", (it) => it.stock.accounts.lamp--],
  ["wrong-total", (it) => it.payment.accounts.shop++],
  ["changed-outcome", () => {}, call("status", 2, "completed")],
])("reports %s", async (anomaly, change, more) => {
  const { findings } = await check(change, more);
  expect(findings.map((it) => it.anomaly)).toEqual([anomaly]);
});

test("an uncommitted message refers to its order, and to the crash that ended the sender's start", async () => {
  const message = { id: "a1", type: "stock-reserved", order: 2, from: "stock", to: "order" };
  const kills = [kill("stock1"), kill("payment1"), kill("stock1"), kill("stock1")];
  const { findings } = await check((it) => it.uncommitted.push({ ...message, start: 2 }), kills);
  expect(findings).toMatchObject([{ anomaly: "uncommitted-message", ops: [2, 3, 6] }]);
  expect(findings[0].messageParts.flatMap((part) => part.ops ?? [])).toEqual([2, 6]);
  expect(findings[0].message).toMatch(/^Order 2.*stock-reserved \(a1\)/);
});

test("a run without an audit or without a completed order is unknown", async () => {
  expect((await check(() => {}, [], "info")).valid).toBe("unknown");
  const books = (accounts) => ({ steps: {}, accounts });
  const allCanceled = {
    orders: { 1: "canceled", 2: "canceled" },
    stock: books(STOCK),
    payment: books(FUNDS),
    shipping: books({ shipments: 0 }),
  };
  expect((await check((it) => Object.assign(it, allCanceled))).valid).toBe("unknown");
});
