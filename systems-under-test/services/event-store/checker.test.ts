import { expect, test } from "vitest";
import { BUDGET } from "../../../harness/checkers/testing/histories.ts";
import { History } from "../../../harness/core/history/history.ts";
import { replayChecker } from "./checker.ts";

const wallet = "wallet1";
const call = (f, value, result, type = "ok", process = 0) => [
  { process, type: "invoke", f, value },
  { process, type, f, value: result },
];
const append = (f, id, cents, version, balance, type) =>
  call(f, { id, wallet, cents }, { outcome: "appended", version, balance }, type);
const read = (f, version, balance, process) =>
  call(f, { wallet }, { version, balance }, "ok", process);

const DEPOSIT = append("deposit", 1, 500, 1, 500);
const PAY = append("pay", 2, 200, 2, 300);
const LAST = { version: 2, balance: 300 };

function check(lines, { ids = [1, 2], state = LAST, view = state, claimed = [] } = {}) {
  const log = ids.map((id, at) => ({ id, wallet, version: at + 1 }));
  const audit = { log, states: { [wallet]: state }, views: { [wallet]: view } };
  const all = [...lines.flat(), ...call("audit", null, audit)];
  const history = new History(all.map((line, index) => ({ index, time: index, ...line })));
  return replayChecker(claimed).check(history, BUDGET);
}

test("a view that is behind is valid, and is measured", async () => {
  expect(await check([DEPOSIT, PAY, read("view", 0, 0), read("view", 2, 300)])).toMatchObject({
    valid: true,
    details: { staleViews: 1, maxEventsBehind: 2, models: { linearizable: false } },
  });
});

test("a concurrent read may miss an event, and a command of unknown outcome may have one or not", async () => {
  const lines = [DEPOSIT[0], read("view", 0, 0, 1), DEPOSIT[1]];
  const unknown = [2, 3].map((id) => append("pay", id, 200, null, null, "info"));
  expect((await check([...lines, ...unknown], { claimed: ["linearizable"] })).valid).toBe(true);
});

test.each([
  ["version-conflict", [DEPOSIT, PAY, append("pay", 3, 200, 2, 300)]],
  ["lost-event", [DEPOSIT, PAY, append("pay", 3, 100, 3, 200)]],
  ["unexpected-event", [DEPOSIT, PAY], { ids: [1, 2, 2] }],
  ["unexpected-event", [DEPOSIT, append("pay", 2, 200, null, null, "fail")]],
  ["overdraft", [DEPOSIT, append("pay", 2, 600, 2, -100)]],
  ["wrong-state", [DEPOSIT, PAY, read("balance", 2, 100)]],
  ["wrong-projection", [DEPOSIT, PAY, read("view", 1, 300)]],
  ["wrong-projection", [DEPOSIT, read("view", 2, 300), PAY]],
  ["wrong-projection", [DEPOSIT, PAY, read("view", 3, 0)]],
  ["wrong-projection", [DEPOSIT, PAY], { view: { version: 1, balance: 500 } }],
  ["stale-state", [DEPOSIT, PAY, read("balance", 1, 500)]],
  ["stale-view", [DEPOSIT, PAY, read("view", 1, 500)], { claimed: ["linearizable"] }],
  ["view-went-back", [DEPOSIT, PAY, read("view", 2, 300), read("view", 1, 500)]],
])("reports %s", async (anomaly, lines, options) => {
  expect((await check(lines, options)).findings[0].anomaly).toBe(anomaly);
});

test("an empty log, and a model that stale views leave open, are unknown", async () => {
  const state = { version: 0, balance: 0 };
  expect((await check([], { ids: [], state })).valid).toBe("unknown");
  const stale = [DEPOSIT, PAY, read("view", 1, 500)];
  expect((await check(stale, { claimed: ["sequential"] })).valid).toBe("unknown");
});
