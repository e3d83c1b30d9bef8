import type { FaultAim } from "../../core/faults/faults.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { type Random, random } from "../../core/random.ts";
import type { Json } from "../../core/values/json.ts";
import type { Fault } from "../fault.ts";
import { inject, type Policy } from "../scheduler/policy.ts";
import { type PolicyOptions, targetOf } from "./policy-options.ts";

/** In thousandths of the fault interval. */
const FIRST_DELAY = [100, 400] as const;
const USUAL = { lasts: [200, 400], gap: [500, 1_000] } as const;
/** Only the moment of a crash interrupts work, so crashes are short and frequent. */
const CRASH = { lasts: [40, 160], gap: [100, 400] } as const;
const DROP_NS = 10_000;

/**
 * Repeats a fault for the whole run, taking its aims in turn, independently of all other faults. A fault with a
 * duration is injected only if that fits in the rest of the run, or if it has not had its first turn.
 */
export function aimed(
  fault: Fault<string>,
  aims: readonly FaultAim[],
  options: PolicyOptions,
): Policy {
  const { endNs, seed } = options;
  const from = (n: number): Policy => ({
    next(nowNs, [last]) {
      const aim = aims[n % aims.length] as FaultAim;
      const { durationMs, target } = aim;
      const stream = random(seed, fault.name, "aimed", n);
      const isFirstTurn = n < aims.length;
      const isSoon = isFirstTurn || last?.status === "skipped";
      const { gapNs: delayNs, lastsNs } = timesOf(fault, aim, stream, options, isSoon);
      // In a short run, start early enough for every aim to have its first turn.
      const roomNs =
        endNs() -
        nowNs -
        aims.slice(n).reduce((sum, it) => sum + (it.durationMs ?? 0), 0) * NS_PER_MS;
      const soonestNs = Math.floor(Math.max(0, roomNs) / (aims.length + 1) / 1_000) * 1_000;
      const atNs = nowNs + (isFirstTurn ? Math.min(delayNs, soonestNs) : delayNs);
      if (!isFirstTurn && durationMs !== undefined && atNs + lastsNs > endNs())
        return aims.length === 1 || atNs > endNs() ? { kind: "done" } : skip(n, atNs);
      const named = target ?? targetOf(fault, Math.floor(n / aims.length), options);
      const value = startValueOf(fault, aim, named, atNs, options);
      const healAt = (_: TimeNs, completedNs: TimeNs): TimeNs => completedNs + lastsNs;
      const hasDuration = durationMs !== undefined;
      return inject({ fault, value, atNs, healAt, hasDuration, retries: 3 }, from(n + 1));
    },
  });
  /** Gives the turn to the next aim, which may be short enough. */
  const skip = (n: number, atNs: TimeNs) => from(n + 1).next(atNs, []);
  return from(0);
}

/** Repeats a brief fault, each time at an I/O event that its trigger chooses. Without `targets`, it can hit any node. */
export function atChosenIo(
  fault: Fault<string>,
  targets: readonly string[],
  options: PolicyOptions,
): Policy {
  const from = (n: number): Policy => ({
    next(nowNs) {
      const stream = random(options.seed, fault.name, "io", n);
      const { gapNs, lastsNs } = timesOf({ ...fault, isCrash: true }, {}, stream, options);
      // Without a pause, the next fault can hit the recovery from this one, such as the handshake of a new connection.
      const atNs = nowNs + (stream.chance(1, 2) ? 0 : gapNs);
      const withinMs = Math.floor((options.endNs() - atNs) / NS_PER_MS);
      if (withinMs <= 0) return { kind: "done" };
      // A reset also refuses new connections, and a client that retries at once should often get through.
      const briefNs = !fault.isCrash && stream.chance(1, 2) ? DROP_NS : lastsNs;
      const healAt = (_: TimeNs, completedNs: TimeNs): TimeNs => completedNs + briefNs;
      const target = targets[n % targets.length];
      return inject(
        { fault, value: { withinMs, ...(target && { target }) }, atNs, healAt },
        from(n + 1),
      );
    },
  });
  return from(0);
}

/** Samples the pause before an injection, and its duration. */
export function timesOf(
  { isCrash }: Fault<string>,
  { durationMs }: FaultAim,
  stream: Random,
  { intervalMs }: PolicyOptions,
  isSoon = false,
): { readonly gapNs: TimeNs; readonly lastsNs: TimeNs } {
  const within = ([low, high]: readonly [number, number]): TimeNs =>
    stream.between(low * intervalMs, high * intervalMs) * 1_000;
  const { gap, lasts } = isCrash && durationMs === undefined ? CRASH : USUAL;
  const gapNs = within(isSoon ? FIRST_DELAY : gap);
  return { gapNs, lastsNs: durationMs === undefined ? within(lasts) : durationMs * NS_PER_MS };
}

/** The value of a start operation at `atNs`. Without a duration, a fault on the leader waits for a failover. */
export function startValueOf(
  fault: Fault<string>,
  { between, durationMs, options }: FaultAim,
  target: string,
  atNs: TimeNs,
  { endNs, failovers }: PolicyOptions,
): Json {
  const spareMs = (endNs() - atNs) / NS_PER_MS;
  const held = durationMs === undefined && failovers?.startValue(fault, target, spareMs);
  return between ? { between } : { ...(held || { target }), ...(options && { options }) };
}
