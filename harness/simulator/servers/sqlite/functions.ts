import { randomBytes } from "node:crypto";

export type SqlValue = bigint | number | string | Uint8Array | null;

/** What the simulator needs from a SQLite connection. Integers are bigints in both directions. */
export interface SqlConnection {
  define(name: string, isDeterministic: boolean, run: (...args: SqlValue[]) => SqlValue): void;
  /** Calls one of SQLite's own functions on another connection. */
  callOriginal(name: string, args: readonly SqlValue[]): SqlValue;
}

/** The date functions, each with the position of its time value. Without that argument, they use the current time. */
const DATE_FUNCTIONS = { date: 0, time: 0, datetime: 0, julianday: 0, unixepoch: 0, strftime: 1 };
/** SQLite compiles these keywords into calls of functions with the same names. */
const KEYWORDS = { current_date: "date", current_time: "time", current_timestamp: "datetime" };

/** Replaces the functions that read the real clock or real randomness. They run inside the simulated process. */
export function simulateFunctions(connection: SqlConnection, nowMs: () => number): void {
  const now = (): string => new Date(nowMs()).toISOString();
  const withTime = (value: SqlValue): SqlValue =>
    typeof value === "string" && /^now$/i.test(value) ? now() : value;
  // Like the originals, they count as deterministic, so that indexes and generated columns can use them.
  for (const [name, at] of Object.entries(DATE_FUNCTIONS))
    connection.define(name, true, (...args) => {
      const given = args[at] === undefined ? "now" : args[at];
      const isOnlySubsec = typeof given === "string" && /^subsec(ond)?$/i.test(given);
      const time = isOnlySubsec ? [now(), given] : [withTime(given)];
      return connection.callOriginal(name, [...args.slice(0, at), ...time, ...args.slice(at + 1)]);
    });
  connection.define("timediff", true, (...args) =>
    connection.callOriginal("timediff", args.map(withTime)),
  );
  for (const [keyword, name] of Object.entries(KEYWORDS))
    connection.define(keyword, false, () => connection.callOriginal(name, [now()]));
  connection.define("random", false, () => randomBytes(8).readBigInt64LE());
  connection.define("randomblob", false, (size) => randomBytes(Math.max(1, Number(size) || 0)));
}

export function callText(name: string, args: readonly SqlValue[]): string {
  return `select ${name}(${args.map(() => "?").join()}) as value`;
}
