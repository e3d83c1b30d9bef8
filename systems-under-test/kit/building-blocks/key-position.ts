import { deriveSeed } from "../../../harness/core/random.ts";

/** The exclusive upper bound of key positions, which are integers starting at 0. */
export const POSITION_COUNT = 0x20_0000_0000_0000;

/** Hashes a key to a uniformly distributed position that is the same on every node, machine and version. */
export function keyPosition(key: string): number {
  return deriveSeed(0, "key", key);
}
