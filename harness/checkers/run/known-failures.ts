import {
  groupName,
  isListedAs,
  namePartsOf,
  stopsTheSystem,
} from "../../core/verdicts/failure-groups.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import { namedReason } from "../findings.ts";

type Results = Readonly<Record<string, CheckerResult>>;

/**
 * Removes the findings that the user has listed as known, so that only new ones decide the verdict.
 * @returns also the names of the groups that were removed.
 */
export function withoutKnownFailures(
  all: Results,
  entries: readonly string[] = [],
): { readonly results: Results; readonly known: readonly string[] } {
  const known = new Set<string>();
  // To accept the result of a crash is to accept the crash, but not its other results.
  const crashes = entries.flatMap((entry) => namePartsOf(entry)[1] ?? []);
  const isNew = (name: string): boolean => {
    if (entries.some((entry) => isListedAs(entry, name))) known.add(name);
    if (crashes.some((crash) => isListedAs(crash, namePartsOf(name)[0]))) known.add(name);
    return !known.has(name);
  };
  const results = { ...all };
  for (const [checker, result] of Object.entries(all)) {
    if (result.valid !== false) continue;
    const { findings: found = [], lostWrites: _, ...rest } = result;
    const findings = found.filter((it) => !it.isAllowed);
    const left = findings.filter((finding) => isNew(groupName(checker, finding)));
    if (findings.length === 0 ? isNew(groupName(checker)) : left.length === findings.length)
      continue;
    results[checker] =
      left.length > 0
        ? { ...rest, findings: left, reason: namedReason(left) }
        : { ...rest, valid: true, reason: `A known failure occurred: ${result.reason}` };
  }
  const { availability } = results;
  if (availability?.valid === false && [...known].some(stopsTheSystem))
    results.availability = { valid: "unknown", reason: `${availability.reason}` };
  return { results, known: [...known] };
}
