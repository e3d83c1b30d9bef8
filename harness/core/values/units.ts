const TIME = { ms: 1, s: 1e3, sec: 1e3, m: 6e4, min: 6e4, h: 36e5 };
const SIZE = { b: 1, kb: 1e3, mb: 1e6, gb: 1e9, kib: 2 ** 10, mib: 2 ** 20, gib: 2 ** 30 };
const SHARE = { "%": 1 };

/** For each unit of a bare number: the suffixes that convert to it, and its own size on their scale. */
const UNITS = {
  seconds: [TIME, TIME.s],
  milliseconds: [TIME, TIME.ms],
  bytes: [SIZE, SIZE.b],
  percent: [SHARE, 1],
  fraction: [SHARE, 100],
} as const;
export type Unit = keyof typeof UNITS;

const AMOUNT = /(\d+(?:\.\d+)?|\.\d+) ?([a-z%]+)/gy;

/** Converts a text such as `500ms`, `1h30m`, `4KiB` or `5%`. Null for anything else, including a bare number. */
export function amountIn(unit: Unit, given: unknown): number | null {
  const text = typeof given === "string" ? given.toLowerCase() : "";
  if (text === "" || text.replace(AMOUNT, "") !== "") return null;
  const [scale, own]: readonly [Record<string, number>, number] = UNITS[unit];
  let sum = 0;
  for (const [, number, suffix = ""] of text.matchAll(AMOUNT))
    sum += Number(number) * Number(scale[suffix]);
  // Without rounding, 1.005s would be 1004.9999999999999 ms.
  return Number.isNaN(sum) ? null : Number((sum / own).toPrecision(15));
}
