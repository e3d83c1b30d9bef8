import { describe, expect, it } from "vitest";
import type { Json } from "../../core/values/json.ts";
import { failingRun } from "../testing/fixtures.ts";
import { at, historyOf } from "../testing/synthetic-run.ts";
import { boundsChartOf } from "./bounds-chart.ts";

function call(f: string, from: number, invoked: Json, returned: Json, type: "ok" | "info" = "ok") {
  const base = { process: Math.round(from), f, key: "k" };
  return [
    { ...base, type: "invoke" as const, value: invoked, time: at(from) },
    { ...base, type, value: returned, time: at(from + 0.5) },
  ];
}

describe("a bounds chart", () => {
  it("shows the allowed range of a set's size", () => {
    const history = historyOf([
      ...call("add", 1, 7, 7),
      ...call("add", 2, 8, 8, "info"),
      ...call("read", 3, null, []),
    ]);
    expect(boundsChartOf(history, "k")).toEqual({
      title: "Set size of key k: reads and allowed range",
      bounds: [
        [0, 0, 0],
        [1e6, 0, 1],
        [1.5e6, 1, 1],
        [2e6, 1, 2],
      ],
      labels: ["lower bound", "upper bound"],
      seen: [],
      wrong: [[3e6, 0]],
    });
  });

  it("sums counters, including negative adds, and totals bank accounts", () => {
    const counter = historyOf([...call("add", 1, -3, -3), ...call("read", 2, null, -3)]);
    expect(boundsChartOf(counter, undefined)?.bounds.at(-1)).toEqual([1.5e6, -3, -3]);
    const bank = historyOf([
      ...call("read", 1, null, { a: 9, b: 10 }),
      ...call("transfer", 2, { from: "a", to: "b", amount: 1 }, null),
      ...call("read", 3, null, { a: 9, b: 11 }),
    ]);
    // The expected total must not be taken from the first read, which can be invalid.
    expect(boundsChartOf(bank, undefined)).toMatchObject({
      bounds: [[0, 20, 20]],
      seen: [[3e6, 20]],
      wrong: [[1e6, 19]],
    });
  });

  it("shows a queue's enqueues, dequeues and invalid elements", () => {
    const out = (from: number, element: Json) => call("dequeue", from, null, element);
    const history = historyOf([
      ...[1, 2, 3, 4].flatMap((element) => call("enqueue", element, element, element)),
      // Element 5 is neither acknowledged nor dequeued.
      ...call("enqueue", 5, 5, 5, "info"),
      ...out(6, 1),
      ...out(7, 3),
      ...out(8, 2),
      ...out(9, 3),
      ...out(10, 99),
      // Element 4 was never dequeued.
      ...out(20, null),
    ]);
    expect(boundsChartOf(history, "k")).toEqual({
      title: "Queue elements of key k: enqueues and dequeues",
      labels: ["dequeued", "enqueued"],
      bounds: [
        [0, 0, 0],
        ...[1, 2, 3, 4].map((n) => [n * 1e6, 0, n]),
        ...[6.5, 7.5, 8.5].map((end, n) => [end * 1e6, n + 1, 4]),
      ],
      seen: [
        [6.5e6, 1],
        [7.5e6, 3],
        [8.5e6, 2],
      ],
      wrong: [
        [9.5e6, 3],
        [10.5e6, 0],
        [4e6, 4],
      ],
    });
  });

  it("marks an element as lost if a later one was dequeued, even without an empty dequeue", () => {
    const puts = [1, 2].flatMap((element) => call("enqueue", element, element, element));
    const history = historyOf([...puts, ...call("dequeue", 3, null, 2)]);
    expect(boundsChartOf(history, "k")).toMatchObject({ seen: [[3.5e6, 2]], wrong: [[1e6, 1]] });
    // An indeterminate dequeue may have taken the element.
    const [invoke, end] = call("dequeue", 2.6, null, null, "info");
    for (const extra of [{ observed: 1 }, {}]) {
      const excused = [...puts, invoke, { ...end, ...extra }, ...call("dequeue", 3.2, null, 2)];
      expect(boundsChartOf(historyOf(excused as never), "k")?.wrong).toEqual([]);
    }
  });

  it("is null for registers", () => {
    expect(boundsChartOf(failingRun().history, undefined)).toBeNull();
  });
});
