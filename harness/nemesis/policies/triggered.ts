import type { FaultAim } from "../../core/faults/faults.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { random } from "../../core/random.ts";
import type { Fault } from "../fault.ts";
import { type Decision, inject, type Policy, type Step } from "../scheduler/policy.ts";
import {
  MAX_TRIGGER_DELAY_US,
  TRIGGER_POLL_NS,
  type Triggers,
  triggeredValue,
} from "../triggers/triggers.ts";
import { aimed, startValueOf, timesOf } from "./aimed.ts";
import type { PolicyOptions } from "./policy-options.ts";

interface State {
  /** The policy of the aims that have no trigger. Null if there are none, or if they are done. */
  readonly others: Policy | null;
  /** The number of injections of each aim that has a trigger. */
  readonly counts: readonly number[];
  readonly wasTriggered: boolean;
}

/**
 * Injects a fault whenever the trigger of one of its aims fires, with a pause after each injection. Aims without a
 * trigger use the time in between, so a trigger that never fires delays nothing.
 */
export function triggered(
  fault: Fault<string>,
  aims: readonly FaultAim[],
  options: PolicyOptions & { readonly triggers: Triggers },
): Policy {
  const { endNs, seed, triggers } = options;
  const waiting = aims.flatMap(({ after, ...aim }) => (after ? [{ ...aim, after }] : []));
  const plain = aims.filter(({ after }) => after === undefined);

  const from = (state: State): Policy => ({
    next(nowNs, [last]) {
      const { others, wasTriggered } = state;
      // Asking with the same time always gives the same answer.
      const other = others?.next(last?.dueNs ?? 0, last && !wasTriggered ? [last] : []);
      const isOthersTurn = wasTriggered && other?.kind === "inject";
      const fired = isOthersTurn ? null : onFiring(state, nowNs, last);
      if (fired) return fired;
      const untilNs = nowNs + TRIGGER_POLL_NS;
      if (other?.kind !== "inject" || other.injections.some(({ atNs }) => atNs > untilNs))
        return { kind: "wait", untilNs };
      return { ...other, rest: from({ ...state, others: other.rest, wasTriggered: false }) };
    },
  });

  const onFiring = (state: State, nowNs: TimeNs, last: Step | undefined): Decision | null => {
    const { counts, wasTriggered } = state;
    const total = counts.reduce((sum, count) => sum + count, 0);
    for (const [at, aim] of waiting.entries()) {
      const count = counts[at] ?? 0;
      const stream = random(seed, fault.name, "triggered", total, at);
      const { gapNs, lastsNs } = timesOf(fault, aim, stream, options);
      // The heal of an injection without a trigger may itself be the event, such as a restart.
      const pauseNs = count === 0 || last?.status === "skipped" ? 0 : gapNs;
      const sinceNs = wasTriggered ? (last?.dueNs ?? 0) + pauseNs : (last?.invokedNs ?? 0);
      const firing = sinceNs > nowNs ? null : triggers.firstSince(aim.after, sinceNs, nowNs);
      if (firing === null) continue;
      const delayNs = stream.between(0, MAX_TRIGGER_DELAY_US) * 1_000;
      const atNs = firing.atNs + (aim.delayMs === undefined ? delayNs : aim.delayMs * NS_PER_MS);
      if (count > 0 && aim.durationMs !== undefined && atNs + lastsNs > endNs()) continue;
      const start = startValueOf(fault, aim, aim.target ?? firing.node, atNs, options);
      const healAt = (_: TimeNs, completedNs: TimeNs): TimeNs => completedNs + lastsNs;
      const rest = from({ ...state, counts: counts.with(at, count + 1), wasTriggered: true });
      const value = triggeredValue(start, firing);
      return inject(
        { fault, value, atNs, healAt, hasDuration: aim.durationMs !== undefined },
        rest,
      );
    }
    return null;
  };

  const others = plain.length > 0 ? aimed(fault, plain, options) : null;
  return from({ others, counts: waiting.map(() => 0), wasTriggered: false });
}
