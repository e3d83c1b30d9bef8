import { type Chain, type ChainStep, SAME_NODE } from "../../core/faults/chains.ts";
import { isFaultRecord } from "../../core/faults/faults.ts";
import { type NodeId, NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { type Json, membersOf } from "../../core/values/json.ts";
import type { GeneratorEvent } from "../../generator/generator.ts";
import { faultNamed } from "../faults/registry.ts";
import {
  type Decision,
  type Injection,
  isOver,
  type Policy,
  type Step,
} from "../scheduler/policy.ts";
import {
  type Firing,
  TRIGGER_POLL_NS,
  type Triggers,
  triggeredValue,
} from "../triggers/triggers.ts";
import type { PolicyOptions } from "./policy-options.ts";

/** The system has recovered from a round when this many writes have succeeded. */
const RECOVERED_WRITES = 5;
/** A workload may have few writes, so the next round starts anyway after this long. */
const RECOVERY_WAIT_NS = 8_000 * NS_PER_MS;
const POLL_NS = 50 * NS_PER_MS;
/** How long a step waits for its trigger after the earlier steps have ended. */
const TRIGGER_WAIT_NS = 1_500 * NS_PER_MS;
const NOT_YET = Number.POSITIVE_INFINITY;

export type ChainOptions = Pick<PolicyOptions, "failovers"> & {
  readonly triggers?: Triggers | null;
  /** Called if a fault could not be healed. More faults could exceed what the system tolerates, so none follows. */
  readonly onUnhealed?: (nowNs: TimeNs) => void;
};

/** One pass through the steps of a chain. */
interface Round {
  readonly chain: Chain | null;
  readonly startNs: TimeNs;
  /** The first node that the round has hit. */
  readonly node: NodeId | null;
  /** The successful writes since the last fault operation. */
  readonly writes: number;
  /** The fault whose latest heal failed. */
  readonly unhealed?: string | undefined;
}

/** Repeats each chain within its window, as fast as the system recovers. The chains must be in time order. */
export function inChains(chains: readonly Chain[], options: ChainOptions): Policy {
  const withSteps = chains.filter(({ steps }) => steps.length > 0);
  return new ChainPolicy(withSteps, options, { chain: null, startNs: 0, node: null, writes: 0 });
}

class ChainPolicy implements Policy {
  readonly #chains: readonly Chain[];
  readonly #options: ChainOptions;
  readonly #round: Round;

  constructor(chains: readonly Chain[], options: ChainOptions, round: Round) {
    this.#chains = chains;
    this.#options = options;
    this.#round = round;
  }

  next(nowNs: TimeNs, last: readonly Step[]): Decision {
    const { chain: previous, startNs, unhealed, writes } = this.#round;
    if (unhealed !== undefined) {
      this.#options.onUnhealed?.(nowNs);
      return { kind: "done" };
    }
    const endedNs = endOf(last);
    if (writes < RECOVERED_WRITES && nowNs < endedNs + RECOVERY_WAIT_NS)
      return { kind: "wait", untilNs: nowNs + POLL_NS };
    // A repeat that does not fit would take the time of the next chain.
    const chain = this.#chains.find(
      (it) => nowNs + (it === previous ? endedNs - startNs : 0) < it.untilMs * NS_PER_MS,
    );
    if (chain === undefined) return { kind: "done" };
    const fromNs = chain.fromMs * NS_PER_MS;
    if (nowNs < fromNs) return { kind: "wait", untilNs: fromNs };
    return {
      kind: "inject",
      injections: chain.steps.map((step) => this.#injectionOf(step, chain, nowNs)),
      rest: this.#with({ chain, startNs: nowNs, node: null, writes: 0 }),
    };
  }

  dueNs(steps: readonly Step[], at: number, nowNs: TimeNs): TimeNs | null {
    const planned = this.#round.chain?.steps ?? [];
    const [step, own] = [steps[at], planned[at]];
    if (step === undefined || own === undefined) return null;
    if (step.status === "active") {
      const next = steps[at + 1]?.status;
      // A lane runs one step at a time, so a fault cannot wait for another of its own type.
      const overlaps = planned[at + 1]?.overlaps && planned[at + 1]?.fault !== own.fault;
      const isAwaited =
        overlaps && this.#round.unhealed === undefined && (next === "due" || next === "injecting");
      return isAwaited ? NOT_YET : step.dueNs;
    }
    const earlier = steps.slice(0, at);
    if (this.#round.unhealed !== undefined) return earlier.every(isOver) ? null : NOT_YET;
    const endedNs = earlier.every(isOver) ? Math.max(step.atNs, endOf(earlier)) : NOT_YET;
    if (own.after !== undefined) {
      if (this.#firingOf(own, nowNs)) return nowNs;
      return nowNs > endedNs + TRIGGER_WAIT_NS ? null : nowNs + TRIGGER_POLL_NS;
    }
    const sinceNs = own.overlaps ? activeSinceNs(earlier.at(-1), planned[at - 1]) : endedNs;
    if (sinceNs !== NOT_YET && own.target === SAME_NODE && this.#round.node === null) return null;
    return Math.max(step.dueNs, sinceNs + own.delayMs * NS_PER_MS);
  }

  startValue(steps: readonly Step[], at: number, nowNs: TimeNs): Json {
    const own = this.#round.chain?.steps[at];
    const firing = own && this.#firingOf(own, nowNs);
    const node = firing?.node ?? this.#round.node;
    const given = membersOf(steps[at]?.value);
    const value = own?.target === SAME_NODE ? { ...given, ...aimAt(node, own) } : given;
    return firing ? triggeredValue(value, firing) : value;
  }

  observe({ f, thread, type, value }: GeneratorEvent): Policy {
    const { node, writes } = this.#round;
    if (typeof thread === "number") {
      const counts = writes < RECOVERED_WRITES && type === "ok" && f !== "read";
      return counts ? this.#with({ ...this.#round, writes: writes + 1 }) : this;
    }
    if (isFaultRecord(value) && value.phase === "stop") {
      const other = this.#round.unhealed === thread ? undefined : this.#round.unhealed;
      return this.#with({
        ...this.#round,
        writes: 0,
        unhealed: value.outcome === "failed" ? thread : other,
      });
    }
    const hit = isFaultRecord(value) && value.outcome === "installed" ? value.nodes[0] : undefined;
    return this.#with({ ...this.#round, node: node ?? hit ?? null, writes: 0 });
  }

  #injectionOf(step: ChainStep, { fromMs, untilMs }: Chain, atNs: TimeNs): Injection {
    const { awaitsFailover, durationMs, options, target } = step;
    const fault = faultNamed(step.fault);
    const held =
      awaitsFailover && this.#options.failovers?.startValue(fault, target, untilMs - fromMs);
    return {
      fault,
      atNs,
      value: { target, ...held, ...(options && { options }) },
      healAt: (_, doneNs) => (fault.isAdminOperation ? null : doneNs + durationMs * NS_PER_MS),
    };
  }

  #firingOf({ after }: ChainStep, nowNs: TimeNs): Firing | null {
    if (after === undefined) return null;
    return this.#options.triggers?.firstSince(after, this.#round.startNs, nowNs) ?? null;
  }

  #with(round: Round): Policy {
    return new ChainPolicy(this.#chains, this.#options, round);
  }
}

function endOf(steps: readonly Step[]): TimeNs {
  return Math.max(0, ...steps.map(({ dueNs }) => dueNs));
}

/** A fault is active once it is verified. An admin operation is active from its request to its response. */
function activeSinceNs(step: Step | undefined, planned: ChainStep | undefined): TimeNs {
  if (step === undefined || planned === undefined) return 0;
  if (step.status === "due") return NOT_YET;
  if (step.status === "active") return step.dueNs - planned.durationMs * NS_PER_MS;
  return step.status === "injecting" && !step.fault.isAdminOperation ? NOT_YET : step.invokedNs;
}

function aimAt(node: NodeId | null, { fault }: ChainStep): Readonly<Record<string, Json>> {
  const { isAdminOperation, targets } = faultNamed(fault);
  return isAdminOperation ? { target: targets[0] ?? null, among: [node] } : { target: node };
}
