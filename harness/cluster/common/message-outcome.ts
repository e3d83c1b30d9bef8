import { drawBelow, type Seed } from "../../core/random.ts";
import type { Latency, LinkConditions } from "../cluster.ts";

const ONE_MILLION = 1_000_000;
/** The extra delay of a reordered or duplicated message is at most this or twice the mean latency, if larger. */
const LEAST_EXTRA_DELAY_US = 10_000;
/** ln 2, in thousandths. */
const LN2_PERMILLE = 693;

/** Indexes of the random numbers for one message. Each purpose has its own index, so none affects another. */
const DRAW = { jitter: 0, tail: 1, tailLength: 2, overtaking: 3, second: 4 } as const;
/** Indexes within the block for one set of link conditions. The blocks start at `FIRST_OF_CONDITIONS`. */
const DRAW_BY_CONDITIONS = { latency: 0, loss: 1, duplicate: 2, reorder: 3 } as const;
const FIRST_OF_CONDITIONS = 8;
const DRAWS_PER_CONDITION = 4;
const DRAWS_PER_MESSAGE = 64;

/** Baseline delay and jitter that apply under all conditions, because real network delays always vary. */
export interface LinkBaseline {
  /** The minimum delay, and also the maximum jitter, in microseconds. */
  readonly baseUs: number;
  /** Parts per million of messages that take up to `tailUs` longer. */
  readonly tailPpm: number;
  readonly tailUs: number;
}

/** The delivery outcome of a message. */
export interface MessageOutcome {
  /** Null if the message is lost. */
  readonly delayUs: number | null;
  /** The delay of the duplicate, or null if there is none. */
  readonly secondUs: number | null;
  /** The message bypasses the link's FIFO order, so later messages can overtake it. */
  readonly overtaken: boolean;
}

const LOST: MessageOutcome = { delayUs: null, secondUs: null, overtaken: false };

/**
 * Decides the outcome of the `nth` message of a stream. `stream` is the seed for all messages of one kind on one link.
 * Random numbers are keyed by stream and index instead of generated in sequence. Removing a fault, a client or a
 * message from a run therefore leaves other outcomes unchanged, and impossible outcomes cost nothing.
 * @param conditions at most 14, with the network-wide conditions first.
 */
export function messageOutcomeOf(
  stream: Seed,
  nth: number,
  baseline: LinkBaseline,
  conditions: readonly LinkConditions[],
): MessageOutcome {
  const first = nth * DRAWS_PER_MESSAGE;
  let delayUs = baseline.baseUs + drawBelow(stream, first + DRAW.jitter, baseline.baseUs + 1);
  if (happens(stream, first + DRAW.tail, baseline.tailPpm))
    delayUs += drawBelow(stream, first + DRAW.tailLength, baseline.tailUs + 1);
  let overtaken = false;
  let isDuplicated = false;
  let extraUs = LEAST_EXTRA_DELAY_US;
  let own = first + FIRST_OF_CONDITIONS;
  for (const { latency, lossPpm, duplicatePpm, reorderPpm } of conditions) {
    if (happens(stream, own + DRAW_BY_CONDITIONS.loss, lossPpm)) return LOST;
    delayUs += latencyUs(latency, stream, own + DRAW_BY_CONDITIONS.latency);
    extraUs = Math.max(extraUs, 2 * meanUs(latency));
    overtaken ||= happens(stream, own + DRAW_BY_CONDITIONS.reorder, reorderPpm);
    isDuplicated ||= happens(stream, own + DRAW_BY_CONDITIONS.duplicate, duplicatePpm);
    own += DRAWS_PER_CONDITION;
  }
  if (overtaken) delayUs += 1 + drawBelow(stream, first + DRAW.overtaking, extraUs);
  const secondUs = isDuplicated
    ? delayUs + 1 + drawBelow(stream, first + DRAW.second, extraUs)
    : null;
  return { delayUs, secondUs, overtaken };
}

function happens(stream: Seed, draw: number, ppm: number): boolean {
  return ppm > 0 && drawBelow(stream, draw, ONE_MILLION) < ppm;
}

function latencyUs(latency: Latency, stream: Seed, draw: number): number {
  const mean = meanUs(latency);
  switch (latency.kind) {
    case "none":
    case "constant":
      return mean;
    case "uniform":
      return drawBelow(stream, draw, 2 * mean + 1);
    case "exponential":
      return exponentialUs(mean, drawBelow(stream, draw, 2 ** 48));
  }
}

/**
 * Samples an exponential distribution with integer arithmetic, because `Math.log` can differ between JavaScript
 * engines. Counts coin flips until the first head, then interpolates linearly within that half-life.
 * @param bits 48 random bits.
 */
function exponentialUs(mean: number, bits: number): number {
  const halvings = Math.clz32(((bits % 0x1_0000_0000) | 1) >>> 0);
  const withinPermille = Math.floor(bits / 0x1_0000_0000) % 1_000;
  return Math.floor((mean * LN2_PERMILLE * (halvings * 1_000 + withinPermille)) / 1_000_000);
}

function meanUs(latency: Latency): number {
  return Math.round(meanMsOf({ latency }) * 1_000);
}

export function meanMsOf({ latency }: Pick<LinkConditions, "latency">): number {
  return latency.kind === "none" ? 0 : latency.meanMs;
}

/** Whether these conditions deliver every message immediately and exactly once. */
export function isPerfect(conditions: LinkConditions): boolean {
  const { lossPpm, duplicatePpm, reorderPpm } = conditions;
  return meanMsOf(conditions) + lossPpm + duplicatePpm + reorderPpm === 0;
}
