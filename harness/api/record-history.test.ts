import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { DefiniteFailure } from "../cluster/server/server.ts";
import { matchers } from "./matchers.ts";
import { recordHistory } from "./record-history.ts";

expect.extend(matchers);
const out = mkdtempSync(join(tmpdir(), "faultline-recorded-"));
afterAll(() => rmSync(out, { recursive: true }));

test("tutorial: the operations of a test's own clients are recorded and checked", async () => {
  let value = null;
  const recorded = recordHistory({ name: "register", out }, async ({ record }) => {
    await record("write", 1, async () => {
      value = 1;
    });
    expect(await record("read", null, () => value)).toBe(1);
  });
  await expect(recorded).toBeValid();
});

test("a lost update is found, with its operations, and a report", async () => {
  let total = 0;
  const add = async (by) => {
    const before = total;
    await null;
    total = before + by;
  };
  const { history, report, summary, valid } = await recordHistory(
    { out, model: "counter", initial: 0 },
    async ({ record }) => {
      await Promise.all([record("add", 1, () => add(1)), record("add", 2, () => add(2))]);
      await record("read", null, () => total);
    },
  );
  expect(valid).toBe(false);
  expect(history.operations.map(({ invoke }) => invoke.process)).toEqual([
    0,
    1,
    expect.any(Number),
  ]);
  expect(summary).toContain("read → 2");
  expect(report).toContain("report.html");
});

test("an exception is an unknown outcome, unless it is a DefiniteFailure", async () => {
  const { history } = await recordHistory({ out }, async ({ record }) => {
    const failing = (error) => record("write", 1, () => Promise.reject(error)).catch(() => {});
    await failing(new DefiniteFailure("full"));
    await failing(new Error("timeout"));
    await record("read", null, () => null);
  });
  const ends = history.operations.map(({ completion, invoke }) => [
    invoke.process,
    completion.type,
  ]);
  expect(ends).toEqual([
    [0, "fail"],
    [0, "info"],
    [1, "ok"],
  ]);
});

test("the response to a write is not mistaken for the written value", async () => {
  const recorded = recordHistory({ out }, async ({ record }) => {
    expect(await record("write", 1, () => "OK")).toBe("OK");
    await record("cas", [1, 2], () => true);
    expect(await record("cas", [1, 3], () => false)).toBe(false);
    await record("read", null, () => 2);
  });
  await expect(recorded).toBeValid();
  const counted = recordHistory({ out, model: "counter", initial: 0 }, async ({ record }) => {
    await record("add", 3, () => 3);
    await record("add", 3, () => 6);
    await record("read", null, () => 6);
  });
  await expect(counted).toBeValid();
});

test("sequential operations of different clients belong to different sessions", async () => {
  const readBy = (client) =>
    recordHistory({ out, checkers: ["read-your-writes"] }, async ({ record }) => {
      await record("write", 1, () => "OK", { client: "writer" });
      await record("write", 2, () => "OK", { client: "writer" });
      await record("read", null, () => 1, { client });
    });
  await expect(readBy("reader")).toBeValid();
  await expect(readBy("writer")).not.toBeValid();
});
