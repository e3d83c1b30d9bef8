import { closest, distance } from "fastest-levenshtein";
import { UsageError } from "./errors.ts";

/** The error for an unknown name, with a suggestion and the list of known names. */
export function unknownName(kind: string, name: string, known: readonly string[]): UsageError {
  const near = meant(name, known);
  const question = near === null ? "" : `Did you mean '${near}'? `;
  const hint =
    known.length === 0
      ? `There is no ${kind} to choose from here.`
      : `${question}Known: ${known.join(", ")}.`;
  return new UsageError(`Unknown ${kind} '${name}'`, { hint });
}

/**
 * The known name that the user probably meant: the first with this prefix, or else the closest. Null if more than half
 * of the characters differ.
 */
export function meant(name: string, known: readonly string[]): string | null {
  if (name === "" || known.length === 0) return null;
  const prefixed = known.find((each) => each.startsWith(name));
  if (prefixed !== undefined) return prefixed;
  const near = closest(name, known);
  return distance(name, near) * 2 <= Math.max(name.length, near.length) ? near : null;
}
