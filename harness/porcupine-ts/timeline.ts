import { type Operation, validate } from "./operation.ts";

/** The return position of an operation that never returned. */
export const NEVER = 0x7fff_ffff;

/** The calls and returns of a history as positions in a total order. Arrays are indexed by operation. */
export interface Timeline {
  readonly callAt: Int32Array;
  readonly returnAt: Int32Array;
  /** Operation indexes in call order. */
  readonly byCall: Int32Array;
}

/** Called periodically in long passes. Throws after the deadline. */
export type CheckDeadline = () => void;

/** A pass over a history checks the deadline when these bits of its index are all set. */
export const CLOCK_MASK = 0xffff;

/** Up to this number of events, a comparison sort is faster than a radix sort. */
const FEW_EVENTS = 4_096;

/**
 * Sorts all calls and returns into a total order, in which "a returned before b was called" is `returnAt[a] <
 * callAt[b]`.
 *
 * Intervals are closed: at equal times, calls come before returns, so an operation that returned at 5 is concurrent
 * with one called at 5. Clocks have limited resolution, so the real order of such events is unknown. Take `write 1`
 * over [0, 5] and `read -> 0` over [5, 9]: ordering the write first would report a stale read on a correct register.
 * The cost is that a real violation within one clock tick is missed, which is better than a false alarm. To avoid ties,
 * use a finer clock or log positions.
 * @throws RangeError if a time is not finite, or an operation returns before its call.
 */
export function layOut(
  operations: readonly Operation<unknown, unknown>[],
  checkDeadline: CheckDeadline = () => {},
): Timeline {
  const moments = momentsOf(operations, checkDeadline);
  const { isDense, times } = moments;
  if (isDense) return countTicks(moments, checkDeadline);
  return inOrder(
    times.length <= FEW_EVENTS ? byComparing(times) : byDigits(times, checkDeadline),
    times,
  );
}

interface Moments {
  /** The call times of all operations, then their return times (Infinity for those that never returned). */
  readonly times: Float64Array<ArrayBuffer>;
  readonly first: number;
  readonly last: number;
  /** True if all times are integers, and their range is not much larger than the number of events. */
  readonly isDense: boolean;
}

function momentsOf(
  operations: readonly Operation<unknown, unknown>[],
  checkDeadline: CheckDeadline,
): Moments {
  const count = operations.length;
  const times = new Float64Array(2 * count);
  let areIntegers = true;
  let first = Number.POSITIVE_INFINITY;
  let last = Number.NEGATIVE_INFINITY;
  for (let i = 0; i < count; i++) {
    if ((i & CLOCK_MASK) === CLOCK_MASK) checkDeadline();
    const operation = operations[i] as Operation<unknown, unknown>;
    validate(operation);
    const { call, return: end } = operation;
    const latest = end ?? call;
    // Adding 0 turns -0 into 0, which has a different bit pattern.
    times[i] = call + 0;
    times[count + i] = end === null ? Number.POSITIVE_INFINITY : end + 0;
    if (call < first) first = call;
    if (latest > last) last = latest;
    areIntegers &&= Number.isSafeInteger(call) && Number.isSafeInteger(latest);
  }
  return { times, first, last, isDense: count > 0 && areIntegers && last - first <= 16 * count };
}

/** A linear-time counting sort for the common case in which times are log positions. */
function countTicks({ times, first, last }: Moments, checkDeadline: CheckDeadline): Timeline {
  const count = times.length / 2;
  const nextAt = new Int32Array(2 * (last - first + 1) + 1);
  const countAt = (bucket: number) => {
    nextAt[bucket + 1] = (nextAt[bucket + 1] as number) + 1;
  };
  for (let i = 0; i < count; i++) {
    const end = times[count + i] as number;
    countAt(2 * ((times[i] as number) - first));
    if (end !== Number.POSITIVE_INFINITY) countAt(2 * (end - first) + 1);
  }
  checkDeadline();
  for (let i = 1; i < nextAt.length; i++)
    nextAt[i] = (nextAt[i] as number) + (nextAt[i - 1] as number);
  checkDeadline();
  const callAt = new Int32Array(count);
  const returnAt = new Int32Array(count).fill(NEVER);
  for (let i = 0; i < count; i++) {
    const end = times[count + i] as number;
    const atCall = 2 * ((times[i] as number) - first);
    callAt[i] = nextAt[atCall] as number;
    nextAt[atCall] = (nextAt[atCall] as number) + 1;
    if (end === Number.POSITIVE_INFINITY) continue;
    const atReturn = 2 * (end - first) + 1;
    returnAt[i] = nextAt[atReturn] as number;
    nextAt[atReturn] = (nextAt[atReturn] as number) + 1;
  }
  return { callAt, returnAt, byCall: sortedByPosition(callAt, 2 * count) };
}

/** Indexes sorted by position. The positions must be distinct and less than `end`. */
function sortedByPosition(positions: Int32Array, end: number): Int32Array {
  const indexAt = new Int32Array(end).fill(-1);
  for (let i = 0; i < positions.length; i++) indexAt[positions[i] as number] = i;
  const sorted = new Int32Array(positions.length);
  let count = 0;
  for (const index of indexAt) if (index >= 0) sorted[count++] = index;
  return sorted;
}

function byComparing(times: Float64Array): Uint32Array {
  const events = Uint32Array.from(times, (_, i) => i);
  return events.sort((a, b) => (times[a] as number) - (times[b] as number) || a - b);
}

/** A radix sort, 16 bits at a time. It is stable and the input lists calls first, so calls win ties. */
export function byDigits(
  times: Float64Array<ArrayBuffer>,
  checkDeadline: CheckDeadline,
): Uint32Array {
  const words = sortableBits(times);
  checkDeadline();
  let events = new Uint32Array(times.length);
  for (let i = 0; i < events.length; i++) events[i] = i;
  let sorted = new Uint32Array(events.length);
  for (let digit = 0; digit < 4; digit++) {
    checkDeadline();
    const word = digit >>> 1;
    const shift = 16 * (digit & 1);
    const nextAt = new Uint32Array(1 << 16);
    for (let i = word; i < words.length; i += 2) {
      const value = ((words[i] as number) >>> shift) & 0xffff;
      nextAt[value] = (nextAt[value] as number) + 1;
    }
    if (nextAt.includes(times.length)) continue;
    checkDeadline();
    let before = 0;
    for (let value = 0; value < nextAt.length; value++) {
      const here = nextAt[value] as number;
      nextAt[value] = before;
      before += here;
    }
    for (const event of events) {
      const value = ((words[2 * event + word] as number) >>> shift) & 0xffff;
      sorted[nextAt[value] as number] = event;
      nextAt[value] = (nextAt[value] as number) + 1;
    }
    [events, sorted] = [sorted, events];
  }
  return events;
}

/** Maps the times to unsigned 64-bit integers (low word first) that sort in the same order. */
function sortableBits(times: Float64Array<ArrayBuffer>): Uint32Array {
  const bits = new Uint32Array(times.buffer);
  const words = new Uint32Array(bits.length);
  const [lowest] = new Uint8Array(Uint16Array.of(1).buffer);
  const lowWord = lowest === 1 ? 0 : 1;
  for (let i = 0; i < words.length; i += 2) {
    const low = bits[i + lowWord] as number;
    const high = bits[i + 1 - lowWord] as number;
    const isNegative = high >>> 31 === 1;
    words[i] = isNegative ? ~low : low;
    words[i + 1] = isNegative ? ~high : high | 0x8000_0000;
  }
  return words;
}

function inOrder(events: Uint32Array, times: Float64Array): Timeline {
  const count = times.length / 2;
  const callAt = new Int32Array(count);
  const returnAt = new Int32Array(count).fill(NEVER);
  const byCall = new Int32Array(count);
  let calls = 0;
  for (let position = 0; position < events.length; position++) {
    const event = events[position] as number;
    if (event < count) {
      callAt[event] = position;
      byCall[calls++] = event;
    } else if (times[event] !== Number.POSITIVE_INFINITY) {
      returnAt[event - count] = position;
    }
  }
  return { callAt, returnAt, byCall };
}
