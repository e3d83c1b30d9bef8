import { z } from "zod";
import type { ProcessId } from "../ids.ts";
import type { Json, JsonObject } from "../values/json.ts";

/**
 * Why one transaction precedes another: it wrote first (ww), the other read its write (wr), it missed the other's write
 * (rw), the same process ran it first, or it completed before the other started.
 */
export const TRANSACTION_EDGE_KINDS = ["ww", "wr", "rw", "process", "realtime"] as const;
export type TransactionEdgeKind = (typeof TRANSACTION_EDGE_KINDS)[number];

/** A transaction in a counterexample. */
export type ProofNode = {
  /** `T1`, `T2`, ... in order of first mention. */
  readonly name: string;
  /** Null for the initial state. */
  readonly process: ProcessId | null;
  /** The index of its invocation's line. */
  readonly index: number | null;
  /** The index of its completion's line. Null if it never completed. */
  readonly completedIndex: number | null;
  readonly outcome: "ok" | "info" | "fail";
  /** Its micro-operations: `["r", key, value]`, `["append", key, value]`, `["w", key, value]`. */
  readonly ops: readonly Json[];
};

/** A dependency between two transactions, identified by name. */
export type ProofEdge = {
  readonly from: string;
  readonly to: string;
  readonly kind: TransactionEdgeKind;
  /** Null for process and realtime edges. */
  readonly key: Json;
  /** The value that `to` wrote (ww, rw) or read from `from` (wr). Null for process and realtime edges. */
  readonly value: Json;
  /** One clause, without a period. */
  readonly reason: string;
};

/** The counterexample for one anomaly. docs/transactions.md describes the format. */
export type TransactionProof = {
  readonly anomaly: string;
  readonly nodes: readonly ProofNode[];
  /** In cycle order. Empty if the anomaly is not a cycle. */
  readonly edges: readonly ProofEdge[];
  /** One sentence. */
  readonly contradiction: string;
  /** The graph in Graphviz DOT format. */
  readonly dot: string;
};

const json = z.json() as z.ZodType<Json>;
const proofsSchema = z.object({
  proofs: z.array(
    z.object({
      anomaly: z.string(),
      nodes: z.array(
        z.object({
          name: z.string(),
          process: z.number().nullable(),
          index: z.number().nullable(),
          completedIndex: z.number().nullable(),
          outcome: z.enum(["ok", "info", "fail"]),
          ops: z.array(json),
        }),
      ),
      edges: z.array(
        z.object({
          from: z.string(),
          to: z.string(),
          kind: z.enum(TRANSACTION_EDGE_KINDS),
          key: json,
          value: json,
          reason: z.string(),
        }),
      ),
      contradiction: z.string(),
      dot: z.string(),
    }),
  ),
});

/** The counterexamples in a transaction checker's details, if any. */
export function transactionProofsIn(details: JsonObject | undefined): readonly TransactionProof[] {
  const parsed = proofsSchema.safeParse(details);
  return parsed.success ? parsed.data.proofs : [];
}

/** Serializes counterexamples for a checker's details. */
export function proofDetails(proofs: readonly TransactionProof[]): JsonObject {
  return { proofs };
}
