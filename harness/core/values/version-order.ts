/** Compares versions number by number. An unknown version is never recent enough. */
export function isAtLeast(version: string | undefined, least: string): boolean {
  if (version === undefined) return false;
  const numbers = version.split(".").map(Number);
  const differences = least.split(".").map((text, at) => (numbers[at] ?? 0) - Number(text));
  return (differences.find((difference) => difference !== 0) ?? 0) >= 0;
}

/** Whether `wanted` is the version or a prefix of it: 3.4 matches 3.4.16, but not 3.40. */
export function matchesVersion(version: string | undefined, wanted: string): boolean {
  if (version === undefined) return false;
  const parts = partsOf(version);
  return partsOf(wanted).every((part, at) => part === (parts[at] ?? "0"));
}

/** The first number with a dot in a text, such as a program's output or an image tag. */
export function versionIn(text = ""): string | undefined {
  return /\d+(?:\.\d+)+/.exec(text)?.[0];
}

function partsOf(version: string): readonly string[] {
  return version.split(/[.+-]/).map((part) => part.replace(/^v?0*(?=\d)/, ""));
}
