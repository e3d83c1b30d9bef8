// Runs episodes, one after another. A source decides which one comes next, and `timing.ts` when each of its steps is due.

import {
  type Episode,
  type EpisodeLabel,
  type EpisodeStep,
  PREVIOUS_NODE,
  SAME_NODE,
} from "../../core/faults/episodes.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { type Json, type JsonObject, membersOf } from "../../core/values/json.ts";
import type { GeneratorEvent } from "../../generator/generator.ts";
import { faultNamed } from "../faults/registry.ts";
import type { Decision, Injection, Policy, Step } from "../scheduler/policy.ts";
import { triggeredValue } from "../triggers/triggers.ts";
import { PAUSE } from "./catalog/steps.ts";
import { BEFORE_FIRST_EPISODE, type Progress, progressAfter, started } from "./progress.ts";
import { assumedFailoverMs, EVENT_WAIT, Timing, type TimingOptions } from "./timing.ts";

export interface Turn extends Pick<EpisodeLabel, "planned"> {
  readonly kind: "episode";
  readonly episode: Episode;
  /** The time that waiting for a failover may take from the rest of the run. */
  readonly spareMs: number;
  readonly rest: EpisodeSource;
}

/** Chooses the episodes of a run. Like a policy, it is an immutable value. */
export interface EpisodeSource {
  /** @param last the steps of the previous episode, which are all over. */
  next(nowNs: TimeNs, last: readonly Step[]): Turn | Exclude<Decision, { kind: "inject" }>;
  /** Postpones the next operation of `steps[at]`, or skips the step with null. Default: it is due at `dueNs`. */
  adjust?(dueNs: TimeNs, steps: readonly Step[], at: number, nowNs: TimeNs): TimeNs | null;
  observe?(event: GeneratorEvent, steps: readonly Step[]): EpisodeSource;
}

export interface EpisodeOptions extends TimingOptions {
  /** Holds an episode back until every node has recovered from the last one. */
  readonly gate?: { heldUntilNs(nowNs: TimeNs): TimeNs | null };
  /** If set, no fault follows a heal that has failed, because more faults could exceed what the system tolerates. */
  readonly onUnhealed?: ((nowNs: TimeNs) => void) | undefined;
  /** Whether no episode follows this many. Default: the source decides. */
  readonly isOverAfter?: ((count: number) => boolean) | undefined;
  /** Called when the source has no more episodes. */
  readonly onDone?: ((nowNs: TimeNs) => void) | undefined;
}

export function inEpisodes(source: EpisodeSource, options: EpisodeOptions): Policy {
  return new Interpreter(source, options, BEFORE_FIRST_EPISODE);
}

class Interpreter implements Policy {
  readonly #source: EpisodeSource;
  readonly #options: EpisodeOptions;
  readonly #progress: Progress;

  constructor(source: EpisodeSource, options: EpisodeOptions, progress: Progress) {
    this.#source = source;
    this.#options = options;
    this.#progress = progress;
  }

  next(nowNs: TimeNs, last: readonly Step[]): Decision {
    const { failovers, onUnhealed } = this.#options;
    if (onUnhealed && this.#progress.isUnhealed) {
      onUnhealed(nowNs);
      return { kind: "done" };
    }
    const isOver = this.#options.isOverAfter?.(this.#progress.number);
    const turn = isOver ? ({ kind: "done" } as const) : this.#source.next(nowNs, last);
    if (turn.kind === "done") this.#options.onDone?.(nowNs);
    if (turn.kind !== "episode") return turn;
    const untilNs = this.#options.gate?.heldUntilNs(nowNs);
    if (untilNs) return { kind: "wait", untilNs };
    const { episode, rest } = turn;
    const unitMs =
      episode.unitMs ??
      failovers?.typicalMs ??
      this.#progress.stallMs ??
      assumedFailoverMs(this.#options);
    const progress = started(this.#progress, episode, unitMs, nowNs);
    return {
      kind: "inject",
      injections: episode.steps.map((step) => this.#injectionOf(step, turn, progress)),
      rest: new Interpreter(rest, this.#options, progress),
    };
  }

  dueNs(steps: readonly Step[], at: number, nowNs: TimeNs): TimeNs | null {
    const { episode, isAbandoned, isUnhealed } = this.#progress;
    const { attempts, dueNs, fault, status } = steps[at] as Step;
    const isEnding = isAbandoned || (isUnhealed && this.#options.onUnhealed);
    // While another fault lasts, the members may have no leader, and retries to restore them would run out.
    const isRestoring = status === "active" && attempts > 0 && fault.isAdminOperation;
    if (isRestoring && steps.some((it) => it.status === "active" && !it.fault.isAdminOperation))
      return Infinity;
    if (status === "active" && (attempts > 0 || isEnding)) return dueNs;
    if (isEnding) return null;
    const timing = new Timing(this.#progress, steps, nowNs, this.#options);
    const timeNs = status === "due" ? timing.startNs(at) : timing.healNs(at);
    if (timeNs === null) return null;
    const lacksNode = refersToNode(episode.steps[at]) && this.#nodeOf(at, timing) === undefined;
    if (status === "due" && timeNs <= nowNs && lacksNode) return null;
    return this.#source.adjust ? this.#source.adjust(timeNs, steps, at, nowNs) : timeNs;
  }

  startValue(steps: readonly Step[], at: number, nowNs: TimeNs): Json {
    const own = this.#progress.episode.steps[at] as EpisodeStep;
    const timing = new Timing(this.#progress, steps, nowNs, this.#options);
    const { isAdminOperation, targets } = faultNamed(own.fault);
    const node = this.#nodeOf(at, timing) ?? null;
    const aim = isAdminOperation ? { target: targets[0] ?? null, among: [node] } : { target: node };
    const value = { ...membersOf(steps[at]?.value), ...(refersToNode(own) && aim) };
    const firing = timing.firingOf(at);
    return firing ? triggeredValue(value, firing) : value;
  }

  observe(event: GeneratorEvent, steps: readonly Step[]): Policy {
    const source = this.#source.observe?.(event, steps) ?? this.#source;
    const isReady = (at: number): boolean =>
      new Timing(this.#progress, steps, event.time, this.#options).wantsWrite(at);
    const progress = progressAfter(this.#progress, event, steps, isReady);
    const isSame = source === this.#source && progress === this.#progress;
    return isSame ? this : new Interpreter(source, this.#options, progress);
  }

  #nodeOf(at: number, timing: Timing) {
    const { episode, marks } = this.#progress;
    const hit = marks.slice(0, at).flatMap(({ node }) => node ?? []);
    return episode.steps[at]?.target === SAME_NODE
      ? (timing.firingOf(at)?.node ?? hit[0])
      : hit.at(-1);
  }

  #injectionOf(
    step: EpisodeStep,
    { episode, planned, spareMs }: Turn,
    progress: Progress,
  ): Injection {
    const { number, startNs, unitMs } = progress;
    const { options, start } = step;
    const fault = faultNamed(step.fault);
    const durationMs = Math.round(step.duration * unitMs);
    const label = { number, name: episode.name, ...(planned && { planned }) };
    return {
      fault,
      atNs: startNs,
      value: {
        ...this.#aimOf(step, durationMs, spareMs),
        ...(options && { options }),
        episode: label,
      },
      // Removed members return within their episode, or a later restart would wait for them in vain.
      healAt: (_, doneNs) =>
        fault.isAdminOperation && !fault.losesMembers ? null : doneNs + durationMs * NS_PER_MS,
      // A retry would miss the moment of the other steps.
      retries: start === "with" && !step.awaits && !step.options && !fault.isAdminOperation ? 3 : 0,
      replaces: start === "instead" && fault.isReplaceable === true,
    };
  }

  #aimOf(step: EpisodeStep, durationMs: number, spareMs: number): JsonObject {
    const { failovers } = this.#options;
    const { outlastsFailover, target, until } = step;
    const fault = faultNamed(step.fault);
    // Any other fault would need its links or its severity along with the nodes.
    const stopsNodes = fault.isCrash || PAUSE.some((it) => it === step.fault);
    if (typeof target !== "string")
      return stopsNodes ? { nodes: target } : { target: "all", among: target };
    if (failovers && outlastsFailover) return failovers.startValue(fault, target, spareMs);
    if (!failovers || until !== "failover") return { target };
    const withinMs = Math.min(spareMs, EVENT_WAIT * (failovers.typicalMs ?? Infinity));
    const value = failovers.startValue(fault, target, spareMs);
    if (value.failoverWithinMs === undefined) return value;
    return {
      target,
      failoverWithinMs: Math.min(withinMs, Number(value.failoverWithinMs)),
      overlapMs: durationMs,
    };
  }
}

function refersToNode(step: EpisodeStep | undefined): boolean {
  return step?.target === SAME_NODE || step?.target === PREVIOUS_NODE;
}
