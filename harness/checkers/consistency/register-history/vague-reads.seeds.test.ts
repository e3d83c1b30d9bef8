import fc from "fast-check";
import { expect, it } from "vitest";
import { History } from "../../../core/history/history.ts";
import type { Op } from "../../../core/history/op.ts";
import { random } from "../../../core/random.ts";
import { ladder } from "../ladder/ladder.ts";

interface Call {
  readonly f: "write" | "create" | "delete" | "read";
  readonly key: string;
  readonly value: number | null;
  /** Whether the key existed. */
  readonly found: boolean;
}
type State = Readonly<Record<string, number | null>>;

it("decides sequential consistency with refused creates and deletes as trying every order does", async () => {
  const seen = new Set<boolean>();
  await fc.assert(
    fc.asyncProperty(fc.nat(), async (seed) => {
      const sessions = randomSessions(seed);
      const limits = { timeoutMs: 60_000, memoryMb: 256 };
      const result = await ladder({ claimed: ["sequential"] }).check(historyOf(sessions), limits);
      const expected = hasOrder(sessions, {});
      expect(result).toMatchObject({ valid: expected });
      seen.add(expected);
    }),
    { numRuns: 500 * Number(process.env.CASES_FACTOR ?? 1) },
  );
  expect(seen.size).toBe(2);
});

/** Each call sees the current state of its key, or sometimes an older one. */
function randomSessions(seed: number): readonly (readonly Call[])[] {
  const rng = random(seed, "vague");
  const versions: Record<string, (number | null)[]> = { x: [null], y: [null] };
  const sessions: Call[][] = [[], [], []];
  for (let value = rng.between(2, 8); value > 0; value--) {
    const key = rng.pick(["x", "x", "y"]);
    const f = rng.pick(["write", "create", "create", "delete", "delete", "read"] as const);
    const own = versions[key] ?? [];
    const old = rng.chance(1, 3) ? rng.pick(own) : (own.at(-1) ?? null);
    const call = {
      f,
      key,
      value: f === "read" ? old : f === "delete" ? null : value,
      found: old !== null,
    };
    if (isWritten(call)) own.push(call.value);
    rng.pick(sessions).push(call);
  }
  return sessions;
}

function isWritten({ f, found }: Call): boolean {
  return f === "create" ? !found : f !== "read";
}

function hasOrder(sessions: readonly (readonly Call[])[], state: State): boolean {
  return (
    sessions.every(({ length }) => length === 0) ||
    sessions.some(([call, ...rest], at) => {
      if (call === undefined) return false;
      const current = state[call.key] ?? null;
      const fits =
        call.f === "read"
          ? current === call.value
          : call.f === "write" || call.found === (current !== null);
      const after = isWritten(call) ? { ...state, [call.key]: call.value } : state;
      return fits && hasOrder(sessions.with(at, rest), after);
    })
  );
}

/** The sessions run one after the other, so that few histories are linearizable. Each starts with a read of its own key. */
function historyOf(sessions: readonly (readonly Call[])[]): History {
  const lines = sessions.flatMap((calls, process) =>
    [{ f: "read", key: "z", value: null, found: false }, ...calls].flatMap(
      ({ f, found, key, value }) => [
        { process, type: "invoke" as const, f, key, value: f === "read" ? null : value },
        {
          process,
          type: "ok" as const,
          f,
          key,
          value: f === "create" ? !found : value,
          ...(f === "delete" && { observed: found }),
        },
      ],
    ),
  );
  return new History(lines.map((line, index): Op => ({ ...line, index, time: index })));
}
