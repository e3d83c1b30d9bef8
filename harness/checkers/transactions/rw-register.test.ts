import { describe, expect, it } from "vitest";
import { transactionProofsIn } from "../../core/verdicts/transaction-proof.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import { type RwRegisterOptions, rwRegister } from "./rw-register.ts";
import { type TxnLine, txnHistory } from "./testing/txn-lines.ts";

describe("rwRegister", () => {
  it("explains each step of a cycle and the contradiction", async () => {
    // Each of the two sees that the other has not written yet.
    const result = await check({}, together(txn(0, "r y nil, w x 1"), txn(1, "r x nil, w y 2")));
    expect(result.valid).toBe(false);
    expect(messages(result)).toEqual([
      [
        "G2-item:",
        "  T1 = [r y nil] [w x 1] (process 0, lines 1 to 3)",
        "  T2 = [r x nil] [w y 2] (process 1, lines 2 to 4)",
        "Then:",
        "  T1 comes before T2: T1 read y as nothing, and T2 wrote 2 after that, as y holds nothing before T2 or any other transaction writes it.",
        "  However, T2 comes before T1: T2 read x as nothing, and T1 wrote 1 after that, as x holds nothing before T1 or any other transaction writes it: a contradiction.",
      ].join("\n"),
    ]);
    expect(result.details).toMatchObject({
      anomalies: { "G2-item": 1 },
      not: ["update-serializable", "repeatable-read"],
      strongest: ["strong-snapshot-isolation"],
    });
    expect(transactionProofsIn(result.details)[0]?.edges).toMatchObject([
      { from: "T1", to: "T2", kind: "rw", key: "y", value: 2 },
      { from: "T2", to: "T1", kind: "rw", key: "x", value: 1 },
    ]);
  });

  it("finds no anomaly in a serial history", async () => {
    const result = await check({}, txn(0, "w x 1, w y 1"), txn(1, "r x 1, w x 2"), txn(0, "r x 2"));
    expect(result).toMatchObject({ valid: true, details: { strongest: ["strict-serializable"] } });
  });

  it("infers a version order only from the given assumptions", async () => {
    // T0 writes 1, T1 changes it to 2, and T2 reads 2 and then 1. That is stale only if 2 came after 1.
    const stale = [txn(0, "w x 1"), txn(1, "r x 1, w x 2"), txn(2, "r x 2"), txn(2, "r x 1")];
    expect(await check({ consistencyModels: ["serializable"] }, ...stale)).toMatchObject({
      valid: true,
      details: { anomalies: {}, not: ["strong-session-snapshot-isolation"] },
    });
    const result = await check({ wfrKeys: true }, ...stale);
    expect(anomalies(result)).toEqual(["G-single-process", "G-single-realtime"]);
    expect(messages(result)[0]).toContain(
      "T1 read x as 1, and T2 wrote 2 after that, as T2 read 1 and then wrote 2",
    );
  });

  it("pairs each initial read with each write, and reports when there are too many pairs", async () => {
    // One reader saw a write to y by one of the writing transactions, which is not the first to complete.
    const blind = (count: number) =>
      Array.from({ length: count }, (_, n) => [txn(n, `w x ${3 + n}`), txn(count + n, "r x nil")]);
    const among = (count: number) => {
      const first = [txn(9_001, "w x 1"), txn(9_002, "w x 2, w y 1"), txn(9_003, "r y 1, r x nil")];
      return check({}, together(...first, ...blind(count).flat()));
    };
    expect(anomalies(await among(150))).toContain("G-single");
    expect(await among(2_300)).toMatchObject({
      valid: "unknown",
      reason: expect.stringContaining("Too many reads of x missed too many writes"),
    });
  });

  it("reports and ignores an assumption that leads to cyclic versions", async () => {
    const result = await check(
      { sequentialKeys: true },
      txn(0, "w x 1"),
      txn(0, "w x 2"),
      txn(1, "r x 2"),
      txn(1, "r x 1"),
    );
    expect(messages(result)).toEqual([
      [
        "cyclic-versions: the versions of x form a cycle: their process ran T1, which wrote 1, before T2, which wrote 2; their process ran T3, which read 2, before T4, which read 1.",
        "  T1 = [w x 1] (process 0, lines 1 to 2)",
        "  T2 = [w x 2] (process 0, lines 3 to 4)",
        "  T3 = [r x 2] (process 1, lines 5 to 6)",
        "  T4 = [r x 1] (process 1, lines 7 to 8)",
      ].join("\n"),
    ]);
    const linear = await check(
      { linearizableKeys: true },
      txn(0, "w x 1"),
      txn(1, "w x 2"),
      txn(2, "r x 1"),
    );
    expect(messages(linear)[0]).toContain(
      "T1, which wrote 1, completed (line 2) before T2, which wrote 2, started (line 3)",
    );
  });

  it.each<[string, readonly (readonly TxnLine[])[]]>([
    ["G1a", [[...txn(0, "w x 1").slice(0, 1), [0, "fail", null]], txn(1, "r x 1")]],
    ["G1b", [txn(0, "w x 1, w x 2"), txn(1, "r x 1")]],
    ["garbage-read", [txn(0, "r x 7")]],
    ["missing-null", [txn(0, "r x 0"), txn(1, "w x 1")]],
    ["garbage-read", [txn(0, "w x 1"), txn(1, "w x 2, r y nil"), txn(1, "r x 0")]],
    ["internal", [txn(0, "w x 1, r x nil")]],
    ["internal", [txn(0, "w x 1"), txn(1, "r x 1, r x nil")]],
    ["future-read", [txn(0, "r x 1, w x 1")]],
    ["lost-update", [txn(0, "r x nil, w x 1"), txn(1, "r x nil, w x 2")]],
    [
      "wrong-shape",
      [
        [
          [0, "invoke", [["r", "x", null]]],
          [0, "ok", [["r", "y", 1]]],
        ],
      ],
    ],
  ])("finds %s", async (name, transactions) => {
    const result = await check({}, ...transactions);
    expect(result.valid).toBe(false);
    expect(anomalies(result)).toContain(name);
    expect(messages(result).find((message) => message.startsWith(name))).toContain("T1");
  });

  it("is unknown when a value was written twice, or when nothing committed", async () => {
    const twice = [txn(0, "w x 1"), txn(1, "w x 1"), txn(2, "r x 1")];
    expect(await check({}, ...twice)).toMatchObject({
      valid: "unknown",
      reason: expect.stringContaining("1 value was written twice"),
    });
    expect(await check({}, txn(0, "w x 1").slice(0, 1))).toMatchObject({ valid: "unknown" });
  });

  it("registers can have an initial value", async () => {
    expect(await check({ initial: 0 }, txn(0, "r x 0"))).toMatchObject({ valid: true });
  });
});

/** `"r x nil, w y 1"`: its invocation and its completion. */
function txn(process: number, text: string): readonly TxnLine[] {
  const ops = text.split(", ").map((op) => {
    const [f = "", key = "", value = ""] = op.split(" ");
    return [f, key, value === "nil" ? null : Number(value)] as const;
  });
  const asked = ops.map(([f, key, value]) => [f, key, f === "r" ? null : value]);
  return [
    [process, "invoke", asked],
    [process, "ok", ops],
  ];
}

/** All transactions start before any completes. */
function together(...transactions: readonly (readonly TxnLine[])[]): readonly TxnLine[] {
  return [0, 1].flatMap((at) => transactions.flatMap((lines) => lines.slice(at, at + 1)));
}

function check(
  options: RwRegisterOptions,
  ...transactions: readonly (readonly TxnLine[])[]
): Promise<CheckerResult> {
  return rwRegister(options).check(txnHistory(transactions.flat()), {
    timeoutMs: 10_000,
    memoryMb: 512,
  });
}

function messages({ findings = [] }: CheckerResult): readonly string[] {
  return findings.map(({ message }) => message);
}

function anomalies({ findings = [] }: CheckerResult): readonly string[] {
  return [...new Set(findings.map(({ anomaly }) => anomaly))];
}
