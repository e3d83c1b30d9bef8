// Decides when the clients of a simulated hunt send. Each request costs CPU, and requests that overlap test more than
// the same number spread out, so all groups send together, in *volleys*.

import { type Burst, plannedEpisodeOf } from "../../core/faults/episodes.ts";
import { faultRecord } from "../../core/faults/faults.ts";
import type { Op } from "../../core/history/op.ts";
import { isWrite } from "../../core/history/operation-types.ts";
import { NS_PER_MS, NS_PER_S, type TimeNs } from "../../core/ids.ts";
import { delayMsOf, type Plan } from "../../core/plans/plan.ts";
import { logUniform, type Random, random } from "../../core/random.ts";
import { membersOf } from "../../core/values/json.ts";
import type { EpisodeOptions } from "../../nemesis/episodes/interpreter.ts";
import { hasTrait } from "../../nemesis/faults/registry.ts";

type Gate = NonNullable<EpisodeOptions["gate"]>;

interface GateState {
  readonly isComparing: boolean;
  readonly isFinishing: boolean;
}

export interface Volley {
  readonly startNs: TimeNs;
  /** The time over which its requests are spread. */
  readonly widthNs: number;
  /** Its size, compared with the usual one. */
  readonly share: number;
  /** When the next one starts, unless an event starts it earlier. */
  readonly nextNs: TimeNs;
}

/** In message delays. Narrow volleys are batched, and wide ones meet the earlier requests half done. */
const WIDTH = { least: 1, most: 12 } as const;
/** A long wait without any fault or heal gets up to this many times fewer volleys. That starts sooner while all writes fail. */
const CALM = { afterNs: 4 * NS_PER_S, afterStalledGaps: 3, most: 8 } as const;
/** While all writes fail, a few requests test as much as many. Each that fails can also cost a new connection. */
const STALLED_SHARE = 1 / 3;
/** The other groups' keys must change during a burst too. */
const IN_BURST = { requestsBetween: 20, mostVolleys: 120 } as const;
/** The first fault of one episode in this many gets no volleys, because an idle system has states of its own. */
const QUIET_ODDS = 5;
/** An episode that starts idle gets no volley until one gap after its first fault, or for this many gaps. */
const IDLE_GAPS = 12;
/** Where a run only waits for requests, its volleys come this many times as often. */
const HASTE = 4;
/** A lag tests only the state that changes meanwhile, and filler writes make it brief. So this many of its volleys hurry. */
const IN_LAG = 16;
const TICK_NS = 1_000;

/** Starts a volley before most episodes, after each injection, heal and election, when writes resume, and now and then. */
export class Volleys {
  /** That of the current episode. Each episode that starts gives a new object. */
  burst: Burst | null = null;
  /** It waits for the first write to succeed, because a new cluster may have no leader yet. */
  #firstBurst: Burst | undefined;
  #firstEpisodeNs: TimeNs = 0;
  readonly #plan: Plan;
  readonly #gapNs: number;
  readonly #random: Random;
  #latest: Volley = { startNs: -Infinity, widthNs: 0, share: 1, nextNs: 0 };
  #requests = 0;
  #episode = 0;
  #isQuiet = false;
  #idleUntilNs: TimeNs = 0;
  #gate: GateState = { isComparing: false, isFinishing: false };
  /** The volleys that must come before the next episode, and whether only they are still awaited. */
  #owed = 0;
  #isOwing = false;
  #hurried = 0;
  #changedNs: TimeNs = 0;
  /** The time of the latest fault or heal, until a write succeeds well after it. */
  #stalledNs: TimeNs | null = null;
  /** When the next episode may start. Null until it is ready to. */
  #cueNs: TimeNs | null = null;

  constructor(plan: Plan, { firstBurst, gapMs }: NonNullable<Plan["volleys"]>) {
    this.#firstBurst = firstBurst;
    this.#plan = plan;
    this.#gapNs = gapMs * NS_PER_MS;
    this.#random = random(plan.noiseSeed, "volleys");
  }

  at(nowNs: TimeNs): Volley {
    if (nowNs < this.#latest.nextNs) return this.#latest;
    // New writes could hide a difference between replicas.
    if (this.#gate.isComparing) this.#latest = { ...this.#latest, nextNs: nowNs + this.#gapNs };
    else this.#start(nowNs, this.#stalledNs === null ? 1 : STALLED_SHARE);
    return this.#latest;
  }

  /** Holds each episode back until `gate` opens, and then until requests are in flight. */
  after(gate: Gate & GateState): Gate {
    this.#gate = gate;
    return { heldUntilNs: (nowNs) => gate.heldUntilNs(nowNs) ?? this.#heldUntilNs(nowNs) };
  }

  #heldUntilNs(nowNs: TimeNs): TimeNs | null {
    if (nowNs < this.#firstEpisodeNs) return this.#firstEpisodeNs;
    this.#isOwing = this.#owed > 0;
    if (this.#isOwing) return this.at(nowNs).nextNs;
    if (this.#cueNs !== null) return nowNs < this.#cueNs ? this.#cueNs : null;
    if (this.#plan.phases?.[0]?.episodes[this.#episode]?.startsIdle)
      this.#idleUntil(nowNs + IDLE_GAPS * this.#gapNs);
    this.#isQuiet = this.#random.chance(1, QUIET_ODDS);
    if (!this.#isQuiet) this.#start(nowNs);
    const { widthNs } = this.#latest;
    this.#cueNs = nowNs + this.#random.between(Math.ceil(widthNs / 3), widthNs + this.#delayNs);
    // The clients may have been polled already.
    return nowNs + TICK_NS;
  }

  onOp(op: Op): void {
    if (typeof op.process === "number") this.#onRequest(op);
    else if (membersOf(op.value).note === "leader") this.#start(op.time);
    else this.#onFault(op);
  }

  #onRequest(op: Op): void {
    if (this.#firstBurst && this.#episode === 0 && op.type === "ok" && isWrite(op)) {
      const { operations, rate } = this.#firstBurst;
      [this.burst, this.#firstBurst] = [this.#firstBurst, undefined];
      this.#firstEpisodeNs = op.time + Math.round((1_000 * operations) / rate) * NS_PER_MS;
    }
    const { mostVolleys, requestsBetween } = IN_BURST;
    const between = Math.max(requestsBetween, (this.burst?.operations ?? 0) / mostVolleys);
    if (op.type === "invoke" && ++this.#requests >= between) this.#start(op.time);
    if (op.type !== "ok" || this.#stalledNs === null || !isWrite(op)) return;
    if (op.time - this.#stalledNs > 2 * this.#gapNs || this.#latest.share < 1) this.#start(op.time);
    // An earlier write may have been in flight at the fault.
    if (op.time - this.#stalledNs > WIDTH.most * this.#delayNs) this.#stalledNs = null;
  }

  #onFault(op: Op): void {
    const { episode, number = this.#episode } = plannedEpisodeOf(op, this.#plan.phases) ?? {};
    if (number !== this.#episode) {
      [this.#episode, this.#cueNs] = [number, null];
      this.burst = episode?.burst ? { ...episode.burst } : null;
      this.#owed = episode?.burst?.volleysAfter ?? 0;
      this.#hurried = this.#owed > 0 ? IN_LAG : 0;
    }
    // The rest of the burst would mostly fail.
    if (this.burst?.endsAtCrash && hasTrait(faultRecord(op)?.fault ?? "", "isCrash"))
      this.burst = null;
    if (!faultRecord(op)?.nodes.length) return;
    const share = this.#stalledNs === null ? 1 : this.#latest.share;
    this.#changedNs = this.#stalledNs = op.time;
    if (op.time + this.#gapNs < this.#idleUntilNs) this.#idleUntil(op.time + this.#gapNs);
    if (!this.#isQuiet) this.#start(op.time, share);
    this.#isQuiet = false;
  }

  #idleUntil(nextNs: TimeNs): void {
    this.#idleUntilNs = nextNs;
    this.#latest = { ...this.#latest, nextNs };
  }

  get #delayNs(): number {
    return Math.round((1 + delayMsOf(this.#plan)) * NS_PER_MS);
  }

  /** Events at nearly the same moment share a volley. */
  #start(startNs: TimeNs, share = 1): void {
    if (startNs < this.#idleUntilNs) return;
    const latest = this.#latest;
    if (startNs < latest.startNs + latest.widthNs / 2 && share <= latest.share) return;
    const widthNs = this.#delayNs * logUniform(this.#random, WIDTH.least, WIDTH.most);
    const afterNs = this.#stalledNs === null ? CALM.afterNs : CALM.afterStalledGaps * this.#gapNs;
    const calm = Math.min(CALM.most, Math.max(1, (startNs - this.#changedNs) / afterNs));
    if (this.#isOwing) this.#owed--;
    const pace = this.#hurried-- > 0 || this.#isOwing || this.#gate.isFinishing ? 1 / HASTE : calm;
    const gapNs = (pace * this.#gapNs * this.#random.between(50, 150)) / 100;
    this.#latest = { startNs, widthNs, share, nextNs: startNs + widthNs + Math.round(gapNs) };
    this.#requests = 0;
  }
}
