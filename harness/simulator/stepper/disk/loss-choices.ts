// Chooses what a power loss keeps.

import type { StepperPolicy } from "../../../core/plans/stepper-policy.ts";
import { type Random, random, type Seed } from "../../../core/random.ts";
import type { LossChoices } from "./unsynced-changes.ts";
import { BLOCK_BYTES, type Change, type Survival } from "./versioned-file.ts";

type FileChoices = Omit<Survival, "entries">;
type Policy = StepperPolicy["powerLoss"];

/**
 * @param lastChange the number of the disk's latest change.
 * @param keepsJournal whether the worst case is that all names and sizes survive without their data. Default: either.
 */
export function lossChoices(
  policy: Policy,
  seed: Seed,
  lastChange: number,
  keepsJournal?: boolean,
): LossChoices {
  const stream = random(seed, "power-loss");
  switch (stream.pick(policy.styles)) {
    case "no data": {
      const isKept = keepsJournal ?? stream.chance(1, policy.keptNamesOdds);
      return {
        entries: (open) => (isKept ? open.length : 0),
        forFile: () => withoutData(isKept && stream.chance(1, policy.keptSizeOdds)),
      };
    }
    case "ordered": {
      const torn = lastChange + 1 - stream.below(stream.pick(policy.reaches) + 1);
      return {
        entries: (open) => open.filter(({ number }) => number < torn).length,
        forFile: () => inOrder(torn, stream, policy),
      };
    }
    case "scattered":
      return {
        entries: (open) => anyPrefix(open, stream, policy),
        forFile: () => scattered(stream, policy),
      };
    default: {
      const byStyle = {
        nothing: withoutData(false),
        size: withoutData(true),
        everything: EVERYTHING,
        scattered: scattered(stream, policy),
      };
      return {
        entries: (open) => anyPrefix(open, stream, policy),
        forFile: () => byStyle[stream.pick(policy.fileStyles)],
      };
    }
  }
}

const EVERYTHING: FileChoices = { count: (writes) => writes.length, tear: (_, most) => most };

function withoutData(keepsSize: boolean): FileChoices {
  return { ...EVERYTHING, count: (writes, of) => (keepsSize && of === "size" ? writes.length : 0) };
}

/** The changes before `torn` survive, and so do the first sectors of that write. */
function inOrder(torn: number, stream: Random, policy: Policy): FileChoices {
  let sectors = stream.below(stream.pick(policy.tornSectors));
  return {
    count: (writes, of) =>
      writes.filter(
        ({ number }) => number < torn || (number === torn && (of === "size" || sectors-- > 0)),
      ).length,
    tear: (_, most) => most,
  };
}

function scattered(stream: Random, policy: Policy): FileChoices {
  return {
    count: (writes) => anyPrefix(writes, stream, policy),
    // The kernel extends a file by whole pages.
    tear(least, most) {
      const size = stream.between(least, most);
      const atPage = size - (size % BLOCK_BYTES);
      return atPage > least && stream.chance(1, policy.pageEndOdds) ? atPage : most;
    },
  };
}

function anyPrefix(changes: readonly Change[], stream: Random, policy: Policy): number {
  return stream.chance(1, policy.keptWritesOdds)
    ? changes.length
    : stream.below(changes.length + 1);
}
