/** Maps a value to a position on an axis, rounded to a tenth of a pixel to keep files small. */
export type Scale = (value: number) => number;

/** Maps `from`..`to` linearly to `start`..`end`. */
export function linearScale(from: number, to: number, start: number, end: number): Scale {
  const factor = to === from ? 0 : (end - start) / (to - from);
  return (value) => tenth(start + (value - from) * factor);
}

/** About `count` round values from `from` to `to`, spaced by 1, 2 or 5 times a power of ten. */
export function niceTicks(from: number, to: number, count: number): readonly number[] {
  const step = niceStep((to - from) / count);
  const ticks: number[] = [];
  for (let n = Math.ceil(from / step); n * step <= to; n++) ticks.push(n * step);
  return ticks;
}

/** Formats axis ticks in seconds, all with as many decimals as the most precise tick needs. */
export function secondsTexts(ticks: readonly number[]): readonly string[] {
  const fits = (decimals: number): boolean =>
    ticks.every((tick) => Math.abs(Number(tick.toFixed(decimals)) - tick) < 1e-8);
  const decimals = [0, 1, 2, 3, 4, 5].find(fits) ?? 6;
  return ticks.map((tick) => `${tick.toFixed(decimals)} s`);
}

export function tenth(value: number): number {
  return Math.round(value * 10) / 10;
}

/** The smallest of 1, 2, 5 times a power of ten that is not below `least`. */
function niceStep(least: number): number {
  if (!(least > 0)) return 1;
  const power = 10 ** Math.floor(Math.log10(least));
  const factor = [1, 2, 5, 10].find((candidate) => candidate * power >= least) ?? 10;
  return factor * power;
}
