import { NS_PER_MS, type TimeNs } from "../../../core/ids.ts";
import { random } from "../../../core/random.ts";
import {
  type ScenarioStep,
  type Situation,
  scenarioMsOf,
  spareMs,
  stepOf,
} from "./select-scenario.ts";

/** How many intervals workers run before each crash. The times vary, because the time to their first job is unknown. */
const UPTIMES = [0.8, 1.6, 3.2, 1.6];
/** The intervals without a fault before a crash. After a fault, a worker is idle until it has connected again. */
const CALM = 0.8;

interface Moments {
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
): { readonly scenario: readonly ScenarioStep[]; readonly startedNs: TimeNs } | null {
  const { faults, intervalMs, seed, workerRoles = [] } = situation;
  const role = workerRoles[n % workerRoles.length] ?? "";
  const stream = random(seed, "workers", n);
  const crash = stream.shuffle(faults).find((it) => it.isCrash && it.targets.includes(role));
  if (crash === undefined) return null;
  const scenario = [stepOf(crash, [role], { lasts: [100, 600] }, situation, stream)];
  const inNs = (intervals = 0): TimeNs => Math.round(intervals * intervalMs) * NS_PER_MS;
  const calmNs = Math.max(nowNs, healedNs + inNs(CALM));
  const spareNs = (spareMs(situation, scenario) - scenarioMsOf(situation)) * NS_PER_MS;
  const startedNs = calmNs - nowNs <= spareNs ? calmNs : nowNs;
  return startedNs >= workersUpNs + inNs(UPTIMES[n % UPTIMES.length])
    ? { scenario, startedNs }
    : null;
}
