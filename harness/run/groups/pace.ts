import type { Burst } from "../../core/faults/episodes.ts";
import { NS_PER_S, type TimeNs } from "../../core/ids.ts";
import { random, type Seed } from "../../core/random.ts";
import { followedBy } from "../../generator/followed-by.ts";
import type { Context, Generator, GeneratorEvent, Next } from "../../generator/generator.ts";
import type { Volley, Volleys } from "./volleys.ts";

interface Options {
  readonly volleys: Pick<Volleys, "at" | "burst">;
  readonly firstKey: number;
  /** The mean number of operations in a volley. */
  readonly perVolley: number;
  readonly seed: Seed;
}

interface State {
  readonly volley: Volley | null;
  /** When the rest of its operations are due. */
  readonly timesNs: readonly TimeNs[];
  readonly burst: Burst | null;
  readonly leftInBurst: number;
  readonly burstNs: TimeNs;
}

/** Sends the operations of one group in the run's volleys, and in the bursts that name the group. */
export function paced(options: Options, g: Generator): Generator {
  const state = { volley: null, timesNs: [], burst: null, leftInBurst: 0, burstNs: 0 };
  return new Paced(options, g, state);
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
    const volley = this.#options.volleys.at(context.time);
    const state = this.#stateIn(volley);
    const dueNs = state.leftInBurst > 0 ? state.burstNs : (state.timesNs[0] ?? Infinity);
    if (context.time < dueNs) {
      const standsUntil = Math.min(dueNs, volley.nextNs);
      return { kind: "pending", rest: this.#with(this.#g, state), standsUntil };
    }
    const next = this.#g.next(context);
    if (next.kind === "done") return next;
    const isSent = next.kind === "op" && next.op.kind === "invoke";
    return followedBy(
      next,
      this.#with(next.rest, isSent ? this.#afterSending(state, next.op.time) : state),
    );
  }

  update(context: Context, event: GeneratorEvent): Generator {
    return this.#with(this.#g.update(context, event), this.#state);
  }

  #with(g: Generator, state: State): Generator {
    return g === this.#g && state === this.#state ? this : new Paced(this.#options, g, state);
  }

  #stateIn(volley: Volley): State {
    const { firstKey, perVolley, seed, volleys } = this.#options;
    const { burst } = volleys;
    let state = this.#state;
    if (burst !== state.burst)
      state = { ...state, burst, leftInBurst: burst?.firstKey === firstKey ? burst.operations : 0 };
    if (volley.startNs === state.volley?.startNs) return state;
    const stream = random(seed, "volley", volley.startNs);
    const mean = volley.share * perVolley;
    const length = Math.floor((mean * stream.between(25, 175) + stream.below(100)) / 100);
    const timesNs = Array.from({ length }, () => volley.startNs + stream.below(volley.widthNs));
    return { ...state, volley, timesNs: timesNs.sort((a, b) => a - b) };
  }

  #afterSending(state: State, timeNs: TimeNs): State {
    const { burst, leftInBurst, timesNs } = state;
    if (burst === null || leftInBurst === 0) return { ...state, timesNs: timesNs.slice(1) };
    const share = random(this.#options.seed, timeNs, leftInBurst).below(2_000) / 1_000;
    const burstNs = timeNs + Math.round((share * NS_PER_S) / burst.rate);
    return { ...state, burstNs, leftInBurst: leftInBurst - 1 };
  }
}
