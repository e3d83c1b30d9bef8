import { z } from "zod";
import type { Fault } from "../fault.ts";
import { KILLING_FAULT, type ProcessFault, processFault } from "../processes/process-fault.ts";

const restoredSchema = z.object({ disk: z.object({ file: z.string(), offset: z.number() }) });

/** A lost write: the disk acknowledged it, but still has the old data. Checksums within the chunk cannot reveal that. */
const BOUNDED: ProcessFault = {
  ...KILLING_FAULT,
  name: "stale-chunk",
  summary:
    "Kills servers in a fixed minority, restores an older version of one chunk of a file, and restarts them.",
  losesMembers: true,
  stop: "start-with-stale-chunk",
  injectedLabel: "restored a stale chunk on",
  targets: ["one", "minority"],
  isLasting: true,
  keepsToMinority: true,
  canHit: ["running"],
  over: [],
  waitsForNode: true,
  inject: ({ nodeFaults }, node, seed) => nodeFaults.inject(node, { kind: "stale-chunk", seed }),
  describe(evidence) {
    const chunk = restoredSchema.safeParse(evidence).data?.disk;
    return chunk ? `${chunk.file} at byte ${chunk.offset}` : null;
  },
};

export const staleChunk: Fault = {
  ...processFault(BOUNDED),
  unbounded: processFault({
    ...BOUNDED,
    targets: ["one", "minority", "majority", "all"],
    keepsToMinority: false,
  }),
};
