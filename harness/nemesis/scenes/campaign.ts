import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { random } from "../../core/random.ts";
import type { Context, Generator, GeneratorEvent, Next } from "../../generator/generator.ts";
import { isEndOfOperation, offer } from "../schedule/lane.ts";
import type { CampaignFault, CampaignOptions } from "./campaign-options.ts";
import { type CampaignState, dueOfNextScene, wantedAfter, withNextScene } from "./next-scene.ts";
import { faultsInPlace, isHeldUp, isOver, type Played } from "./played.ts";
import { afterAcknowledgement, afterAnswer, afterAsking, awaitsClient, dueOf } from "./progress.ts";
import { Service } from "./service.ts";

/**
 * The scenario scheduler: runs fault scenarios one after another and watches client operations. A scenario starts once
 * the previous one has healed and operations succeed again. A fault stays active a little longer if some operation type
 * has not yet succeeded during it.
 */
export function campaign(options: CampaignOptions): Generator {
  return new ScenarioScheduler(options, {
    scenes: 0,
    beganNs: 0,
    longestNs: 0,
    strokes: [],
    quietNs: 0,
    seen: new Map(),
    service: new Service(),
  });
}

class ScenarioScheduler implements Generator {
  readonly #options: CampaignOptions;
  readonly #state: CampaignState;

  constructor(options: CampaignOptions, state: CampaignState) {
    this.#options = options;
    this.#state = state;
  }

  next(context: Context): Next {
    const endNs = this.#options.endMs * NS_PER_MS;
    if (context.time >= endNs || this.#options.faults.length === 0) return { kind: "done" };
    const { service, strokes } = this.#state;
    if (isOver(strokes)) return this.#betweenScenarios(context, endNs);
    let wakeNs = endNs;
    for (const [at, played] of strokes.entries()) {
      const dueNs = dueOf(played, service);
      if (dueNs === null || !context.isFree(played.stroke.fault) || isHeldUp(strokes, at)) continue;
      if (dueNs <= context.time) return this.#offerStep(context, at);
      wakeNs = Math.min(wakeNs, dueNs);
    }
    return { kind: "pending", rest: this, standsUntil: wakeNs };
  }

  update(context: Context, event: GeneratorEvent): Generator {
    if (typeof event.thread === "number") return this.#afterClient(event);
    const { service, strokes } = this.#state;
    const at = strokes.findIndex(
      ({ stroke, status }) =>
        stroke.fault === event.thread && (status.kind === "starting" || status.kind === "stopping"),
    );
    const played = strokes[at];
    if (played === undefined || !isEndOfOperation(context, event, played.stroke.fault)) return this;
    const { stroke } = played;
    const status = afterAnswer(played, event, this.#options);
    const seen = new Map(this.#state.seen);
    if (status.kind === "in-place") seen.set(stroke.fault, (seen.get(stroke.fault) ?? 0) + 1);
    const next = this.#skipRepeatsIfLate(strokes.with(at, { stroke, status }), seen, event.time);
    if (!isOver(next)) return this.#with({ strokes: next, seen });
    return this.#with({ strokes: next, seen, quietNs: event.time, service: service.afterScene() });
  }

  #betweenScenarios(context: Context, endNs: TimeNs): Next {
    const dueNs = dueOfNextScene(this.#state, this.#options);
    if (dueNs > context.time)
      return { kind: "pending", rest: this, standsUntil: Math.min(dueNs, endNs) };
    return this.#with(withNextScene(this.#state, this.#options, context.time)).next(context);
  }

  #offerStep(context: Context, at: number): Next {
    const { strokes } = this.#state;
    const { stroke, status } = strokes[at] as Played;
    const { fault, target } = stroke;
    const { start, stop } = this.#options.faults.find((it) => it.name === fault) as CampaignFault;
    const rest = this.#with({ strokes: strokes.with(at, { stroke, status: afterAsking(status) }) });
    return status.kind === "due"
      ? offer(context, fault, context.time, start, { target }, rest)
      : offer(context, fault, context.time, stop, null, rest);
  }

  #afterClient({ f, time, type }: GeneratorEvent): Generator {
    if (f === undefined) return this;
    const { service, strokes } = this.#state;
    if (type === "invoke") {
      const isTried = this.#options.mayStop?.(f) === true;
      const tried = isTried ? service.afterServing(f, false, faultsInPlace(strokes)) : service;
      return this.#withService(tried.afterUse(f));
    }
    if (type !== "ok") return this;
    const served = this.#withService(service.afterServing(f, true, faultsInPlace(strokes)));
    return f === "read" ? served : served.#afterWrite(time);
  }

  #afterWrite(nowNs: TimeNs): ScenarioScheduler {
    const { scenes, strokes } = this.#state;
    if (!strokes.some((played) => awaitsClient(played, nowNs))) return this;
    const released = strokes.map((played, at) => {
      if (!awaitsClient(played, nowNs)) return played;
      const stream = random(this.#options.seed, "lag", scenes, at);
      return { stroke: played.stroke, status: afterAcknowledgement(nowNs, stream) };
    });
    return this.#with({ strokes: released });
  }

  /** If the scenario is running long, skips steps that repeat a fault type, to leave time for unused types. */
  #skipRepeatsIfLate(
    strokes: readonly Played[],
    seen: CampaignState["seen"],
    nowNs: TimeNs,
  ): readonly Played[] {
    const wanted = wantedAfter(nowNs - this.#state.beganNs, seen, this.#options);
    return strokes.map((played) =>
      played.status.kind === "due" && !wanted.some(({ name }) => name === played.stroke.fault)
        ? { stroke: played.stroke, status: { kind: "over" } }
        : played,
    );
  }

  #withService(service: Service): ScenarioScheduler {
    return service === this.#state.service ? this : this.#with({ service });
  }

  #with(change: Partial<CampaignState>): ScenarioScheduler {
    return new ScenarioScheduler(this.#options, { ...this.#state, ...change });
  }
}
