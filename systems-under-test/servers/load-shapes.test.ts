import { afterEach, expect, test, vi } from "vitest";
import { parseRunFlags } from "../../harness/cli/run-flags.ts";
import { loadOf } from "../../harness/run/plan/load-of.ts";
import { listAppend } from "../../workloads/list-append/list-append.ts";
import { sessions } from "../../workloads/sessions/sessions.ts";
import { DIALECT } from "./postgresql/client.ts";
import { sqlClient } from "./sql/client.ts";
import { forEachTable } from "./sql/tables.ts";
import { valueOfText } from "./text-values.ts";

afterEach(() => {
  vi.useRealTimers();
});

function recordingClient(endpoint) {
  const statements = [];
  const query = async (text, values) => {
    statements.push({ text, values });
    return { rows: [], changed: 1 };
  };
  const Client = sqlClient({ ...DIALECT, begin: () => [], connect: async () => ({ query }) });
  return { client: new Client({ settings: {}, ...endpoint }), statements };
}

test("a padded value reads back unchanged, and a compare-and-set expects the same padding", async () => {
  const { client, statements } = recordingClient({ load: { valueSize: 100 } });
  await client.write("x", 1);
  await client.cas("x", 1, 2, false);
  const [[, written], [, , expected]] = statements.map((it) => it.values).filter(Boolean);
  expect(written).toHaveLength(100);
  expect(valueOfText(written)).toBe(1);
  expect(expected).toBe(written);
});

test("about one in five transactions of one statement pauses before its commit", async () => {
  vi.useFakeTimers();
  const { client, statements } = recordingClient({ load: { statementPauseMs: 100 } });
  const commits = () => statements.filter(({ text }) => text === "COMMIT").length;
  const results = Array.from({ length: 500 }, (_, key) => client.txn([["w", key, 1]]));
  await vi.advanceTimersByTimeAsync(0);
  expect(commits() / 500).toBeCloseTo(0.8, 1);
  await vi.advanceTimersByTimeAsync(100);
  expect(commits()).toBe(500);
  await Promise.all(results);
});

test("keys use exactly the tables that the setup creates", async () => {
  const settings = { tables: "4" };
  const { client, statements } = recordingClient({ settings });
  await client.txn(Array.from({ length: 50 }, (_, key) => ["r", key, null]));
  expect(new Set(statements.map((it) => it.text))).toEqual(
    new Set([...forEachTable(DIALECT.read, settings), "COMMIT"]),
  );
});

test("a shape that the client or the workload would ignore is refused", () => {
  const plan = (flags, workload, loadShapes = ["statementPause", "valueSize"]) =>
    loadOf(parseRunFlags({ system: "db", ...flags }), { name: "db", loadShapes }, workload);
  expect(plan({}, sessions).load).toBeUndefined();
  expect(plan({ valueSize: 9, burst: 2 }, sessions).load).toEqual({ valueSize: 9, burstMs: 2_000 });
  expect(plan({ statementPause: 9 }, listAppend).load).toEqual({ statementPauseMs: 9 });
  expect(() => plan({ valueSize: 9 }, sessions, [])).toThrow("does not support --value-size 9");
  expect(() => plan({ statementPause: 9 }, sessions)).toThrow("sessions has no transactions");
  expect(() => plan({ valueSize: 9 }, listAppend)).toThrow("list-append writes no whole values");
});
