// Chooses what a power loss keeps. Independent choices would almost never keep nothing or everything, so each power loss has a style.

import { type Random, random, type Seed } from "../../../core/random.ts";
import type { LossChoices } from "./unsynced-changes.ts";
import { BLOCK_BYTES, type Change, type Survival } from "./versioned-file.ts";

type FileChoices = Omit<Survival, "entries">;

/** How far back a power loss in the style `ordered` can reach, in changes. */
const REACHES = [1, 2, 4, 8, 32];

/**
 * @param lastChange the number of the disk's latest change.
 * @param keepsJournal whether the worst case is that all names and sizes survive without their data. Default: either.
 */
export function lossChoices(seed: Seed, lastChange: number, keepsJournal?: boolean): LossChoices {
  const stream = random(seed, "power-loss");
  switch (stream.pick(["no data", "no data", "ordered", "scattered", "by file"])) {
    case "no data": {
      const isKept = keepsJournal ?? stream.chance(1, 2);
      return {
        entries: (open) => (isKept ? open.length : 0),
        forFile: () => withoutData(isKept && stream.chance(1, 2)),
      };
    }
    case "ordered": {
      const torn = lastChange + 1 - stream.below(stream.pick(REACHES) + 1);
      return {
        entries: (open) => open.filter(({ number }) => number < torn).length,
        forFile: () => inOrder(torn, stream),
      };
    }
    case "scattered":
      return { entries: (open) => anyPrefix(open, stream), forFile: () => scattered(stream) };
    default:
      return {
        entries: (open) => anyPrefix(open, stream),
        forFile: () =>
          stream.pick([
            withoutData(false),
            withoutData(true),
            EVERYTHING,
            EVERYTHING,
            scattered(stream),
          ]),
      };
  }
}

const EVERYTHING: FileChoices = { count: (writes) => writes.length, tear: (_, most) => most };

function withoutData(keepsSize: boolean): FileChoices {
  return { ...EVERYTHING, count: (writes, of) => (keepsSize && of === "size" ? writes.length : 0) };
}

/** The changes before `torn` survive, and so do the first sectors of that write. */
function inOrder(torn: number, stream: Random): FileChoices {
  let sectors = stream.below(stream.pick([2, 8, 32]));
  return {
    count: (writes, of) =>
      writes.filter(
        ({ number }) => number < torn || (number === torn && (of === "size" || sectors-- > 0)),
      ).length,
    tear: (_, most) => most,
  };
}

function scattered(stream: Random): FileChoices {
  return {
    count: (writes) => anyPrefix(writes, stream),
    // The kernel extends a file by whole pages.
    tear(least, most) {
      const size = stream.between(least, most);
      const atPage = size - (size % BLOCK_BYTES);
      return atPage > least && stream.chance(1, 2) ? atPage : most;
    },
  };
}

function anyPrefix(changes: readonly Change[], stream: Random): number {
  return stream.chance(1, 3) ? changes.length : stream.below(changes.length + 1);
}
