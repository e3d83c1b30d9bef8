import { random } from "../../core/random.ts";
import type { Json } from "../../core/values/json.ts";
import { longHistory } from "../transactions/testing/long-histories.ts";

/** A line of a history file. */
export interface Line {
  readonly process: Json;
  readonly type: string;
  readonly f: string;
  readonly key?: Json;
  readonly value: Json;
}

/**
 * Registers with unique values and 200 clients. One write in five never completes, and so adds a session. The last read is stale,
 * so the weaker models must be checked too.
 */
export function manySessions(count: number): readonly Line[] {
  const rng = random(1, "many sessions");
  const last = new Map<number, number>();
  const lines = Array.from({ length: count }, (_, at): readonly Line[] => {
    const [key, kind, process] = [rng.below(5), rng.below(10), rng.below(200)];
    if (kind >= 5) return call({ process, f: "read", key }, null, last.get(key) ?? null);
    if (kind > 0 || rng.chance(1, 2)) last.set(key, at);
    if (kind > 0) return call({ process, f: "write", key }, at, at);
    return [{ process: 1_000 + at, type: "invoke", f: "write", key, value: at }];
  });
  return [...lines.flat(), ...call({ process: 999, f: "read", key: 0 }, null, null)];
}

/** Transactions of so many clients on so few keys that the recorded order says little. Some read old snapshots. */
export function crowdedTransactions(count: number, write: "w" | "append"): readonly Line[] {
  const shape = { transactions: count, write, clients: 300, store: "stale" } as const;
  return longHistory(1, shape).map(([process, type, value]) => ({
    process,
    type,
    f: "txn",
    value,
  }));
}

/** Sequential calls of one function, by ten clients. */
export function calls(
  count: number,
  each: (at: number) => readonly [f: string, request: Json, response: Json],
): readonly Line[] {
  return Array.from({ length: count }, (_, at) => {
    const [f, request, response] = each(at);
    return call({ process: at % 10, f }, request, response);
  }).flat();
}

/** Repeats the client lines of a run with new processes. Most checkers then find anomalies throughout. */
export function repeated(count: number, run: readonly Line[]): readonly Line[] {
  const own = run.filter(({ process }) => typeof process === "number");
  return Array.from({ length: Math.ceil((2 * count) / own.length) }, (_, copy) =>
    own.map((line) => ({ ...line, process: (line.process as number) + 10_000 * copy })),
  ).flat();
}

/** The text of a JSONL file, with one line every millisecond. */
export function fileOf(lines: readonly Line[]): string {
  return lines
    .map((line, index) => `${JSON.stringify({ ...line, index, time: 1e6 * index })}\n`)
    .join("");
}

function call(base: Omit<Line, "type" | "value">, request: Json, response: Json): readonly Line[] {
  return [
    { ...base, type: "invoke", value: request },
    { ...base, type: "ok", value: response },
  ];
}
