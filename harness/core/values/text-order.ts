/** Compares strings by UTF-16 code units, so that sorting does not depend on the locale. */
export function compareTexts(left: string, right: string): number {
  if (left === right) return 0;
  return left < right ? -1 : 1;
}
