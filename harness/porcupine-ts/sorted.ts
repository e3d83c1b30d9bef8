/** Counting sort is used if the range of the positions is at most this multiple of their number. */
const MOST_SPREAD = 8;

/** Returns the indexes of `positions`, sorted by position and then by index. */
export function sortedBy(positions: Int32Array): Int32Array {
  let first = positions[0] ?? 0;
  let last = first;
  for (const position of positions) {
    if (position < first) first = position;
    if (position > last) last = position;
  }
  return last - first <= MOST_SPREAD * positions.length
    ? byCounting(positions, first, last)
    : byComparing(positions);
}

function byCounting(positions: Int32Array, first: number, last: number): Int32Array {
  const nextAt = new Int32Array(last - first + 2);
  for (const position of positions) {
    const after = position - first + 1;
    nextAt[after] = (nextAt[after] as number) + 1;
  }
  for (let i = 1; i < nextAt.length; i++)
    nextAt[i] = (nextAt[i] as number) + (nextAt[i - 1] as number);
  const sorted = new Int32Array(positions.length);
  for (let index = 0; index < positions.length; index++) {
    const place = (positions[index] as number) - first;
    sorted[nextAt[place] as number] = index;
    nextAt[place] = (nextAt[place] as number) + 1;
  }
  return sorted;
}

/** Packs position and index into one number, because typed arrays sort faster without a comparator. */
function byComparing(positions: Int32Array): Int32Array {
  const { length } = positions;
  const keys = new Float64Array(length);
  for (let i = 0; i < length; i++) keys[i] = (positions[i] as number) * length + i;
  keys.sort();
  const sorted = new Int32Array(length);
  for (let i = 0; i < length; i++) sorted[i] = (keys[i] as number) % length;
  return sorted;
}

/** The number of ascending `positions` that are at most `limit`, by binary search. */
export function countUpTo(positions: Int32Array, limit: number): number {
  let low = 0;
  let high = positions.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((positions[middle] as number) <= limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
