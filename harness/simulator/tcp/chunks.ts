import type { StepperPolicy } from "../../core/plans/stepper-policy.ts";
import { deriveSeed, drawBelow } from "../../core/random.ts";
import type { Link } from "./links.ts";

/** libuv reads at most this much at once. */
export const MAX_READ_BYTES = 65_536;
/** The payload of one Ethernet frame. */
const SEGMENT_BYTES = 1_448;
/** Half of all splits fall within this many bytes of the start, where protocols have their lengths. */
const HEADER_BYTES = 8;
const MAX_SPLITS = 4;
const DRAWS_PER_SPLIT = 3;

export type Chunking = StepperPolicy["network"]["chunkings"][number];

/** Divides the link's latest write into the chunks in which it arrives. Loopback keeps short writes whole. */
export function chunksOf(data: Buffer, link: Link, chunking: Chunking): Buffer[] {
  const isLoopback = link.from === link.to;
  const maxBytes = isLoopback ? MAX_READ_BYTES : chunking.maxBytes;
  const isWhole = data.length <= (isLoopback ? SEGMENT_BYTES : 1);
  const cuts = isWhole ? [] : splitsOf(data.length, link, chunking.splitPercent);
  for (let at = maxBytes; at < data.length; at += maxBytes) cuts.push(at);
  if (cuts.length === 0) return [data];
  const starts = [0, ...new Set(cuts)].sort((a, b) => a - b);
  return starts.map((start, index) => data.subarray(start, starts[index + 1]));
}

function splitsOf(length: number, link: Link, percent: number): number[] {
  if (drawBelow(link.seed, -link.count, 100) >= percent) return [];
  const seed = deriveSeed(link.seed, "split", link.count);
  const splits: number[] = [];
  for (let draw = 0; splits.length < MAX_SPLITS; draw += DRAWS_PER_SPLIT) {
    const within = drawBelow(seed, draw, 2) === 0 ? Math.min(HEADER_BYTES, length) : length;
    splits.push(1 + drawBelow(seed, draw + 1, within - 1));
    if (drawBelow(seed, draw + 2, 100) >= percent) break;
  }
  return splits;
}
