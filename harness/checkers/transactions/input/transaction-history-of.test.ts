import { describe, expect, it } from "vitest";
import type { Json } from "../../../core/values/json.ts";
import { type TxnLine, txnHistory } from "../testing/txn-lines.ts";
import { FAIL, INFO, NIL, NO_WRITE, OK, UNKNOWN } from "./transaction-history.ts";
import { transactionHistoryOf } from "./transaction-history-of.ts";

describe("transactionHistoryOf", () => {
  it("stores transactions as columns, with numbered operations, keys and versions", () => {
    const history = txnHistory([
      [
        0,
        "invoke",
        [
          ["append", "x", 1],
          ["r", "x", null],
        ],
      ],
      [
        0,
        "ok",
        [
          ["append", "x", 1],
          ["r", "x", [1]],
        ],
      ],
      [
        1,
        "invoke",
        [
          ["r", "x", null],
          ["append", "y", 1],
        ],
      ],
      [1, "info", null],
      [2, "invoke", [["append", "x", 2]]],
      [2, "fail", null],
    ]);
    const made = transactionHistoryOf(history, "list-append");
    expect(made.transactionCount).toBe(3);
    expect([...made.outcomes]).toEqual([OK, INFO, FAIL]);
    expect([...made.firstOps]).toEqual([0, 2, 4, 5]);
    expect([...made.opVersions]).toEqual([0, 0, UNKNOWN, 1, 2]);
    expect(made.versionValues).toEqual([1, 1, 2]);
    expect([...made.versionKeys].map((key) => made.keys[key])).toEqual(["x", "y", "x"]);
    expect([...made.versionWriters]).toEqual([0, 3, 4]);
    expect([...made.completedAt]).toEqual([1, Infinity, 5]);
  });

  it("lets prefixes of one list share their elements", () => {
    const lists = [[1, 2], [1], [1, 2, 3], [2], []];
    const history = txnHistory([
      ...lists.flatMap((list): TxnLine[] => [
        [0, "invoke", [["r", "x", null]]],
        [0, "ok", [["r", "x", list]]],
      ]),
    ]);
    const { elements, listLengths, listStarts, versionValues, versionWriters } =
      transactionHistoryOf(history, "list-append");
    const read = lists.map((_, op) => {
      const start = listStarts[op] ?? 0;
      return [...elements.subarray(start, start + (listLengths[op] ?? 0))];
    });
    expect(read.map((list) => list.map((version) => versionValues[version]))).toEqual(lists);
    expect(listStarts[1]).toBe(listStarts[0]);
    expect([...versionWriters]).toEqual([NO_WRITE, NO_WRITE, NO_WRITE]);
  });

  it("accepts any JSON value in a register", () => {
    const history = txnHistory([
      [
        0,
        "invoke",
        [
          ["w", "x", [1]],
          ["r", "y", null],
        ],
      ],
      [
        0,
        "ok",
        [
          ["w", "x", [1]],
          ["r", "y", null],
        ],
      ],
      [1, "invoke", [["r", "x", null]]],
      [1, "ok", [["r", "x", [1]]]],
    ]);
    expect([...transactionHistoryOf(history, "rw-register").opVersions]).toEqual([0, NIL, 0]);
  });

  it("reports successful transactions that have no read results", () => {
    const made = transactionHistoryOf(
      txnHistory([
        [0, "invoke", [["append", "x", 1]]],
        [0, "ok", null],
        [0, "invoke", [["r", "x", null]]],
        [0, "ok", null],
      ]),
      "list-append",
    );
    expect([...made.opVersions]).toEqual([0, UNKNOWN]);
    expect(made.wrongShapes).toEqual([]);
    expect(made.setAside).toMatchObject([{ count: 1, firstLine: 3, mayHide: true }]);
  });

  it("reports responses that do not match their requests", () => {
    const asked = [
      ["r", "x", null],
      ["append", "x", 1],
    ];
    const replies: Json[] = [
      [],
      [
        ["r", "y", []],
        ["append", "x", 1],
      ],
      [
        ["r", "x", 7],
        ["append", "x", 2],
      ],
    ];
    const history = txnHistory([
      ...replies.flatMap((reply, process): TxnLine[] => [
        [process, "invoke", asked],
        [process, "ok", reply],
      ]),
    ]);
    const made = transactionHistoryOf(history, "list-append");
    expect(
      made.wrongShapes.map(({ problem, transaction }) => `${transaction}: ${problem}`),
    ).toEqual([
      "0: the response [] does not match the 2 micro-operations of the request",
      '1: the response ["r","y",[]] does not match the request ["r","x",null]',
      '2: the response ["r","x",7] does not match the request ["r","x",null]',
      '2: the response ["append","x",2] does not match the request ["append","x",1]',
    ]);
    expect(made.duplicateWrites).toEqual([
      [1, 3],
      [1, 5],
    ]);
  });

  it("rejects a value that is not a transaction of this kind", () => {
    const history = txnHistory([[0, "invoke", [["w", "x", 1]]]]);
    expect(() => transactionHistoryOf(history, "list-append")).toThrow(
      /line 1: \["w","x",1\] is not a valid list-append micro-operation/,
    );
  });
});
