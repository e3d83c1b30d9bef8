import { expect, test } from "vitest";
import { sleep } from "../../harness/core/time/waiting.ts";
import { any, delay, emitEach, onLane, stagger, timeLimit } from "../../harness/generator/index.ts";
import { Interpreter } from "../../harness/run/runner/interpreter.ts";
import { Journal } from "../../harness/run/runner/journal.ts";
import { VirtualClock } from "../../harness/run/runner/testing/virtual-clock.ts";
import { rows } from "./rows.ts";
import { differences } from "./statements.ts";

const BUDGET = { timeoutMs: 60_000, memoryMb: 512 };
const RATE = 50;
const SECONDS = 20;
const OPTIONS = {
  seed: 1,
  nodes: ["n1"],
  keyCount: 2,
  concurrency: 4,
  callTimeoutMs: 1_000,
  load: { rowCount: 500 },
};
const REBUILT = {
  fault: "maintenance",
  phase: "start",
  outcome: "installed",
  operation: "reindex",
  target: "one",
  nodes: ["n1"],
  description: "",
};

function execute(tables, statement) {
  const { group, id, ids, row, table, type } = statement;
  const stored = tables.get(table);
  const where = (matches) => [...stored.values()].filter(matches);
  return {
    create: () => void tables.set(table, new Map()),
    drop: () => void tables.delete(table),
    insert() {
      for (const it of statement.rows) {
        if (stored.has(it.id)) throw new Error(`id ${it.id} exists`);
        stored.set(it.id, it);
      }
    },
    update: () => (stored.has(row.id) && stored.set(row.id, row) ? 1 : 0),
    delete: () => ids.filter((it) => stored.delete(it)).length,
    read: () => where((it) => it.id === id),
    select: () => where((it) => it.group === group),
    scan: () => where(() => true),
    pause: () => null,
  }[type]();
}

/** Runs the workload on a serial store, with a rebuild every two seconds. `tamper` can change each result. */
async function runOn({ claimed = null, tamper = (result) => result, isLost = () => false } = {}) {
  const clock = new VirtualClock();
  const [journal, tables, sent] = [new Journal(clock, () => {}), new Map(), []];
  const options = { ...OPTIONS, claimed };
  let rebuilds = 0;
  async function call(_node, { arguments: [statements] }) {
    await sleep(clock, 5);
    const value = statements.map((it) => tamper(execute(tables, it), it, rebuilds));
    return isLost(sent.push(statements)) ? { type: "error", code: 13 } : { type: "rows_ok", value };
  }
  async function rebuild() {
    await sleep(clock, 50);
    rebuilds++;
    return { type: "info", value: REBUILT };
  }
  const client = { run: rows.openClient({ call }, "n1", options).invoke };
  const workers = new Map([
    ...[0, 1, 2, 3].map((it) => [it, client]),
    ["maintenance", { run: rebuild }],
  ]);
  const interpreter = new Interpreter({ seed: 1, clock, journal, workers });
  const starts = emitEach(() => ({
    f: "maintenance",
    value: { options: { operation: "reindex" } },
  }));
  const all = any(
    stagger(1, 1_000 / RATE, rows.generator(options)),
    onLane("maintenance", delay(2_000, starts)),
  );
  await clock.runUntil(interpreter.run(timeLimit(1_000 * SECONDS, all)));
  await clock.runUntil(interpreter.run(rows.finalGenerator(options, journal.history())));
  const history = journal.history();
  const results = await Promise.all(
    rows.checkers(claimed, {}).map((it) => it.check(history, BUDGET)),
  );
  const invoked = history.operations.map((it) => it.invoke);
  const errors = history.ops.flatMap(({ error }) => (error ? [error] : []));
  return { errors, invoked, sent, tables, verdicts: [...new Set(results.map((it) => it.valid))] };
}

test("a serial store passes under every shape of load, at the given rate", async () => {
  const { invoked, sent, tables, verdicts } = await runOn();
  expect(verdicts).toEqual([true]);
  expect(new Set(sent.flat().map((it) => it.type)).size).toBe(9);
  expect(sent.flat().some((it) => it.ids?.length >= 10)).toBe(true);
  const startsTogether = (op, at) =>
    op.value?.[0]?.[0] === "rp" && invoked[at + 3]?.time < op.time + 1e5;
  expect(invoked.slice(RATE).filter(startsTogether).length).toBeGreaterThan(SECONDS);
  expect(invoked.length).toBeLessThan(1.1 * RATE * SECONDS);
  expect(tables.size).toBeLessThanOrEqual(4);
});

test("lost responses cause no false alarm, and an interrupted preload starts again with fewer rows", async () => {
  const { invoked, verdicts } = await runOn({ isLost: (count) => count % 13 === 2 });
  expect(verdicts).toEqual([true]);
  expect(invoked.filter((it) => it.f === "preload")[1].value.rows).toBe(250);
});

test("an index that lacks a row only until the next rebuild is found", async () => {
  const tamper = (result, { index, table }, rebuilds) =>
    index && rebuilds === 3 && table === "faultline_rows_0_0" ? result.slice(1) : result;
  expect((await runOn({ tamper })).verdicts).toContain(false);
});

test("a store without transactions gets one statement at a time", async () => {
  const { sent, verdicts } = await runOn({ claimed: ["linearizable"] });
  expect(verdicts).toEqual([true]);
  expect(sent.filter((it) => it.length > 1)).toEqual([]);
});

test("a result of the wrong type is the client's mistake", async () => {
  const tamper = (result, { type }) => (type === "update" ? "1" : result);
  const { errors } = await runOn({ tamper });
  expect(errors[0]).toEqual(["malformed-reply", expect.stringContaining(`"1" for 'update'`)]);
});

test("a comparison records only what differs from the preload", () => {
  const row = (id, version = 0) => ({ id, group: 0, version });
  const found = [row(0), row(3, 7), row(4), row(4), row(9)];
  const { missing, rows: changed } = differences(found, { rows: 6, groups: 1 });
  expect(changed.map(([id]) => id)).toEqual([3, 4, 4, 9]);
  expect(missing.map(String)).toEqual(["1,2", "5,5"]);
});
