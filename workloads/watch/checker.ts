import type { Checker } from "../../harness/checkers/checker.ts";
import {
  healedAtNs,
  restOf,
  SETTLE_MS,
} from "../../harness/checkers/consistency/convergence/settling.ts";
import { verdictOn } from "../../harness/checkers/findings.ts";
import type { NamedChecker } from "../../harness/checkers/named-checker.ts";
import { whyNothingIsProven } from "../../harness/checkers/nothing-succeeded.ts";
import type { ConsistencyModel } from "../../harness/core/consistency.ts";
import type { History } from "../../harness/core/history.ts";
import { renderFinding } from "../../harness/core/render.ts";
import { laggards, skippedChanges, turnedChanges, untoldWrites } from "./missed-changes.ts";
import { stretchesOf } from "./stretches.ts";
import { type WatchedKey, watchedKeysOf } from "./watched-key.ts";
import { wrongChanges } from "./wrong-changes.ts";

export const WATCH: NamedChecker = {
  name: "watch",
  summary: "who watches a key sees every change, once, in order",
  uses: ["claims"],
  create: ({ claimed }) => watchChecker({ claimed }),
};

/** What a system promises that brings its replicas together: the last change reaches everybody. */
const TELL_THE_LAST: readonly ConsistencyModel[] = ["convergence", "sequential", "no-lost-writes"];

/**
 * Whether watchers are told of changes as they were, once, and in order. Where writes are claimed to be linearizable, or nobody said
 * anything, they must be told of each, in the order in which it was written.
 */
export function watchChecker({
  claimed,
}: {
  readonly claimed: readonly ConsistencyModel[] | null;
}): Checker {
  const tellsAll = claimed === null || claimed.includes("linearizable");
  const tellsLast = tellsAll || TELL_THE_LAST.some((model) => claimed.includes(model));
  return {
    name: "watch",
    anomalies: {
      "missed-change": "A watcher was not told of a change, although it was told of later ones.",
      "repeated-change": "A watcher was told twice of one change.",
      "reordered-change": "Watchers were told of changes in another order than they happened.",
      "different-change": "Two watchers were told different things of the same revision.",
    },
    async check(history) {
      const keys = watchedKeysOf(history);
      const drafts = keys.flatMap((watched) => {
        const stretches = stretchesOf(watched, settledNs(watched, history));
        return [
          ...wrongChanges(watched),
          ...(tellsAll ? [...skippedChanges(watched), ...turnedChanges(watched)] : []),
          ...(tellsAll ? untoldWrites(watched, stretches) : []),
          ...(tellsLast ? laggards(watched, stretches) : []),
        ];
      });
      const findings = drafts.map((draft) => renderFinding(draft, history));
      const details = countsOf(keys);
      const doubt = whyNothingIsProven(history) ?? "No watcher was told of any change.";
      return verdictOn(findings, details.told > 0 ? null : doubt, { details });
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
