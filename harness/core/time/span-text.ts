const UNITS = [
  ["hours", 3_600_000],
  ["minutes", 60_000],
] as const;

/** A long duration to two significant digits, such as `45 s`, `2.5 minutes` or `5 hours`. */
export function spanText(ms: number): string {
  const [unit, unitMs] = UNITS.find(([, each]) => ms >= 2 * each) ?? ["s", 1_000];
  return `${Number((ms / unitMs).toPrecision(2))} ${unit}`;
}
