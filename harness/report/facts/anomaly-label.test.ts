import { expect, it } from "vitest";
import { anomalyLabelOf, anomalyLabelText, transactionAnomalyIn } from "./anomaly-label.ts";

it.each([
  ["write skew (G2-item)", { anomaly: "G2-item", meaning: "Transactions ..." }],
  ["lost update (G-single)", { anomaly: "G-single", called: "lost update" }],
  ["read skew (G-single-realtime)", { anomaly: "G-single-realtime" }],
  ["lost update", { anomaly: "lost-update", meaning: "Transactions ..." }],
  ["one-leader-a-term", { anomaly: "one-leader-a-term" }],
])("labels the anomaly as %s", (text, finding) => {
  expect(anomalyLabelText(anomalyLabelOf(finding))).toBe(text);
});

it("returns no anomaly without a transaction counterexample", () => {
  expect(transactionAnomalyIn([])).toBeNull();
});
