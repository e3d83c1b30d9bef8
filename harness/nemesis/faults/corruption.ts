import { z } from "zod";
import type { Cluster, Verification } from "../../cluster/cluster.ts";
import {
  CORRUPTED_DATA,
  type CorruptionBound,
  FILE_CORRUPTION_KINDS,
  type FileCorruption,
} from "../../core/faults/fault-types.ts";
import type { NodeId } from "../../core/ids.ts";
import { random, type Seed } from "../../core/random.ts";
import type { Fault } from "../fault.ts";
import { type FaultOptions, wordOption } from "../fault-options.ts";
import { KILLING_FAULT, type ProcessFault, processFault } from "../processes/process-fault.ts";

const CORRUPTION_KINDS: Readonly<Record<CorruptionBound, readonly FileCorruption["kind"][]>> = {
  "found-out": ["bit-flip", "misdirected"],
  none: FILE_CORRUPTION_KINDS,
};

const optionsSchema = z.strictObject({
  file: z
    .string()
    .regex(/^(?!\.?\/)/, {
      error: "Give a pattern relative to the data folder, such as wal/*.log.",
    })
    .optional(),
  data: wordOption(CORRUPTED_DATA).optional(),
});

/**
 * The bounded fault corrupts only a minority, in ways that the host detects, and those nodes may never return. Any
 * system that tolerates losing a minority must survive it. No system is guaranteed to survive the unbounded fault.
 */
const BOUNDED: ProcessFault = {
  ...KILLING_FAULT,
  name: "corruption",
  summary:
    "Kills nodes in a fixed minority, flips a bit or misplaces a record on their disks, and restarts them.",
  losesMembers: true,
  stop: "start-corrupted",
  injectedLabel: "corrupted",
  targets: ["one", "minority"],
  isLasting: true,
  keepsToMinority: true,
  options: optionsSchema,
  checkOptions: (_, { isOpaque }) =>
    isOpaque === false
      ? { problem: "only servers take file and data", hint: "Remove the option." }
      : null,
  // Only Docker and steppers corrupt the files of servers.
  chooseOptions: (_, stream, { driver, isStepped }) =>
    (driver === "docker" || isStepped) && stream.chance(4, 5) ? { data: "new" } : {},
  inject: (cluster, node, seed, options) => corrupt(cluster, node, seed, "found-out", options),
};

export const corruption: ProcessFault & Fault = {
  ...processFault(BOUNDED),
  unbounded: processFault({
    ...BOUNDED,
    targets: ["one", "minority", "majority", "all"],
    keepsToMinority: false,
    inject: (cluster, node, seed, options) => corrupt(cluster, node, seed, "none", options),
  }),
};

/** Tries the kinds of corruption in random order until one finds data to corrupt. */
async function corrupt(
  { nodeFaults }: Cluster,
  node: NodeId,
  seed: Seed,
  bound: CorruptionBound,
  given: FaultOptions,
): Promise<Verification | null> {
  const options = optionsSchema.parse(given);
  for (const kind of random(seed, "damage").shuffle(CORRUPTION_KINDS[bound])) {
    const corruption = { kind, bound, seed, ...options };
    const verification = await nodeFaults.inject(node, { kind: "corruption", corruption });
    if (verification) return verification;
  }
  if (options.file === undefined) return null;
  return {
    holds: false,
    evidence: null,
    unsupported: `${node} has no data in a file that matches ${options.file}`,
  };
}
