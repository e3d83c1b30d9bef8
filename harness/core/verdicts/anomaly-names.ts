/** Common names of the anomalies that have a code in the literature. */
const NAMES: Readonly<Record<string, string>> = {
  G0: "dirty write",
  G1a: "dirty read",
  G1b: "intermediate read",
  G1c: "circular information flow",
  "G-single": "read skew",
  "G-nonadjacent": "long fork",
  "G2-item": "write skew",
  "G-single-predicate": "read skew through a predicate",
  "G-nonadjacent-predicate": "long fork through a predicate",
  G2: "write skew through a predicate",
  internal: "internal inconsistency",
};

/** Returns `write skew` for `G2-item-realtime`. Names without a code are returned unchanged. */
export function plainNameOf(anomaly: string): string {
  const family = anomaly.replace(/-(process|realtime)$/, "");
  return Object.hasOwn(NAMES, family) ? (NAMES[family] ?? anomaly) : anomaly;
}
