import { canonicalJson } from "../../core/values/json.ts";
import type { SessionTransaction } from "./sessions.ts";

/**
 * For formats whose keys are initially 0: converts a read of 0 to a read of null, unless the file writes 0 to that key.
 */
export function withoutInitialZeros<T extends SessionTransaction>(
  sessions: readonly (readonly T[])[],
): readonly (readonly T[])[] {
  const writtenZeros = new Set<string>();
  for (const { operations } of sessions.flat())
    for (const [f, key, value] of operations)
      if (f === "w" && value === 0) writtenZeros.add(canonicalJson(key));
  return sessions.map((session) =>
    session.map((transaction) => ({
      ...transaction,
      operations: transaction.operations.map(([f, key, value]) =>
        f === "r" && value === 0 && !writtenZeros.has(canonicalJson(key))
          ? ([f, key, null] as const)
          : ([f, key, value] as const),
      ),
    })),
  );
}
