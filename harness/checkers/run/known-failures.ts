import {
  groupName,
  isListedAs,
  namePartsOf,
  stopsTheSystem,
} from "../../core/verdicts/failure-groups.ts";
import { accepts } from "../../core/verdicts/finding-names.ts";
import { failuresIn } from "../../core/verdicts/named-failure.ts";
import {
  type CheckerResult,
  doubtsOf,
  type Finding,
  withDoubts,
  withSkipped,
} from "../../core/verdicts/verdict.ts";
import { namedReason } from "../findings.ts";
import type { Symptom } from "../symptoms/symptoms.ts";

type Results = Readonly<Record<string, CheckerResult>>;

/**
 * Removes the findings and doubts that the user has listed as known, so that only the others decide the verdict.
 * @param assertions the messages of all SDK assertions of the run.
 * @param symptoms those of a run of real programs. To accept one is to accept what follows from it.
 * @returns also the names that were removed.
 */
export function withoutKnownFailures(
  all: Results,
  entries: readonly string[] = [],
  assertions: readonly string[] = [],
  symptoms: readonly Symptom[] = [],
): { readonly results: Results; readonly known: readonly string[] } {
  const known = new Set<string>();
  // To accept the result of a crash is to accept the crash, but not its other results.
  const crashes = entries.flatMap((entry) => namePartsOf(entry)[1] ?? []);
  // One assertion's message may be a part of another's, or have a `*` in it.
  const exact = new Set(assertions.map((it) => `invariants/${it}`));
  const isNew = (name: string): boolean => {
    if (entries.some((it) => (exact.has(it) ? it === name : isListedAs(it, name)))) known.add(name);
    if (crashes.some((crash) => isListedAs(crash, namePartsOf(name)[0]))) known.add(name);
    return !known.has(name);
  };
  const accepted = new Set<Symptom>();
  const byCause = new Set<string>();
  for (const it of symptoms) {
    const fitting = entries.filter((entry) => !exact.has(entry) && accepts(entry, it));
    const isListed = !isNew(it.group) || !isNew(it.finding.oldName ?? it.group);
    if (isListed || fitting.length > 0 || (it.cause && accepted.has(it.cause))) accepted.add(it);
    for (const entry of it.cause && accepted.has(it.cause) ? [] : fitting)
      if (!isListedAs(entry, it.group)) byCause.add(entry);
  }
  const covered = new Set([...accepted].map((it) => (it.isViolation ? it.finding : it.group)));
  const results = Object.fromEntries(
    Object.entries(all).map(([checker, result]) => [
      checker,
      withOnlyNew(checker, result, isNew, covered),
    ]),
  );
  const { availability } = results;
  if (availability?.valid === false && [...known].some(stopsTheSystem))
    results.availability = { valid: "unknown", reason: `${availability.reason}` };
  return { results, known: [...new Set([...known, ...byCause])] };
}

/** @param covered findings, and the names of doubts. */
function withOnlyNew(
  checker: string,
  result: CheckerResult,
  isNew: (name: string) => boolean,
  covered: ReadonlySet<Finding | string>,
): CheckerResult {
  if (result.valid === true) return result;
  const isUnlisted = (name: string, oldName = name) => isNew(name) && isNew(oldName);
  const violations = result.valid === false ? failuresIn(result) : [];
  const findings = violations.filter(
    (it) => isUnlisted(groupName(checker, it), it.oldName) && !covered.has(it),
  );
  const doubts = doubtsOf(result).filter(
    ({ name, oldName }) => name === undefined || (isUnlisted(name, oldName) && !covered.has(name)),
  );
  if (findings.length === violations.length && doubts.length === doubtsOf(result).length)
    return result;
  const { findings: _findings, lostWrites: _lostWrites, ...rest } = result;
  const left: CheckerResult =
    findings.length > 0
      ? { ...rest, findings, reason: namedReason(findings) }
      : { ...rest, valid: true, reason: `A known failure occurred: ${result.reason}` };
  return withSkipped(withDoubts(left, doubts, result.gaps), []);
}
