import { isJsonArray, type Json } from "../../core/values/json.ts";
import type { Entry } from "./format.ts";

/**
 * Parses a numeric time of any size, also if quoted as in Protocol Buffers JSON. Null if it is not a number.
 * @param power the power of ten that converts the number to nanoseconds, if its unit is known.
 */
export function momentOf(value: Json, power?: number): number | bigint | null {
  if (Number.isSafeInteger(value) && power === undefined) return value as number;
  const text = typeof value === "number" ? String(value) : textIn(value, "#exact");
  const [, whole, fraction = "", exponent = "0"] = NUMBER.exec(text) ?? [];
  if (whole === undefined) return null;
  const digits = BigInt(`${whole}${fraction}`);
  const shift = Number(exponent) - fraction.length + (power ?? 0);
  if (shift >= 0) return digits * 10n ** BigInt(shift);
  const divisor = 10n ** BigInt(-shift);
  return power === undefined && digits % divisor !== 0n ? Number(text) : digits / divisor;
}

const NUMBER = /^(-?\d+)(?:\.(\d+))?(?:e([+-]?\d{1,2}))?$/;

/** ISO 8601 and RFC 3339, also with the zone as Go and Java print it: `+0000 UTC`, `+01:00[Europe/Paris]`. */
const DATE =
  /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d(?:[.,](\d+))?)?) ?(?:(Z|UTC|GMT)|([+-])(\d\d):?(\d\d)?(?: [A-Z]+|\[[\w/+-]+\])?)?$/i;

/** A timestamp as nanoseconds since 1970. One without a zone is read as UTC. Null if it is no timestamp. */
export function dateOf(value: Json): { readonly time: bigint; readonly hasZone: boolean } | null {
  const [, day, clock, fraction = "", utc, sign, hours = "0", minutes = "0"] =
    DATE.exec(textIn(value, "#inst")) ?? [];
  if (day === undefined) return null;
  const ms = Date.parse(`${day}T${clock?.slice(0, 8)}Z`);
  // Date.parse turns February 30 into a day in March.
  if (Number.isNaN(ms) || !new Date(ms).toISOString().startsWith(day)) return null;
  const offsetMs = (sign === "-" ? -60_000 : 60_000) * (60 * Number(hours) + Number(minutes));
  const time = BigInt(ms - offsetMs) * 1_000_000n + BigInt(fraction.padEnd(9, "0").slice(0, 9));
  return { time, hasZone: utc !== undefined || sign !== undefined };
}

function textIn(value: Json, tag: string): string {
  const isObject = typeof value === "object" && value !== null && !isJsonArray(value);
  const text = isObject ? value[tag] : value;
  return typeof text === "string" ? text : "";
}

export function hasFraction(time: Entry["time"]): boolean {
  return typeof time === "number" && !Number.isInteger(time);
}

/**
 * The entries' times as nanoseconds that fit in a number. Unix timestamps are made relative to the earliest one. If no
 * entry has a time, its position in the file is used.
 */
export function relativeTimes(entries: readonly Entry[]): {
  readonly hasTimes: boolean;
  readonly times: readonly number[];
} {
  const first = entries.find(({ time }) => time !== undefined)?.time;
  if (first === undefined) return { hasTimes: false, times: entries.map((_, at) => at) };
  let earliest = first;
  let isLong = false;
  for (const { time } of entries) {
    if (time === undefined) continue;
    if (time < earliest) earliest = time;
    if (!Number.isSafeInteger(time)) isLong = true;
  }
  if (isLong && entries.some(({ time }) => hasFraction(time))) {
    let seconds = Number(first);
    const times = entries.map(({ time }) => {
      seconds = Number(time ?? seconds);
      return Math.round((seconds - Number(earliest)) * 1e9);
    });
    return { hasTimes: true, times };
  }
  const begin = isLong || earliest < 0 ? BigInt(earliest) : 0n;
  let latest = Number(BigInt(first) - begin);
  const times = entries.map(({ time }) => {
    if (time !== undefined) latest = begin === 0n ? Number(time) : Number(BigInt(time) - begin);
    return latest;
  });
  return { hasTimes: true, times };
}
