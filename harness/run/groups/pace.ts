// Places the requests of a simulated group around the faults. In virtual time, each request costs CPU, and a pause is free.

import { isFaultRecord } from "../../core/faults/faults.ts";
import { isWrite } from "../../core/history/operation-types.ts";
import { NS_PER_MS, NS_PER_S, type TimeNs } from "../../core/ids.ts";
import type { ClientGroup } from "../../core/plans/client-groups.ts";
import { random, type Seed } from "../../core/random.ts";
import { followedBy } from "../../generator/followed-by.ts";
import type { Context, Generator, GeneratorEvent, Next } from "../../generator/generator.ts";

/** A surge starts with the gaps that it would have this long after its event. */
const SURGE_START_NS = 5 * NS_PER_MS;
/** A shorter gap between writes is no sign of a failover. */
const LEAST_STALL_NS = 30 * NS_PER_MS;

/** Even in another group's burst, a group with surges sends one of this many requests. Its keys must change meanwhile too. */
const LEAST_SHARE = 20;

type Options = Pick<ClientGroup, "fromMs" | "rate"> &
  NonNullable<ClientGroup["pace"]> & { readonly seed: Seed };

interface State {
  readonly count: number;
  /** The requests of all clients since the group's last one. */
  readonly passed: number;
  readonly dueNs: TimeNs;
  /** The start of the latest surge. */
  readonly surgeNs: TimeNs;
  /** The latest write that any client got acknowledged, or else the latest fault. Null once writes have resumed. */
  readonly stalledNs: TimeNs | null;
  readonly activeFaults: readonly string[];
}

/**
 * Spaces the operations of `g` as the group's `pace` says. The gaps of a surge grow with the time since its event, so
 * the number of requests in a failover hardly depends on how long that takes.
 * The result must see the events of all threads.
 */
export function paced(options: Options, g: Generator): Generator {
  return new Paced(options, g, {
    count: 0,
    passed: 0,
    dueNs: 0,
    surgeNs: 0,
    stalledNs: null,
    activeFaults: [],
  });
}

class Paced implements Generator {
  readonly #options: Options;
  readonly #g: Generator;
  readonly #state: State;

  constructor(options: Options, g: Generator, state: State) {
    this.#options = options;
    this.#g = g;
    this.#state = state;
  }

  next(context: Context): Next {
    const { duringFaults, maxOperations = Infinity } = this.#options;
    const { activeFaults, count, dueNs } = this.#state;
    if (count >= maxOperations) return { kind: "done" };
    if (context.time < dueNs) return { kind: "pending", rest: this, standsUntil: dueNs };
    if (duringFaults && activeFaults.length === 0)
      return { kind: "pending", rest: this, standsUntil: Infinity };
    const next = this.#g.next(context);
    if (next.kind === "done") return next;
    const state =
      next.kind === "op" && next.op.kind === "invoke"
        ? {
            ...this.#state,
            count: count + 1,
            passed: 0,
            dueNs: this.#dueAfter(next.op.time, this.#state),
          }
        : this.#state;
    return followedBy(next, new Paced(this.#options, next.rest, state));
  }

  update(context: Context, event: GeneratorEvent): Generator {
    return new Paced(this.#options, this.#g.update(context, event), this.#stateAfter(event));
  }

  #stateAfter(event: GeneratorEvent): State {
    const state = this.#state;
    const { thread, time, type, value } = event;
    if (typeof thread === "number") {
      const { dueNs, passed, stalledNs, surgeNs } = state;
      if (type === "invoke" && this.#options.surge)
        return { ...state, passed: passed + 1, dueNs: passed < LEAST_SHARE ? dueNs : 0 };
      if (stalledNs === null || type !== "ok" || !isWrite(event)) return state;
      const hasResumed = time - stalledNs > Math.max(LEAST_STALL_NS, 0.75 * (time - surgeNs));
      return hasResumed ? this.#surge(time, { stalledNs: null }) : { ...state, stalledNs: time };
    }
    if (!isFaultRecord(value) || value.outcome === "skipped") return state;
    const others = state.activeFaults.filter((it) => it !== value.fault);
    // The group's own episode may start late, and a fault of the previous phase would use up its operations.
    const isActive = value.outcome === "installed" && time >= this.#options.fromMs * NS_PER_MS;
    return this.#surge(time, {
      stalledNs: time,
      activeFaults: isActive ? [...others, value.fault] : others,
    });
  }

  #surge(surgeNs: TimeNs, changes: Partial<State>): State {
    const state = { ...this.#state, ...changes, surgeNs };
    return { ...state, dueNs: Math.min(state.dueNs, this.#dueAfter(surgeNs, state)) };
  }

  #dueAfter(timeNs: TimeNs, { count, surgeNs }: State): TimeNs {
    const { rate, seed, surge = 0 } = this.#options;
    const surgeGapNs = (Math.LN10 / surge) * (timeNs - surgeNs + SURGE_START_NS);
    const meanNs = Math.min(NS_PER_S / rate, surgeGapNs);
    return timeNs + Math.round((meanNs * random(seed, count).below(2_000)) / 1_000);
  }
}
