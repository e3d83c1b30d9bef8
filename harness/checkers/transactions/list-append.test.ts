import { describe, expect, it } from "vitest";
import type { Json } from "../../core/values/json.ts";
import { failuresIn } from "../../core/verdicts/named-failure.ts";
import { transactionProofsIn } from "../../core/verdicts/transaction-proof.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import { withoutKnownFailures } from "../run/known-failures.ts";
import { type ListAppendOptions, listAppend } from "./list-append.ts";
import { modelNamed } from "./models.ts";
import { type TxnLine, txnHistory } from "./testing/txn-lines.ts";
import { WRITE_SKEW } from "./testing/write-skew.ts";

describe("listAppend", () => {
  it("explains each step of a cycle and the contradiction", async () => {
    // Two transactions read the same list, and both append to it: one of them did not see the other.
    const result = await check(
      [
        0,
        "invoke",
        [
          ["r", "x", null],
          ["append", "x", 1],
        ],
      ],
      [
        1,
        "invoke",
        [
          ["r", "x", null],
          ["append", "x", 2],
        ],
      ],
      [
        0,
        "ok",
        [
          ["r", "x", []],
          ["append", "x", 1],
        ],
      ],
      [
        1,
        "ok",
        [
          ["r", "x", []],
          ["append", "x", 2],
        ],
      ],
      [0, "invoke", [["r", "x", null]]],
      [0, "ok", [["r", "x", [1, 2]]]],
    );
    expect(result.valid).toBe(false);
    expect(messages(result)).toEqual([
      [
        "lost-update: T1 and T2 all read x as [] and then appended to it: none of them saw another's append.",
        "  T1 = [r x []] [append x 1] (process 0, lines 1 to 3)",
        "  T2 = [r x []] [append x 2] (process 1, lines 2 to 4)",
      ].join("\n"),
      [
        "G-single:",
        "  T1 = [r x []] [append x 2] (process 1, lines 2 to 4)",
        "  T2 = [r x []] [append x 1] (process 0, lines 1 to 3)",
        "  T3 = [r x [1 2]] (process 0, lines 5 to 6)",
        "Then:",
        "  T1 comes before T2: T1 read x as [], which does not show T2's append of 1, which comes later in T3's read of [1 2].",
        "  However, T2 comes before T1: T1 appended 2 to x after T2's 1, as T3's read of [1 2] shows: a contradiction.",
      ].join("\n"),
    ]);
    expect(result.details).toMatchObject({ anomalies: { "lost-update": 1, "G-single": 1 } });
    expect(result.findings?.[0]).toMatchObject({ key: "x", ops: [0, 1, 2, 3] });
  });

  it("counts no anomaly that the model allows as a failure, also once the others are known", async () => {
    const result = await checkFor(["read-committed"], ...WRITE_SKEW, ...read("z", [9]));
    expect(anomalies(result)).toContain("G2-item");
    expect(failuresIn(result).map((it) => it.anomaly)).toEqual(["garbage-read"]);
    expect(withoutKnownFailures({ result }, ["garbage-read"]).results.result.valid).toBe(true);
  });

  it("returns each counterexample as data: transactions, edges with reasons, and a DOT graph", async () => {
    const { details } = await check(...append("x", 1), ...read("x", []));
    const [proof] = transactionProofsIn(details);
    expect(proof).toMatchObject({
      anomaly: "G-single-realtime",
      nodes: [
        {
          name: "T1",
          process: 9,
          index: 2,
          completedIndex: 3,
          outcome: "ok",
          ops: [["r", "x", []]],
        },
        { name: "T2", process: 8, index: 0, completedIndex: 1, ops: [["append", "x", 1]] },
      ],
      edges: [
        { from: "T1", to: "T2", kind: "rw", key: "x", value: 1 },
        { from: "T2", to: "T1", kind: "realtime", key: null, value: null },
      ],
      contradiction: "T1 would have to come before itself.",
    });
    expect(proof?.edges[1]?.reason).toBe("T2 completed (line 2) before T1 started (line 3)");
    expect(proof?.dot).toContain('"T1" -> "T2" [label="rw x"');
    expect(proof?.dot).toContain("T2 (process 8)\\nappend x 1");
  });

  it("finds no anomaly in a serial history", async () => {
    const result = await check(
      [0, "invoke", [["append", "x", 1]]],
      [0, "ok", [["append", "x", 1]]],
      [
        1,
        "invoke",
        [
          ["r", "x", null],
          ["append", "y", 1],
        ],
      ],
      [1, "info", null],
      [
        2,
        "invoke",
        [
          ["r", "x", null],
          ["r", "y", null],
        ],
      ],
      [
        2,
        "ok",
        [
          ["r", "x", [1]],
          ["r", "y", null],
        ],
      ],
    );
    expect(result).toMatchObject({
      valid: true,
      details: { not: [], strongest: ["strict-serializable"] },
    });
  });

  it("checks the requested models: write skew violates serializability but not snapshot isolation", async () => {
    expect((await checkFor(["serializable"], ...WRITE_SKEW)).valid).toBe(false);
    expect(await checkFor(["snapshot-isolation"], ...WRITE_SKEW)).toMatchObject({
      valid: true,
      details: {
        not: ["update-serializable", "repeatable-read"],
        strongest: ["strong-snapshot-isolation"],
      },
    });
  });

  it("finds a read that is stale only in real time", async () => {
    const stale: readonly TxnLine[] = [
      [0, "invoke", [["append", "x", 1]]],
      [0, "ok", [["append", "x", 1]]],
      [1, "invoke", [["r", "x", null]]],
      [1, "ok", [["r", "x", []]]],
    ];
    expect((await checkFor(["serializable"], ...stale)).valid).toBe(true);
    const result = await check(...stale);
    expect(messages(result).join()).toContain("T2 completed (line 2) before T1 started (line 3)");
    expect(anomalies(result)).toEqual(["G-single-realtime"]);
  });

  it.each<[string, readonly TxnLine[]]>([
    ["G1a", [[0, "invoke", [["append", "x", 1]]], [0, "fail", null], ...read("x", [1])]],
    [
      "dirty-update",
      [
        [0, "invoke", [["append", "x", 1]]],
        [0, "fail", null],
        ...append("x", 2),
        ...read("x", [1, 2]),
      ],
    ],
    [
      "G1b",
      [
        [
          0,
          "invoke",
          [
            ["append", "x", 1],
            ["append", "x", 2],
          ],
        ],
        [0, "info", null],
        ...read("x", [1]),
      ],
    ],
    ["garbage-read", read("x", [7])],
    ["duplicate-elements", [...append("x", 1), ...read("x", [1, 1])]],
    [
      "incompatible-order",
      [...append("x", 1), ...append("x", 2), ...read("x", [1, 2]), ...read("x", [2])],
    ],
    [
      "internal",
      [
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
            ["r", "x", []],
          ],
        ],
      ],
    ],
    [
      "future-read",
      [
        [
          0,
          "invoke",
          [
            ["r", "x", null],
            ["append", "x", 1],
          ],
        ],
        [
          0,
          "ok",
          [
            ["r", "x", [1]],
            ["append", "x", 1],
          ],
        ],
      ],
    ],
    [
      "wrong-shape",
      [
        [0, "invoke", [["r", "x", null]]],
        [0, "ok", [["r", "x", "many"]]],
      ],
    ],
  ])("finds %s", async (name, lines) => {
    const result = await check(...lines);
    expect(result.valid).toBe(false);
    expect(anomalies(result)).toContain(name);
    expect(messages(result).find((message) => message.startsWith(name))).toContain("T1");
  });

  it("reports forbidden anomalies first, because the first finding labels the run", async () => {
    const update = (value: number): Json => [
      ["r", "z", null],
      ["append", "z", value],
    ];
    const lines: readonly TxnLine[] = [
      [
        1,
        "invoke",
        [
          ["append", "x", 1],
          ["r", "y", null],
        ],
      ],
      [
        2,
        "invoke",
        [
          ["append", "y", 1],
          ["r", "x", null],
        ],
      ],
      [
        1,
        "ok",
        [
          ["append", "x", 1],
          ["r", "y", [1]],
        ],
      ],
      [
        2,
        "ok",
        [
          ["append", "y", 1],
          ["r", "x", [1]],
        ],
      ],
      [8, "invoke", update(8)],
      [9, "invoke", update(9)],
      [8, "ok", update(8)],
      [9, "ok", update(9)],
    ];
    expect(anomalies(await checkFor(["strict-serializable"], ...lines))[0]).toBe("lost-update");
    const { details, findings = [] } = await checkFor(["read-committed"], ...lines);
    expect(findings[0]?.anomaly).toBe("G1c");
    expect(details).toMatchObject({ proofs: findings.map(({ anomaly }) => ({ anomaly })) });
  });

  it("is unknown when a value was appended twice, or when nothing committed", async () => {
    expect(await check(...append("x", 1), ...append("x", 1))).toMatchObject({
      valid: "unknown",
      reason: expect.stringContaining("1 was appended to x twice (lines 1, 3)"),
    });
    expect(await check([0, "invoke", [["append", "x", 1]]])).toMatchObject({ valid: "unknown" });
  });

  it("counts an unread append of an indeterminate transaction if another of its appends was read", async () => {
    const both = [
      ["append", "x", 1],
      ["append", "y", 1],
    ];
    const seen = [
      ["r", "y", [1]],
      ["r", "x", []],
    ];
    const result = await check([8, "invoke", both], [8, "info", both], ...transaction(9, seen));
    expect(anomalies(result)).toEqual(["G-single"]);
  });

  it("allows reading a rolled-back write under read uncommitted", async () => {
    const lines = [
      [
        8,
        "invoke",
        [
          ["append", "x", 1],
          ["append", "y", 1],
        ],
      ],
      [
        7,
        "invoke",
        [
          ["append", "x", 2],
          ["append", "y", 2],
        ],
      ],
      [
        8,
        "info",
        [
          ["append", "x", 1],
          ["append", "y", 1],
        ],
      ],
      [
        7,
        "ok",
        [
          ["append", "x", 2],
          ["append", "y", 2],
        ],
      ],
      ...read("x", [1, 2]),
      ...read("y", [2]),
    ] as const;
    expect(await checkFor(["read-uncommitted"], ...lines)).toMatchObject({ valid: true });
    expect(anomalies(await check(...lines))).toContain("G-single");
  });

  it("pairs each read of a last value with each unread append", async () => {
    const result = await check(...blindReads(150));
    expect(anomalies(result)).toContain("G-single");
  });

  it("reports when there are too many pairs to check", async () => {
    const result = await check(...blindReads(2_300));
    expect(result).toMatchObject({
      valid: "unknown",
      reason: expect.stringContaining("Too many reads of x missed too many writes"),
    });
  });

  it("keeps a key that looks like a line number, and refers to operations by identity", async () => {
    const { findings } = await check(...append("line 1", 1), ...read("line 1", []));
    expect(findings?.[0]?.message).toContain("T2 = [append line 1 1] (process 8, lines 1 to 2)");
    expect(findings?.[0]?.messageParts).toContainEqual({ text: "lines 1 to 2", ops: [0, 1] });
  });

  it("knows Jepsen's other names of models", () => {
    expect(modelNamed("PL-3")).toBe("serializable");
    expect(modelNamed("no-such-model")).toBeUndefined();
  });
});

function append(key: string, value: number): readonly TxnLine[] {
  return [
    [8, "invoke", [["append", key, value]]],
    [8, "ok", [["append", key, value]]],
  ];
}

function read(key: string, list: readonly number[]): readonly TxnLine[] {
  return [
    [9, "invoke", [["r", key, null]]],
    [9, "ok", [["r", key, list]]],
  ];
}

/** The completion has the same value as the invocation. */
function transaction(process: number, operations: Json): readonly TxnLine[] {
  return [
    [process, "invoke", operations],
    [process, "ok", operations],
  ];
}

/**
 * Concurrent appends to x, and the same number of reads that miss them. One reader saw a write to y by one of the
 * appending transactions, which is not the first to complete.
 */
function blindReads(count: number): readonly TxnLine[] {
  const transactions: Json[] = [
    [["append", "x", 1]],
    [
      ["append", "x", 2],
      ["append", "y", 1],
    ],
    [
      ["r", "y", [1]],
      ["r", "x", []],
    ],
  ];
  for (let n = 0; n < count; n++) transactions.push([["append", "x", 3 + n]], [["r", "x", []]]);
  return (["invoke", "ok"] as const).flatMap((type) =>
    transactions.map((operations, process): TxnLine => [process, type, operations]),
  );
}

function check(...lines: readonly TxnLine[]): Promise<CheckerResult> {
  return listAppend().check(txnHistory(lines), { timeoutMs: 10_000, memoryMb: 512 });
}

function checkFor(
  consistencyModels: NonNullable<ListAppendOptions["consistencyModels"]>,
  ...lines: readonly TxnLine[]
): Promise<CheckerResult> {
  const checker = listAppend({ consistencyModels });
  return checker.check(txnHistory(lines), { timeoutMs: 10_000, memoryMb: 512 });
}

function messages({ findings = [] }: CheckerResult): readonly string[] {
  return findings.map(({ message }) => message);
}

function anomalies({ findings = [] }: CheckerResult): readonly string[] {
  return [...new Set(findings.map(({ anomaly }) => anomaly))];
}
