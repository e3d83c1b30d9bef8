import type { History } from "../../core/history/history.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import type { ConsistencyModel } from "../../core/verdicts/consistency.ts";
import { renderFinding } from "../../core/verdicts/render.ts";
import { healedAtNs, restOf, SETTLE_MS } from "../consistency/convergence/settling.ts";
import { verdictOn } from "../findings.ts";
import type { NamedChecker } from "../named-checker.ts";
import { whyNothingIsProven } from "../nothing-succeeded.ts";
import { laggards, reorderedChanges, skippedChanges, undeliveredWrites } from "./missed-changes.ts";
import { stretchesOf } from "./stretches.ts";
import { type WatchedKey, watchedKeysOf } from "./watched-key.ts";
import { wrongChanges } from "./wrong-changes.ts";

export const WATCH: NamedChecker = {
  name: "watch",
  summary: "a watcher of a key receives every change exactly once, in order",
  uses: ["claims"],
  create: ({ claimed }) => watchChecker({ claimed }),
};

/** Models under which every watcher must eventually receive the last change. */
const DELIVER_LAST_CHANGE: readonly ConsistencyModel[] = [
  "convergence",
  "sequential",
  "no-lost-writes",
];

/**
 * Checks that watchers receive only real changes, at most once and in order. If the system claims linearizability, or
 * claims nothing, they must receive every change in the order of the writes.
 */
export function watchChecker({
  claimed,
}: {
  readonly claimed: readonly ConsistencyModel[] | null;
}): Checker {
  const mustDeliverAll = claimed === null || claimed.includes("linearizable");
  const mustDeliverLast =
    mustDeliverAll || DELIVER_LAST_CHANGE.some((model) => claimed.includes(model));
  return {
    name: "watch",
    anomalies: {
      "missed-change": "A watcher did not receive a change, although it received later changes.",
      "repeated-change": "A watcher received the same change twice.",
      "reordered-change": "Watchers received changes out of order.",
      "different-change": "Two watchers received different values for the same revision.",
    },
    async check(history) {
      const keys = watchedKeysOf(history);
      const drafts = keys.flatMap((watched) => {
        const ranges = stretchesOf(watched, settledNs(watched, history));
        return [
          ...wrongChanges(watched),
          ...(mustDeliverAll ? [...skippedChanges(watched), ...reorderedChanges(watched)] : []),
          ...(mustDeliverAll ? undeliveredWrites(watched, ranges) : []),
          ...(mustDeliverLast ? laggards(watched, ranges) : []),
        ];
      });
      const findings = drafts.map((draft) => renderFinding(draft, history));
      const details = countsOf(keys);
      const unknownReason = whyNothingIsProven(history) ?? "No watcher received any change.";
      return verdictOn(findings, details.told > 0 ? null : unknownReason, { details });
    },
  };
}

function settledNs({ writes }: WatchedKey, history: History): number {
  const last = [...writes.values()].reduce(
    (latest, { end, invoke }) => Math.max(latest, end?.time ?? invoke.time),
    0,
  );
  return restOf(healedAtNs(history), last, SETTLE_MS).settledNs;
}

function countsOf(keys: readonly WatchedKey[]) {
  const sum = (count: (watched: WatchedKey) => number) =>
    keys.reduce((total, watched) => total + count(watched), 0);
  return {
    writes: sum(({ writes }) => writes.size),
    changes: sum(({ changes }) => changes.size),
    told: sum(({ watches }) => watches.reduce((all, one) => all + one.changes.length, 0)),
  };
}
