import type { CrashPoint } from "../../../core/faults/fault-types.ts";
import type { IoSite } from "../../../core/faults/io-sites.ts";
import { NS_PER_MS, type TimeNs } from "../../../core/ids.ts";
import type { Random } from "../../../core/random.ts";

/** A site that has had this many turns gets its crash at any of that many next calls. */
const MAX_NTH = 8;
/** A running node that has made a call this often will probably make it again soon. */
const USUAL_CALLS = 12;
const HEAD_START_MS = 700;

/** The tours of one run: one for running nodes, and one for their recoveries. */
export class CrashTours {
  readonly running = new SiteTour(({ calls }) => calls.running >= USUAL_CALLS);
  readonly starting = new SiteTour(({ calls }) => calls.restart > 0);
  /** The time of the crashes that left a point without its turn. */
  extensionMs = 0;
  readonly headStartMs: number;
  readonly #mostMs: number;
  #lastNs: TimeNs | null = null;

  /** @param mostMs the most time that the run may add. */
  constructor(mostMs = 0, isOfHunt = false) {
    this.headStartMs = isOfHunt ? HEAD_START_MS : 0;
    this.#mostMs = mostMs;
  }

  onCrashed(sites: readonly IoSite[], nowNs: TimeNs): void {
    const isOver =
      this.running.hasCovered(sitesIn("running", sites)) && this.starting.hasCovered(sites);
    const tookMs = Math.ceil((nowNs - (this.#lastNs ?? nowNs)) / NS_PER_MS);
    if (!isOver) this.extensionMs = Math.min(this.#mostMs, this.extensionMs + tookMs);
    this.#lastNs = nowNs;
  }
}

/** A recovery can go on after the node is ready, and can make any call of a first start. */
export function sitesIn(tour: "running" | "starting", sites: readonly IoSite[]): readonly IoSite[] {
  return tour === "starting" ? sites : sites.filter(({ calls }) => calls.running > 0);
}

/** Gives each I/O site its turn, before and after its call. */
class SiteTour {
  readonly #turns = new Map<string, number>();
  readonly #isUsual: (site: IoSite) => boolean;

  constructor(isUsual: (site: IoSite) => boolean) {
    this.#isUsual = isUsual;
  }

  hasCovered(sites: readonly IoSite[]): boolean {
    return pointsAt(sites).every((it) => this.#turnsOf(it) > 0);
  }

  /**
   * One point at a usual call, and all those at rare calls, whose turn it is. With all points, the early calls would always win.
   * @param headStartMs for how long half of the crashes wait for a rare call.
   */
  next(sites: readonly IoSite[], stream: Random, headStartMs = 0): readonly CrashPoint[] {
    const least = Math.min(...pointsAt(sites).map((it) => this.#turnsOf(it)));
    const due = (own: readonly IoSite[]) =>
      stream.shuffle(pointsAt(own).filter((it) => this.#turnsOf(it) === least));
    const usual = sites.filter(this.#isUsual);
    const withNth = (it: Omit<CrashPoint, "nth">) => ({
      ...it,
      nth: stream.between(1, Math.min(least + 1, MAX_NTH)),
    });
    const rare = due(sites.filter((it) => !usual.includes(it))).map(withNth);
    const common = due(usual).slice(0, 1).map(withNth);
    const following = usual
      .flatMap((it) =>
        (it.follows ?? []).flatMap((follows) =>
          pointsAt([it]).map((point) => ({ ...point, follows, nth: 1 })),
        ),
      )
      .filter((it) => this.#turnsOf(it) <= least);
    if (headStartMs === 0 || stream.chance(1, 2)) return [...rare, ...following, ...common];
    // A short tour would otherwise end before the later calls of a compaction have had a turn.
    const some = [...rare, ...following].filter(() => stream.chance(1, 4));
    return [...some, ...common.map((it) => ({ ...it, afterMs: headStartMs }))];
  }

  /** If the node reached none of the points, all have had their turn. Otherwise a call that never comes again would stop the tour. */
  record(points: readonly CrashPoint[], reached: Omit<CrashPoint, "nth"> | undefined): void {
    const hit = points.filter((it) => reached && keyOf(it) === keyOf(reached));
    for (const it of hit.length > 0 ? hit : points)
      this.#turns.set(keyOf(it), this.#turnsOf(it) + 1);
  }

  #turnsOf(point: Omit<CrashPoint, "nth">): number {
    return this.#turns.get(keyOf(point)) ?? 0;
  }
}

function pointsAt(sites: readonly IoSite[]) {
  return sites.flatMap(({ call, file }) =>
    (["before", "after"] as const).map((when) => ({ at: `${when}-${call}` as const, file })),
  );
}

function keyOf({ at, file, follows }: Omit<CrashPoint, "nth">): string {
  return `${at} ${file} ${follows}`;
}
