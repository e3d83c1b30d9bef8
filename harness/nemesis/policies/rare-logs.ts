import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { random } from "../../core/random.ts";
import type { Fault } from "../fault.ts";
import { type Injection, isOver, type Policy, type Step } from "../scheduler/policy.ts";
import {
  type Firing,
  MAX_TRIGGER_DELAY_US,
  TRIGGER_POLL_NS,
  type Triggers,
  triggeredValue,
} from "../triggers/triggers.ts";
import type { ScenarioOptions } from "./scenarios/scenarios.ts";

/** In thousandths of the fault interval, up to the limit. Short, because another fault is usually active too. */
const LASTS = [40, 160] as const;
const LONGEST_MS = 1_000;

/** The step that is added to a scenario. */
interface Extra {
  /** Its position, after the scenario's own steps. */
  readonly at: number;
  readonly sinceNs: TimeNs;
  readonly delayNs: TimeNs;
}

/**
 * Adds one short fault to every second scenario. It waits for a rare log line, and hits the node that logged the line.
 * If no such line appears before the next scenario is due, it is dropped, so waiting costs the run no time.
 */
export function withRareLogs(
  scenarios: Policy,
  options: ScenarioOptions & { readonly triggers: Triggers },
): Policy {
  const { endNs, failoverMs = 0, intervalMs, rejoinMs = 0, seed, triggers } = options;
  // A node that rejoins slowly would be missing from the following scenarios.
  const usable = options.faults.filter(
    ({ deposes, isCrash, isLasting }) => deposes && !isLasting && !(isCrash && rejoinMs > 0),
  );
  /** The time that the system needs to recover before the run ends. */
  const marginNs = (Math.max(failoverMs, rejoinMs) + intervalMs / 2) * NS_PER_MS;

  const from = (inner: Policy, count: number, extra: Extra | null): Policy => {
    const ownOf = (steps: readonly Step[]) => steps.slice(0, extra?.at);
    const firingAt = (nowNs: TimeNs): Firing | null =>
      extra && triggers.firstSince("rare-log", extra.sinceNs, nowNs);
    return {
      next(nowNs, last) {
        const decision = inner.next(nowNs, last.at(-1)?.status === "skipped" ? ownOf(last) : last);
        if (decision.kind !== "inject") return decision;
        const { excluded = [], injections, rest } = decision;
        const taken = [...excluded, ...injections.map(({ fault }) => fault)];
        const free = usable.filter(({ name }) => taken.every((it) => it.name !== name));
        if (count % 2 === 0 || free.length === 0)
          return { ...decision, rest: from(rest, count + 1, null) };
        const stream = random(seed, "rare-log", count);
        const lastsMs = Math.min(LONGEST_MS, (stream.between(...LASTS) * intervalMs) / 1_000);
        const delayNs = stream.between(0, MAX_TRIGGER_DELAY_US) * 1_000;
        return {
          kind: "inject",
          injections: [...injections, waitingStep(stream.pick(free), nowNs, Math.ceil(lastsMs))],
          rest: from(rest, count + 1, { at: injections.length, sinceNs: nowNs, delayNs }),
        };
      },
      dueNs(steps, at, nowNs) {
        const { dueNs, status } = steps[at] as Step;
        const own = ownOf(steps);
        if (at !== extra?.at) return inner.dueNs ? inner.dueNs(own, at, nowNs) : dueNs;
        if (status !== "due") return dueNs;
        const firing = firingAt(nowNs);
        if (nowNs + marginNs > endNs()) return null;
        if (firing) return firing.atNs + extra.delayNs;
        const isTooLate = own.every(isOver) && inner.next(nowNs, own).kind !== "wait";
        return isTooLate ? null : nowNs + TRIGGER_POLL_NS;
      },
      startValue(steps, at, nowNs) {
        const firing = at === extra?.at ? firingAt(nowNs) : null;
        return firing ? triggeredValue({ target: firing.node }, firing) : (steps[at] as Step).value;
      },
      observe(event, steps) {
        const next = inner.observe?.(event, steps) ?? inner;
        return next === inner ? this : from(next, count, extra);
      },
    };
  };
  return from(scenarios, 0, null);
}

function waitingStep(fault: Fault<string>, atNs: TimeNs, lastsMs: number): Injection {
  const healAt = (_: TimeNs, completedNs: TimeNs): TimeNs => completedNs + lastsMs * NS_PER_MS;
  return { fault, value: { target: "one" }, atNs, healAt };
}
