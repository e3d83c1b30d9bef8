import type { Anomalies } from "../../../core/verdicts/checker.ts";

const PLAIN: Anomalies = {
  "garbage-read": "A transaction read a value that was never written.",
  "missing-null": "A register that was never written must be read as null.",
  "wrong-shape": "A response does not match the micro-operations of its request.",
  "duplicate-elements": "A list contains an element twice, although it was appended only once.",
  "incompatible-order":
    "Two reads of a list disagree on its order: neither is a prefix of the other.",
  internal: "A read contradicts an earlier read or write of the same transaction.",
  "fractured-read": "A transaction saw some writes of another transaction and missed the rest.",
  "dirty-update": "A committed transaction built on a write of an aborted transaction.",
  "lost-update":
    "Transactions updated the same version of a key without seeing each other's writes.",
  "cyclic-versions": "The observed order of one key's versions contains a cycle.",
  "nonmonotonic-read":
    "Reads in one transaction or session saw other transactions in contradictory orders.",
  "causality-violation":
    "A transaction was visible while a transaction that it depends on was not.",
  "no-order-of-writes": "No order of the writes explains what all transactions read.",
  "predicate-read-miss":
    "A predicate read omitted a row, although every version of that row matches.",
  "predicate-mismatch": "A predicate read returned a row that does not match the predicate.",
  "missing-row": "A read did not return a row that existed throughout the read.",
  "duplicate-row": "A read returned the same row twice.",
  phantom: "A row appeared or vanished between two reads of one transaction.",
  G1a: "Aborted read: a transaction read a write of a transaction that never committed.",
  G1b: "Intermediate read: a transaction read a value that its writer overwrote before committing.",
};

/** The cycles of Adya, "Weak consistency", 1999, chapter 3. */
const CYCLES: Anomalies = {
  G0: "Write cycle: transactions overwrote each other's writes, so each would have to precede the others.",
  G1c: "Circular information flow: transactions read or overwrote each other's writes in a cycle.",
  "G-single":
    "A transaction saw some writes of other transactions but missed a write that precedes them.",
  "G-nonadjacent": "Transactions saw writes in orders that contradict each other.",
  "G2-item":
    "Transactions acted on values that others were overwriting: each missed a write of the next.",
  "G-single-predicate":
    "A transaction depends on another one, but its predicate read missed a row that the other wrote.",
  "G-nonadjacent-predicate": "Predicate reads saw writes in orders that contradict each other.",
  G2: "Each transaction missed a write of the next, and at least one missed a row that matches its predicate.",
};

/** Elle's suffixes for cycles that include process order or real-time order. */
const SUFFIXES = [
  ["", ""],
  ["-process", " The cycle includes the order in which one client ran its transactions."],
  [
    "-realtime",
    " The cycle includes real-time order: one transaction completed before another started.",
  ],
] as const;

/** The anomalies that the transaction checkers report. */
export const TRANSACTION_ANOMALIES: Anomalies = {
  ...PLAIN,
  ...Object.fromEntries(
    Object.entries(CYCLES).flatMap(([name, meaning]) =>
      SUFFIXES.map(([suffix, remark]) => [`${name}${suffix}`, `${meaning}${remark}`]),
    ),
  ),
};
