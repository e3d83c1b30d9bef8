import type { TransactionModel } from "../../core/verdicts/consistency.ts";
import type { AnomalyName } from "./anomalies/anomaly.ts";

/** Classes of anomalies that models forbid as a whole. */
export type AnomalyClass = "G1" | "G1-process" | "G1-realtime";

/** Each anomaly with the anomalies that it implies (Adya 1999; Elle's table). */
export const IMPLIED: Readonly<
  Record<AnomalyName | AnomalyClass, readonly (AnomalyName | AnomalyClass)[]>
> = {
  "wrong-shape": [],
  "garbage-read": [],
  "missing-null": [],
  "duplicate-elements": [],
  "incompatible-order": ["G1a"],
  "dirty-update": ["G1a"],
  "future-read": ["G1c"],
  "fractured-read": ["G-single"],
  "lost-update": ["G2-item"],
  "cyclic-versions": [],
  internal: [],
  G1a: ["G1"],
  G1b: ["G1"],
  G1: ["G1-process"],
  "G1-process": ["G1-realtime"],
  "G1-realtime": [],
  G0: ["G1c", "G0-process"],
  "G0-process": ["G1c-process", "G0-realtime"],
  "G0-realtime": ["G1c-realtime"],
  G1c: ["G1", "G1c-process"],
  "G1c-process": ["G1-process", "G1c-realtime"],
  "G1c-realtime": ["G1-realtime"],
  "G-single": ["G-nonadjacent", "G-single-process"],
  "G-single-process": ["G-nonadjacent-process", "G-single-realtime"],
  "G-single-realtime": ["G-nonadjacent-realtime"],
  "G-nonadjacent": ["G2-item", "G-nonadjacent-process"],
  "G-nonadjacent-process": ["G2-item-process", "G-nonadjacent-realtime"],
  "G-nonadjacent-realtime": ["G2-item-realtime"],
  "G2-item": ["G2-item-process"],
  "G2-item-process": ["G2-item-realtime"],
  "G2-item-realtime": [],
  "predicate-read-miss": [],
  "predicate-mismatch": [],
  "missing-row": [],
  "duplicate-row": [],
  phantom: ["G-single-predicate"],
  "G-single-predicate": ["G-nonadjacent-predicate"],
  "G-single-predicate-process": ["G-nonadjacent-predicate-process"],
  "G-single-predicate-realtime": ["G-nonadjacent-predicate-realtime"],
  "G-nonadjacent-predicate": [],
  "G-nonadjacent-predicate-process": [],
  "G-nonadjacent-predicate-realtime": [],
  G2: [],
  "G2-process": [],
  "G2-realtime": [],
};

interface Model {
  /** The model's other names in Jepsen and Elle. */
  readonly alsoCalled?: readonly string[];
  /** The weaker models that this model directly implies. */
  readonly implies: readonly TransactionModel[];
  /** The anomalies that it forbids in addition to those that the implied models forbid. */
  readonly forbids: readonly (AnomalyName | AnomalyClass)[];
}

/** All models, as Elle orders them. */
export const LATTICE: Readonly<Record<TransactionModel, Model>> = {
  "strict-serializable": {
    alsoCalled: ["strong-serializable", "PL-SS"],
    implies: ["strong-session-serializable", "strong-snapshot-isolation"],
    forbids: ["G1c-realtime", "G2-item-realtime", "G2-realtime"],
  },
  "strong-session-serializable": {
    alsoCalled: ["session-serializable"],
    implies: ["serializable", "strong-session-snapshot-isolation"],
    forbids: ["G1-process", "G2-item-process", "G2-process"],
  },
  "strong-snapshot-isolation": {
    implies: ["strong-session-snapshot-isolation", "strong-read-committed"],
    forbids: ["G-nonadjacent-realtime", "G-nonadjacent-predicate-realtime"],
  },
  serializable: {
    // Values identify versions here, so view serializability and conflict serializability coincide.
    alsoCalled: ["PL-3", "conflict-serializable", "view-serializable", "1SR"],
    implies: ["repeatable-read", "snapshot-isolation", "update-serializable"],
    forbids: ["internal", "G2"],
  },
  "strong-session-snapshot-isolation": {
    implies: ["snapshot-isolation", "strong-session-read-committed"],
    forbids: ["G-nonadjacent-process", "G-nonadjacent-predicate-process"],
  },
  "snapshot-isolation": {
    alsoCalled: ["PL-SI"],
    implies: [
      "forward-consistent-view",
      "monotonic-snapshot-read",
      "parallel-snapshot-isolation",
      "prefix",
    ],
    forbids: ["G-nonadjacent", "G-nonadjacent-predicate"],
  },
  "repeatable-read": {
    alsoCalled: ["PL-2.99"],
    implies: ["cursor-stability", "monotonic-atomic-view"],
    forbids: ["G2-item", "lost-update", "internal"],
  },
  "update-serializable": {
    alsoCalled: ["PL-3U"],
    implies: ["forward-consistent-view"],
    forbids: [],
  },
  "parallel-snapshot-isolation": {
    implies: ["causal-cerone", "update-atomic"],
    forbids: ["G-single", "G-single-predicate"],
  },
  /**
   * Under prefix, transactions see a prefix of the commit order (Cerone, Bernardi and Gotsman, CONCUR 2015). It forbids
   * cycles in which every rw edge directly follows a wr edge, but no anomaly name covers only those. A long fork (wr rw
   * wr rw) is a G-nonadjacent, but so is ww rw ww rw, which prefix permits: all four transactions may have seen only
   * the initial state. Forbidding G-nonadjacent would also reject lost updates (ww rw), which prefix permits. So the
   * complete check (complete/rules.ts) decides prefix instead.
   */
  prefix: { implies: ["causal-cerone"], forbids: [] },
  "forward-consistent-view": { alsoCalled: ["PL-FCV"], implies: ["consistent-view"], forbids: [] },
  "consistent-view": {
    alsoCalled: ["PL-2+"],
    implies: ["cursor-stability", "monotonic-view"],
    forbids: ["G-single", "G-single-predicate", "internal"],
  },
  "update-atomic": {
    alsoCalled: ["ROLA"],
    implies: ["read-atomic"],
    forbids: ["lost-update"],
  },
  "causal-cerone": { implies: ["read-atomic"], forbids: [] },
  "read-atomic": {
    implies: ["monotonic-atomic-view"],
    forbids: ["internal", "future-read", "fractured-read", "phantom"],
  },
  "monotonic-snapshot-read": {
    alsoCalled: ["PL-MSR"],
    implies: ["read-committed"],
    forbids: [],
  },
  "cursor-stability": {
    alsoCalled: ["PL-CS"],
    implies: ["read-committed"],
    forbids: ["lost-update"],
  },
  "monotonic-view": { alsoCalled: ["PL-2L"], implies: ["read-committed"], forbids: [] },
  "monotonic-atomic-view": { implies: ["read-committed"], forbids: [] },
  "strong-read-committed": {
    alsoCalled: ["strong-PL-2"],
    implies: ["strong-session-read-committed", "strong-read-uncommitted"],
    forbids: ["G1-realtime"],
  },
  "strong-session-read-committed": {
    alsoCalled: ["strong-session-PL-2"],
    implies: ["read-committed", "strong-session-read-uncommitted"],
    forbids: ["G1-process"],
  },
  "read-committed": { alsoCalled: ["PL-2"], implies: ["read-uncommitted"], forbids: ["G1"] },
  "strong-read-uncommitted": {
    alsoCalled: ["strong-PL-1"],
    implies: ["strong-session-read-uncommitted"],
    forbids: ["G0-realtime"],
  },
  "strong-session-read-uncommitted": {
    alsoCalled: ["strong-session-PL-1"],
    implies: ["read-uncommitted"],
    forbids: ["G0-process"],
  },
  "read-uncommitted": {
    alsoCalled: ["PL-1"],
    implies: [],
    forbids: [
      "G0",
      "cyclic-versions",
      "duplicate-elements",
      "garbage-read",
      "missing-null",
      "wrong-shape",
      "predicate-read-miss",
      "predicate-mismatch",
      "missing-row",
      "duplicate-row",
    ],
  },
};
