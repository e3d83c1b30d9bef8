import { expect, test } from "vitest";
import { transactionModelsNamed } from "./transaction-models.ts";

test("tutorial: models are a comma-separated list of Jepsen's names", () => {
  expect(transactionModelsNamed("PL-3, snapshot-isolation")).toEqual([
    "serializable",
    "snapshot-isolation",
  ]);
  expect(() => transactionModelsNamed("serialisable")).toThrow(
    "Unknown consistency model 'serialisable'",
  );
});

test("all of Elle's model names are accepted", () => {
  const names =
    "conflict-serializable, view-serializable, 1SR, PL-SI, PL-2.99, PL-3U, strong-PL-1, ROLA";
  expect(transactionModelsNamed(names)).toEqual([
    "serializable",
    "serializable",
    "serializable",
    "snapshot-isolation",
    "repeatable-read",
    "update-serializable",
    "strong-read-uncommitted",
    "update-atomic",
  ]);
  expect(transactionModelsNamed("causal")).toEqual(["causal-cerone"]);
  for (const name of ["linearizable", "sequential", "PRAM", "monotonic-reads"])
    expect(() => transactionModelsNamed(name)).toThrow(`${name} is a single-object model`);
});
