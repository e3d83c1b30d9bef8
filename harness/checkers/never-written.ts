/** The zero values that maps in languages such as Go return for a missing key. */
export const ZERO_VALUES = [0, "", false] as const;

/** Describes this mistake and its fix. `instead` is what a read of a missing key must return. */
export function missingKeyText(shown: string, instead: string): string {
  return `a key that was never written must be read as ${instead}, not as ${shown}: a Go map returns ${shown} for a missing key, so check whether the key is present`;
}
