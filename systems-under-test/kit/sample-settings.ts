import type { Random } from "../../harness/core/random.ts";
import type { Settings } from "../../harness/system/system.ts";

type Value = string | number;

/** For each setting, the values that hunts try, or a function that samples one. */
export type SettingSamples = Readonly<
  Record<string, readonly Value[] | ((stream: Random, nodeCount: number) => Value)>
>;

/** Samples the settings for one run. Each setting keeps its default with probability 1/2. */
export function sampleSettings(draws: SettingSamples, stream: Random, nodeCount: number): Settings {
  const settings: Record<string, string> = {};
  for (const [name, values] of Object.entries(draws)) {
    if (!stream.chance(1, 2)) continue;
    settings[name] = String(
      typeof values === "function" ? values(stream, nodeCount) : pick(values, stream),
    );
  }
  return settings;
}

/** A single choice consumes no randomness, so it does not shift later samples. */
function pick(values: readonly Value[], stream: Random): Value | undefined {
  return values.length === 1 ? values[0] : stream.pick(values);
}
