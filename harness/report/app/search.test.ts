import { describe, expect, it } from "vitest";
import { tableOf } from "../testing/tables.ts";
import { matches } from "./search.ts";

const table = tableOf(
  [
    { fromS: 0, toS: 1, f: "write", key: "k1", value: 7, node: "n1" },
    { fromS: 1, toS: 2, f: "read", key: "k1", node: "n2", process: 3 },
    { fromS: 2, toS: 3, f: "read", key: "k10", node: "n2", outcome: "fail" },
    { fromS: 3, toS: null, f: "write", key: "k2", value: "seven" },
  ],
  5,
);

function found(query: string): readonly number[] {
  return [...(matches(table, query) ?? [])].flatMap((bit, row) => (bit === 1 ? [row] : []));
}

describe("the operation filter", () => {
  it("requires every free-text term to match", () => {
    expect(found("write")).toEqual([0, 3]);
    expect(found("WRITE seven")).toEqual([3]);
    expect(found("k1")).toEqual([0, 1, 2]);
  });

  it("matches fields and outcomes exactly", () => {
    expect(found("key:k1")).toEqual([0, 1]);
    expect(found("f:read node:n2 process:3")).toEqual([1]);
    expect(found("is:fail")).toEqual([2]);
    expect(found("is:open")).toEqual([3]);
    expect(found("is:nonsense")).toEqual([]);
  });

  it("supports negated terms", () => {
    expect(found("-f:read")).toEqual([0, 3]);
    expect(found("key:k1 -read")).toEqual([0]);
  });

  it("returns null for an empty or incomplete query", () => {
    expect(matches(table, "  ")).toBeNull();
    expect(matches(table, "-")).toBeNull();
  });
});
