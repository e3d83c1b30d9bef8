import type { CrashPoint } from "../../../core/faults/fault-types.ts";
import type { IoSite } from "../../../core/faults/io-sites.ts";
import type { Random } from "../../../core/random.ts";

/** A site that has had this many turns gets its crash at any of that many next calls. */
const MAX_NTH = 8;

/** Gives each I/O site its turn, before and after its call. A node crashes at the first of the least tried points that it reaches. */
export class SiteTour {
  readonly #turns = new Map<string, number>();

  /** The points whose turn it is. */
  next(sites: readonly IoSite[], stream: Random): readonly CrashPoint[] {
    const all = sites.flatMap(({ call, file }) =>
      (["before", "after"] as const).map((when) => ({ at: `${when}-${call}` as const, file })),
    );
    const least = Math.min(...all.map((it) => this.#turnsOf(it)));
    return stream
      .shuffle(all.filter((it) => this.#turnsOf(it) === least))
      .map((it) => ({ ...it, nth: stream.between(1, Math.min(least + 1, MAX_NTH)) }));
  }

  /** If the node reached none of the points, all have had their turn. Otherwise a call that never comes again would stop the tour. */
  record(points: readonly CrashPoint[], reached: Omit<CrashPoint, "nth"> | undefined): void {
    const hit = points.filter(({ at, file }) => at === reached?.at && file === reached.file);
    for (const it of hit.length > 0 ? hit : points)
      this.#turns.set(keyOf(it), this.#turnsOf(it) + 1);
  }

  #turnsOf(point: Omit<CrashPoint, "nth">): number {
    return this.#turns.get(keyOf(point)) ?? 0;
  }
}

function keyOf({ at, file }: Omit<CrashPoint, "nth">): string {
  return `${at} ${file}`;
}
