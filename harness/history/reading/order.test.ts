import { expect, test } from "vitest";
import { historyIn } from "./read-history.ts";

function read(...lines: readonly (readonly [process: number, type: string, time: number])[]) {
  const text = lines.map(([process, type, time]) =>
    JSON.stringify({ process, type, time, f: "read", value: null }),
  );
  const { facts, ops } = historyIn(text.join("\n"), "some.file");
  return { lines: ops.map((op) => op.line ?? op.index + 1), told: facts.setAside };
}

test("lines written at completion are ordered by time", () => {
  const { lines, told } = read([0, "invoke", 30], [0, "ok", 60], [1, "invoke", 40], [1, "ok", 50]);
  expect(lines).toEqual([1, 3, 4, 2]);
  expect(told).toMatchObject([{ what: "position of a line", count: 2, firstLine: 3 }]);
});

test("clocks that jitter by microseconds change nothing", () => {
  const { lines, told } = read(
    ...([
      [0, "invoke", 0],
      [1, "invoke", 5_000_000],
      [0, "ok", 4_999_000],
    ] as const),
    ...([[1, "ok", 9_000_000]] as const),
  );
  expect(lines).toEqual([1, 2, 3, 4]);
  expect(told).toEqual([]);
});

test("times that go backward within a process are ignored and reported", () => {
  const { lines, told } = read([0, "invoke", 9_000_000], [0, "ok", 2_000_000]);
  expect(lines).toEqual([1, 2]);
  expect(told).toMatchObject([{ what: "time of a line", count: 1 }]);
});

test("at equal times, invocations come before completions", () => {
  const { lines } = read(
    [0, "invoke", 0],
    [0, "ok", 20],
    [1, "invoke", 20],
    [1, "ok", 10_000_000],
    [2, "invoke", 10],
    [2, "ok", 20],
  );
  expect(lines).toEqual([1, 5, 3, 2, 6, 4]);
});
