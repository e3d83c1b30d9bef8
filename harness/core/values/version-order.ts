/** Compares versions number by number. An unknown version is never recent enough. */
export function isAtLeast(version: string | undefined, least: string): boolean {
  if (version === undefined) return false;
  const numbers = version.split(".").map(Number);
  const differences = least.split(".").map((text, at) => (numbers[at] ?? 0) - Number(text));
  return (differences.find((difference) => difference !== 0) ?? 0) >= 0;
}
