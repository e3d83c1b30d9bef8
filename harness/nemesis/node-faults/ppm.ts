import type { Random } from "../../core/random.ts";

const PPM_PER_PERCENT = 10_000;

export function drawPpm(lowPercent: number, highPercent: number, random: Random): number {
  return random.between(lowPercent, highPercent) * PPM_PER_PERCENT;
}

/** `12.5 %` */
export function percentText(ppm: number): string {
  return `${ppm / PPM_PER_PERCENT} %`;
}
