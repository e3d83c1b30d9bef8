import { namedReason, takeMost, verdictOn } from "../../harness/checkers/findings.ts";
import type { History } from "../../harness/core/history/history.ts";
import { NS_PER_MS } from "../../harness/core/ids.ts";
import { plural } from "../../harness/core/values/plural.ts";
import type { Checker } from "../../harness/core/verdicts/checker.ts";
import { renderFinding } from "../../harness/core/verdicts/render.ts";
import { opRef, text } from "../../harness/core/verdicts/text.ts";
import type { Finding } from "../../harness/core/verdicts/verdict.ts";
import { FINAL_FIND, foundIn, isFind, rowIn, strayKeysIn, TAGS } from "./operations.ts";
import { isSuccess, type Success, type Version, versionsByKey } from "./versions.ts";

const ANOMALIES = {
  "phantom-entry":
    "A find returned a row that no client had written with that key and tag, or a key twice.",
  "stale-index": "A find did not reflect a write that had taken effect before the find started.",
  "index-diverged": "The index still differed from the rows after it had time to catch up.",
};

/** One key that a find got wrong. */
interface Mismatch {
  readonly find: Success;
  readonly key: number;
  /** The value that the find returned. Undefined: it omitted the key. */
  readonly n: number | undefined;
  /** The operation that had outdated this result. Null: the result was never right. */
  readonly outdatedBy: Success | null;
}

/**
 * Compares each find with the reads and writes, key by key. A find need not be a snapshot of all keys.
 * @param mayLag whether stale finds are only measured. Final finds must never be stale.
 */
export function indexChecker({ mayLag }: { readonly mayLag: boolean }): Checker {
  return {
    name: "secondary-index",
    anomalies: ANOMALIES,
    async check(history) {
      const finds = history.operations
        .filter(isSuccess)
        .filter(({ invoke }) => isFind(invoke.f))
        .sort((a, b) => a.completion.index - b.completion.index);
      const mismatches = mismatchesOf(history, finds);
      const lasting = mismatches.filter((it) => anomalyOf(it) !== "stale-index");
      const findings = takeMost(findingsOf(mayLag ? lasting : mismatches, history));
      const finals = finds.filter(({ invoke }) => invoke.f === FINAL_FIND);
      const unchecked = TAGS.find((tag) => !finals.some(({ invoke }) => invoke.key === tag));
      const why = unchecked === undefined ? null : `No final find of ${unchecked} succeeded.`;
      const lagsMs = lagsOf(mismatches);
      const [medianLagMs = 0, maxLagMs = 0] = [lagsMs[lagsMs.length >> 1], lagsMs.at(-1)];
      const models = {
        convergence: lasting.length === 0 && (why === null || "unknown"),
        ...(mismatches.length > 0 && { linearizable: false }),
      };
      const staleFinds = lagsMs.length;
      const figures = { finds: finds.length, staleFinds, medianLagMs, maxLagMs };
      const broken = staleFinds > 0 && { brokenBy: { linearizable: "stale-index" } };
      const details = { ...figures, models, ...broken };
      const result = verdictOn(findings, why, { details }, namedReason(findings));
      if (result.valid !== true || staleFinds === 0) return result;
      const reason = `${staleFinds} of ${plural(finds.length, "find")} ${staleFinds === 1 ? "was" : "were"} stale. The index lagged by a median of ${medianLagMs} ms, and by up to ${maxLagMs} ms.`;
      return { ...result, reason };
    },
  };
}

/** @param finds in the order of their completions. */
function mismatchesOf(history: History, finds: readonly Success[]): readonly Mismatch[] {
  const keys = new Map([...versionsByKey(history)].map(([key, all]) => [key, new KeySweep(all)]));
  const mismatches: Mismatch[] = [];
  for (const find of finds) {
    const found = foundIn(find.completion);
    const stray = strayKeysIn(find.completion);
    for (const key of new Set([...keys.keys(), ...found.keys()])) {
      const n = found.get(key);
      const version = keys.get(key)?.explain(find, n);
      if (version === undefined || stray.has(key))
        mismatches.push({ find, key, n, outdatedBy: null });
      else if (endOf(version) < find.invoke.index)
        mismatches.push({ find, key, n, outdatedBy: version.replacedBy });
    }
  }
  return mismatches;
}

/** The versions of one key whose writes started before the current find completed. */
class KeySweep {
  readonly #versions: readonly Version[];
  readonly #byNumber = new Map<number | undefined, Version>();
  /** For each tag, the version that was replaced last. */
  readonly #byTag = new Map<string | undefined, Version>();
  #next = 0;

  constructor(versions: readonly Version[]) {
    this.#versions = versions;
  }

  /** The most recent version that would make the find return `n` for this key, or omit the key. */
  explain({ completion, invoke }: Success, n: number | undefined): Version | undefined {
    this.#advanceTo(completion.index);
    if (n !== undefined) {
      const version = this.#byNumber.get(n);
      return version?.write && rowIn(version.write).tag === invoke.key ? version : undefined;
    }
    let latest: Version | undefined;
    for (const [tag, version] of this.#byTag)
      if (tag !== invoke.key) latest = later(latest, version);
    return latest;
  }

  #advanceTo(index: number): void {
    for (; this.#next < this.#versions.length; this.#next++) {
      const version = this.#versions[this.#next] as Version;
      if (version.write && version.write.index > index) return;
      const { n, tag } = rowIn(version.write ?? { value: null });
      this.#byNumber.set(n, version);
      this.#byTag.set(tag, later(this.#byTag.get(tag), version));
    }
  }
}

function later(a: Version | undefined, b: Version): Version {
  return a !== undefined && endOf(a) > endOf(b) ? a : b;
}

function endOf({ replacedBy }: Version): number {
  return replacedBy?.completion.index ?? Infinity;
}

function anomalyOf({ find, outdatedBy }: Mismatch): keyof typeof ANOMALIES {
  if (outdatedBy === null) return "phantom-entry";
  return find.invoke.f === FINAL_FIND ? "index-diverged" : "stale-index";
}

/** For each stale find, how long its oldest result had been outdated. Ascending. */
function lagsOf(mismatches: readonly Mismatch[]): readonly number[] {
  const lags = new Map<Success, number>();
  for (const { find, outdatedBy } of mismatches) {
    if (outdatedBy === null) continue;
    const lagMs = Math.round((find.invoke.time - outdatedBy.completion.time) / NS_PER_MS);
    lags.set(find, Math.max(lags.get(find) ?? 0, lagMs));
  }
  return [...lags.values()].sort((a, b) => a - b);
}

function* findingsOf(mismatches: readonly Mismatch[], history: History): Iterable<Finding> {
  for (const mismatch of mismatches) {
    const { find, key, n, outdatedBy } = mismatch;
    const result = n === undefined ? `omitted key ${key}` : `returned key ${key} with value ${n}`;
    const claim = text`the find of ${String(find.invoke.key)} at ${opRef(find.completion.index)} ${result}`;
    const { n: newer = "none", tag = "no tag" } = rowIn(outdatedBy?.completion ?? { value: null });
    const message = outdatedBy
      ? text`${claim},\nbut before the find started, the ${outdatedBy.invoke.f} at ${opRef(outdatedBy.completion.index)} showed that the key had changed to value ${newer} (${tag})`
      : text`${claim},\nbut ${strayKeysIn(find.completion).has(key) ? "it returned that key twice, or with another tag" : "no such write could have taken effect by then"}`;
    const involved = outdatedBy ? [outdatedBy, find] : [find];
    const ops = involved.flatMap(({ completion, invoke }) => [invoke.index, completion.index]);
    yield renderFinding({ anomaly: anomalyOf(mismatch), message, ops, key }, history);
  }
}
