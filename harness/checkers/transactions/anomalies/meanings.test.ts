import { expect, test } from "vitest";
import { CYCLE_NAMES, PREDICATE_CYCLE_NAMES } from "../cycles/classify.ts";
import { PLAIN_ANOMALIES, ROW_ANOMALIES } from "./anomaly.ts";
import { TRANSACTION_ANOMALIES } from "./meanings.ts";

test("every anomaly of transactions has a meaning", () => {
  const unexplained = [
    ...PLAIN_ANOMALIES,
    ...CYCLE_NAMES,
    ...ROW_ANOMALIES,
    ...PREDICATE_CYCLE_NAMES,
  ].filter((name) => !Object.hasOwn(TRANSACTION_ANOMALIES, name) && name !== "future-read");
  expect(unexplained).toEqual([]);
  expect(TRANSACTION_ANOMALIES["G-single-realtime"]).toMatch(
    / completed before another started\.$/,
  );
});
