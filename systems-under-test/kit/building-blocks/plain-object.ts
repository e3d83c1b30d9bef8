type Members = Readonly<Record<string, unknown>>;

/** For hand-written checks of parsed JSON on hot paths, where a zod schema is many times slower. */
export function isObject(value: unknown): value is Members {
  return typeof value === "object" && value !== null;
}

export function memberCount(value: Members): number {
  let count = 0;
  for (const _ in value) count++;
  return count;
}
