import { episodesIn } from "../../core/faults/episodes.ts";
import { failedInjections, faultBands } from "../../core/faults/fault-bands.ts";
import type { FaultWindow } from "../../core/faults/faults.ts";
import type { TimeNs } from "../../core/ids.ts";
import type { RunData } from "../run-data.ts";

/** In a history without labels, a longer time without faults ends an episode. */
const CALM_NS = 1e9;
const MOST_SHRUNK = 3;
const REWRITES = ["maintenance", "compaction", "defragmentation", "membership"];

interface ToldEpisode {
  readonly label: ReturnType<typeof episodesIn>[number] | undefined;
  readonly faults: FaultWindow[];
  readonly fromNs: TimeNs;
  toNs: TimeNs;
}

/**
 * The few episodes that explain a failure, without the faults that came after it.
 * @param goodNs the last moment at which all was well, such as the acknowledgment of a lost write.
 * @param wrongNs the first wrong result. Null if only a check at the end of the run revealed the failure.
 */
export function toldEpisodes(
  { history, plan, verdict }: RunData,
  goodNs: TimeNs,
  wrongNs: TimeNs | null,
): readonly Readonly<ToldEpisode>[] {
  const labels = episodesIn(history);
  // An admin operation works from its request on, also in the simulator.
  const requested = faultBands(history, "local");
  const bands = faultBands(history, verdict.driver).map((it, at) =>
    REWRITES.includes(it.fault) ? (requested[at] ?? it) : it,
  );
  const faults = [...bands, ...failedInjections(history)];
  const all: ToldEpisode[] = [];
  for (const fault of faults.sort((a, b) => a.fromNs - b.fromNs)) {
    const [fromNs, toNs, last] = [fault.fromNs, fault.toNs ?? history.endNs, all.at(-1)];
    if (fromNs > (wrongNs ?? Infinity)) break;
    const label = labels.findLast(({ op }) => op.time <= fromNs);
    if (last && last.label === label && (label || fromNs <= last.toNs + CALM_NS)) {
      last.faults.push(fault);
      last.toNs = Math.max(last.toNs, toNs);
    } else all.push({ label, faults: [fault], fromNs, toNs });
  }
  const next = all.find(({ toNs }) => toNs >= goodNs);
  const latest = all.findLast(({ fromNs }) => fromNs <= (wrongNs ?? goodNs));
  // Stored data is often damaged by an admin operation, and read again only after a restart.
  const admin = all.findLast(
    ({ faults, toNs }) => toNs >= goodNs && faults.some(({ fault }) => REWRITES.includes(fault)),
  );
  // Shrinking has removed what it could, and has cut the run after the episode that did the damage.
  const told = plan?.isShrunk ? all.slice(-MOST_SHRUNK) : [next, latest];
  return all.filter((it) => told.includes(it) || it === admin);
}
