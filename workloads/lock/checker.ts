import type { Checker } from "../../harness/checkers/checker.ts";
import { verdictOn } from "../../harness/checkers/findings.ts";
import type { NamedChecker } from "../../harness/checkers/named-checker.ts";
import { whyNothingIsProven } from "../../harness/checkers/nothing-succeeded.ts";
import { outcomesOf } from "../../harness/checkers/outcomes-of.ts";
import type { ConsistencyModel } from "../../harness/core/consistency.ts";
import { canonicalJson } from "../../harness/core/json.ts";
import { lineOf } from "../../harness/core/op.ts";
import type { Finding } from "../../harness/core/verdict.ts";
import { type Holding, holdingsOf } from "./holdings.ts";
import { lateWrites, type Overlap, overlapsIn, tokensGoingBack } from "./overlaps.ts";

export const LOCK: NamedChecker = {
  name: "lock",
  summary: "no two clients hold a lock at once, and tokens go up",
  uses: ["claims"],
  create: ({ claimed }) => lockChecker({ claimed }),
};

/**
 * Whether locks exclude.
 *
 * - linearizable, or nobody said: no client is given a lock that another one takes itself to hold, and tokens go up.
 * - regular: the same, but a holder counts no longer than its lease, from when it asked for it.
 * - sequential: tokens go up, so that a resource which looks at them takes nothing of an earlier holder after a later one's.
 *
 * Of a system that promises none of these, it only tells.
 */
export function lockChecker({
  claimed,
}: {
  readonly claimed: readonly ConsistencyModel[] | null;
}): Checker {
  const isStrict = claimed === null || claimed.includes("linearizable");
  const needsTokens = !isStrict && claimed.includes("sequential");
  const keepsLeases = !isStrict && claimed.includes("regular");
  return {
    name: "lock",
    anomalies: {
      "two-holders": "A client was given a lock while another one still acted as its holder.",
      "overlapping-leases": "A client was given a lock before the lease of another one had ended.",
      "token-went-back":
        "A lock came with a token that does not go beyond an earlier one: who guards by tokens takes writes of both holders.",
    },
    async check(history) {
      const locks = holdingsOf(history);
      const held = locks.flatMap(atOnce);
      const leased = locks.flatMap(withinLeases);
      const tokens = locks.flatMap((holdings) => tokensGoingBack(holdings).map(goingBack));
      const findings = [
        ...(isStrict ? held : []),
        ...(keepsLeases ? leased : []),
        ...(isStrict || needsTokens ? tokens : []),
      ];
      const late = locks.map(lateWrites);
      const details = {
        acquired: locks.reduce((sum, { length }) => sum + length, 0),
        writes: locks.flat().reduce((sum, { writes }) => sum + writes.length, 0),
        twoHolders: held.length,
        lateWrites: late.reduce((sum, each) => sum + each.late, 0),
        stoppedByTokens: late.reduce((sum, each) => sum + each.stoppedByTokens, 0),
        ...outcomesOf({ linearizable: held, regular: leased, sequential: tokens }),
      };
      const hasTokens = locks.flat().some(({ token }) => token !== null);
      const doubt =
        details.acquired === 0
          ? (whyNothingIsProven(history) ?? "Nobody got a lock: that proves nothing.")
          : needsTokens && !hasTokens
            ? "No lock came with a token, and nothing else was promised."
            : null;
      return verdictOn(findings, doubt, { details });
    },
  };
}

function atOnce(holdings: readonly Holding[]): readonly Finding[] {
  const overlaps = overlapsIn(
    holdings,
    ({ granted }) => granted.index,
    ({ last }) => last.index,
  );
  return overlaps.map(({ earlier, later }) =>
    finding("two-holders", earlier, later, [
      `and still ${earlier.last.f === "release" ? "held it when it gave it back" : "wrote under it"} at line ${lineOf(earlier.last)}`,
      `${who(later)} got it meanwhile, at line ${lineOf(later.granted)}`,
    ]),
  );
}

function withinLeases(holdings: readonly Holding[]): readonly Finding[] {
  const overlaps = overlapsIn(
    holdings,
    ({ granted }) => granted.time,
    ({ last, leaseEndNs }) => Math.min(last.time, leaseEndNs),
  );
  return overlaps.map(({ earlier, later }) =>
    finding("overlapping-leases", earlier, later, [
      `and acted under its lease up to line ${lineOf(earlier.last)}`,
      `${who(later)} got it before that lease had ended, at line ${lineOf(later.granted)}`,
    ]),
  );
}

function goingBack({ earlier, later }: Overlap): Finding {
  return finding("token-went-back", earlier, later, [
    `with token ${earlier.token}`,
    `${who(later)} got it at line ${lineOf(later.granted)}, with token ${later.token}`,
  ]);
}

function finding(
  anomaly: string,
  earlier: Holding,
  later: Holding,
  [how, then]: readonly [string, string],
): Finding {
  const { key } = later;
  const ops = [earlier.acquire, earlier.granted, earlier.last, later.acquire, later.granted];
  return {
    anomaly,
    message: `${who(earlier)} got lock ${canonicalJson(key ?? null)} at line ${lineOf(earlier.granted)}, ${how}; ${then}`,
    ops: [...new Set(ops.map(({ index }) => index))].sort((a, b) => a - b),
    ...(key !== undefined && { key }),
  };
}

function who({ acquire: { process } }: Holding): string {
  return `process ${process}`;
}
