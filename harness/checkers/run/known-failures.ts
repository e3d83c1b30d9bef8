import {
  groupName,
  isListedAs,
  namePartsOf,
  stopsTheSystem,
} from "../../core/verdicts/failure-groups.ts";
import { failuresIn } from "../../core/verdicts/named-failure.ts";
import {
  type CheckerResult,
  doubtsOf,
  withDoubts,
  withSkipped,
} from "../../core/verdicts/verdict.ts";
import { namedReason } from "../findings.ts";

type Results = Readonly<Record<string, CheckerResult>>;

/**
 * Removes the findings and doubts that the user has listed as known, so that only the others decide the verdict.
 * @param assertions the messages of all SDK assertions of the run.
 * @returns also the names that were removed.
 */
export function withoutKnownFailures(
  all: Results,
  entries: readonly string[] = [],
  assertions: readonly string[] = [],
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
  const results = Object.fromEntries(
    Object.entries(all).map(([checker, result]) => [checker, withOnlyNew(checker, result, isNew)]),
  );
  const { availability } = results;
  if (availability?.valid === false && [...known].some(stopsTheSystem))
    results.availability = { valid: "unknown", reason: `${availability.reason}` };
  return { results, known: [...known] };
}

function withOnlyNew(
  checker: string,
  result: CheckerResult,
  isNew: (name: string) => boolean,
): CheckerResult {
  if (result.valid === true) return result;
  const isUnlisted = (name: string, oldName = name) => isNew(name) && isNew(oldName);
  const violations = result.valid === false ? failuresIn(result) : [];
  const findings = violations.filter((it) => isUnlisted(groupName(checker, it), it.oldName));
  const doubts = doubtsOf(result).filter(
    ({ name, oldName }) => name === undefined || isUnlisted(name, oldName),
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
