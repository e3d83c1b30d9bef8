import fc from "fast-check";
import { expect, test } from "vitest";
import { accepts, kindOf } from "../../../core/verdicts/finding-names.ts";
import { likeOf } from "./failures.ts";
import { Findings } from "./findings.ts";

const SCAN = "linearizable/nonlinearizable: wrong scan";
const LOST = "audit/lost-write";
const OLD = "set-full/lost-write: old data";
const failure = (symptom, needs, ...others) => ({
  symptom,
  group: symptom,
  kinds: [symptom, ...others].map(kindOf),
  needs,
  isViolation: true,
  consequences: [],
});

function findingsOf(failures) {
  const findings = new Findings(true);
  for (const [seed, it] of failures.entries()) findings.add({ ...it, plan: { seed } }, seed);
  return findings;
}
const rowsOf = ({ all }) => all.map(({ cause, name, runs }) => [runs, cause, name]);

test("failures are apart if they differ in what went wrong or in their faults, whatever their checker", () => {
  const findings = findingsOf([
    failure(LOST, ["merge", "a restart"]),
    failure(OLD, ["a disk error", "merge", "a restart"]),
    failure(LOST, ["a power loss", "a restart"]),
    failure(SCAN, [], LOST),
    failure(SCAN, ["merge"], LOST),
  ]);
  expect(rowsOf(findings)).toEqual([
    [2, "no fault", `${SCAN}, without faults`],
    [2, "likely merge", `${LOST}, needs merge`],
    [1, "likely a power loss", `${LOST}, needs a power loss`],
  ]);
});

test("a cause that shrinking has shown replaces the likely one, and can explain other findings", () => {
  const findings = findingsOf(
    ["merge", "a power loss"].map((it) => failure(LOST, [it, "a restart"])),
  );
  expect(findings.all).toHaveLength(2);
  findings.all[0].sighting.shrinking = { shrunk: failure(LOST, ["a restart"]), faults: ["kill"] };
  expect(rowsOf(findings)).toEqual([[2, "kill", `${LOST}, needs a restart`]]);
});

test("the names of the findings accept every failure, whatever shrinking shows", () => {
  const symptom = fc.constantFrom(SCAN, LOST, OLD, "set-full/lost-write: recent unsynced writes");
  const needs = fc.shuffledSubarray(["merge", "a power loss", "a restart"]);
  const any = fc.tuple(symptom, needs, symptom).map((it) => failure(...it));
  fc.assert(
    fc.property(fc.array(any, { minLength: 1 }), any, (failures, shrunk) => {
      const findings = findingsOf(failures);
      findings.all[0].sighting.shrinking = { shrunk };
      const { all } = findings;
      expect(failures.filter((it) => !all.some(({ name }) => accepts(name, it)))).toEqual([]);
    }),
  );
});

test.each([
  ["set-full/lost-write: recent unsynced writes, needs a power loss", false],
  [`${LOST}, without faults`, false],
  [`${LOST}, needs merge`, false],
  [`${SCAN}, without faults`, false],
  [`${LOST}, needs a power loss`, true],
])("'%s' accepts old data that a power loss took: %s", (entry, isAccepted) => {
  expect(accepts(entry, failure(OLD, ["a power loss", "a restart"]))).toBe(isAccepted);
});

test("shrinking a loss does not turn to a wrong scan that looks like one", () => {
  const [scan, loss] = [failure(LOST, [], SCAN), failure(OLD, [])];
  expect(likeOf(failure(LOST, []), [scan])).toBeUndefined();
  expect(likeOf(failure(LOST, []), [scan, loss])).toBe(loss);
});

test("a panic is one finding, whether the node exits or not, unless its lines differ", () => {
  const logged = (line) => failure(`logs/panic: panic: torn at log.go:${line}`, null);
  const { all } = findingsOf([
    failure("nodes/exit: panic: torn", ["a restart"]),
    logged(1),
    logged(2),
  ]);
  expect(all.map((it) => it.runs)).toEqual([2, 1]);
});
