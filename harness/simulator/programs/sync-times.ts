import type { NodeId } from "../../core/ids.ts";
import { deriveSeed, drawBelow, type Seed } from "../../core/random.ts";

const US_PER_MS = 1_000;
const ONE_MILLION = 1_000_000;
const FASTEST_US = 100;
/** Maximum sync times typical of solid-state, spinning and network-attached disks. */
const SLOWEST_MS = [1, 3, 3, 10, 20] as const;
/** The chance that a sync is delayed because the disk is busy with other work. */
const BUSY_PPM = [0, 5_000, 20_000] as const;
const LONGEST_BUSY_US = 200_000;
const DRAWS_PER_SYNC = 3;

/** A node's sync durations. The disk's speed is fixed for the run, and each duration is keyed by the sync's index. */
export class SyncTimes {
  readonly #slowestUs: number;
  readonly #busyPpm: number;
  #seed: Seed = 0;
  #count = 0;

  constructor(seed: Seed, node: NodeId) {
    const own = deriveSeed(seed, "disk", node);
    this.#slowestUs = US_PER_MS * (SLOWEST_MS[drawBelow(own, 0, SLOWEST_MS.length)] ?? 0);
    this.#busyPpm = BUSY_PPM[drawBelow(own, 1, BUSY_PPM.length)] ?? 0;
  }

  /** `seed` determines the sync durations of the new incarnation. */
  restart(seed: Seed): void {
    this.#seed = seed;
    this.#count = 0;
  }

  nextUs(): number {
    const first = DRAWS_PER_SYNC * this.#count++;
    const usualUs = FASTEST_US + drawBelow(this.#seed, first, this.#slowestUs - FASTEST_US);
    if (drawBelow(this.#seed, first + 1, ONE_MILLION) >= this.#busyPpm) return usualUs;
    return usualUs + drawBelow(this.#seed, first + 2, LONGEST_BUSY_US);
  }
}
