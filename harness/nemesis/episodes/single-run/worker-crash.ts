import type { EpisodeStep } from "../../../core/faults/episodes.ts";
import { NS_PER_MS, type TimeNs } from "../../../core/ids.ts";
import { random } from "../../../core/random.ts";
import { episodeMsOf, type Situation, spareMs, stepOf, unitMsOf } from "./select-episode.ts";

/** How many intervals workers run before each crash. The times vary, because the time to their first job is unknown. */
const UPTIMES = [0.8, 1.6, 3.2, 1.6];
/** The intervals without a fault before a crash. After a fault, a worker is idle until it has connected again. */
const CALM = 0.8;

export interface Moments {
  readonly nowNs: TimeNs;
  /** When the last fault was healed. */
  readonly healedNs: TimeNs;
  /** When the workers were last restarted. */
  readonly workersUpNs: TimeNs;
}

/**
 * The n-th crash of workers, whose roles take turns, at a time when they are likely to have work. A run that has no time
 * to wait for that crashes them anyway. Null if the crash is not due yet, or if no fault can crash them.
 */
export function workerCrash(
  situation: Situation,
  n: number,
  { healedNs, nowNs, workersUpNs }: Moments,
): EpisodeStep | null {
  const { faults, intervalMs, seed, workerRoles = [] } = situation;
  const role = workerRoles[n % workerRoles.length] ?? "";
  const stream = random(seed, "workers", n);
  const crash = stream.shuffle(faults).find((it) => it.isCrash && it.targets.includes(role));
  if (crash === undefined) return null;
  const step = stepOf(crash, { targets: [role], duration: [0.1, 0.6] }, stream);
  const inNs = (intervals = 0): TimeNs => Math.round(intervals * intervalMs) * NS_PER_MS;
  const calmNs = Math.max(nowNs, healedNs + inNs(CALM));
  const spareNs = (spareMs(situation, [step]) - episodeMsOf(situation)) * NS_PER_MS;
  const startedNs = calmNs - nowNs <= spareNs ? calmNs : nowNs;
  return startedNs >= workersUpNs + inNs(UPTIMES[n % UPTIMES.length])
    ? { ...step, delay: (startedNs - nowNs) / NS_PER_MS / unitMsOf(situation) }
    : null;
}
