import { SkippedOperations } from "../../core/history/skipped.ts";
import { canonicalJson, jsonEqual } from "../../core/values/json.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import type { ConsistencyModel } from "../../core/verdicts/consistency.ts";
import { type DraftFinding, renderFinding } from "../../core/verdicts/render.ts";
import { opRef, type Text, text } from "../../core/verdicts/text.ts";
import { withSkipped } from "../../core/verdicts/verdict.ts";
import { verdictOn } from "../findings.ts";
import type { NamedChecker } from "../named-checker.ts";
import { whyNothingIsProven } from "../nothing-succeeded.ts";
import { outcomesOf } from "../outcomes-of.ts";
import { bareValueOf } from "./grants.ts";
import { type Holding, holdingsOf } from "./holdings.ts";
import { lateWrites, type Overlap, overlapsIn, tokensGoingBack } from "./overlaps.ts";

export const LOCK: NamedChecker = {
  name: "lock",
  summary: "no two clients hold a lock at once, and fencing tokens increase",
  uses: ["claims"],
  create: ({ claimed }) => lockChecker({ claimed }),
};

export interface LockOptions {
  readonly claimed: readonly ConsistencyModel[] | null;
  /**
   * Whether a client counts as the holder only until it last uses the lock. This suits Faultline's own clients, which write
   * under every lock and stop relying on it when a release fails. Otherwise, a client holds a lock until it is
   * freed. Default: true if those clients recorded the history.
   */
  readonly endsAtLastUse?: boolean;
}

/**
 * Checks mutual exclusion.
 *
 * - linearizable, or unspecified: no client is granted a lock that another client holds, and tokens increase.
 * - regular: no client is granted a lock during the lease of its holder, counted from the holder's request.
 * - sequential: tokens increase, so a resource that checks them rejects an earlier holder's write after a later holder's.
 *
 * For a system that claims none of these, it only reports what happened.
 */
export function lockChecker({ claimed, endsAtLastUse }: LockOptions): Checker {
  const isStrict = claimed === null || claimed.includes("linearizable");
  const needsTokens = !isStrict && claimed.includes("sequential");
  const keepsLeases = !isStrict && claimed.includes("regular");
  return {
    name: "lock",
    anomalies: {
      "two-holders": "A client was granted a lock while another client still acted as its holder.",
      "overlapping-leases":
        "A client was granted a lock before another client's lease had expired.",
      "token-went-back":
        "A fencing token was not greater than an earlier one, so a resource that checks tokens would accept writes from both holders.",
    },
    async check(history) {
      const ignored = new SkippedOperations();
      const recorded = holdingsOf(history, ignored);
      const isUntilLastUse = endsAtLastUse ?? isOfOwnClients(recorded.flat());
      const locks = recorded.map((holdings) =>
        isUntilLastUse ? holdings.map((each) => ({ ...each, freedBy: each.last })) : holdings,
      );
      const held = locks.flatMap(atOnce);
      const leased = locks.flatMap((holdings) => withinLeases(holdings, Number.NEGATIVE_INFINITY));
      const tokens = locks.flatMap(tokensGoingBack).filter((each) => !isRepeatedName(each));
      const explain = (overlaps: readonly Overlap[], describe: Describe) =>
        overlaps.filter(isOfOneLock).map((each) => renderFinding(describe(each), history));
      const reported = new Set(held.map(({ later }) => later));
      const onlyLeased = leased.filter(({ later }) => !reported.has(later));
      const broken = {
        linearizable: [...explain(held, twoHolders), ...explain(onlyLeased, overlappingLeases)],
        regular: explain(leased, overlappingLeases),
        sequential: explain(tokens, goingBack),
      };
      const findings = [
        ...(isStrict ? broken.linearizable : []),
        ...(keepsLeases ? broken.regular : []),
        ...(isStrict || needsTokens ? broken.sequential : []),
      ];
      const late = locks.map(lateWrites);
      const details = {
        acquired: locks.reduce((sum, { length }) => sum + length, 0),
        writes: locks.flat().reduce((sum, { writes }) => sum + writes.length, 0),
        twoHolders: held.filter(isOfOneLock).length,
        lateWrites: late.reduce((sum, each) => sum + each.late, 0),
        stoppedByTokens: late.reduce((sum, each) => sum + each.stoppedByTokens, 0),
        ...outcomesOf(broken),
      };
      const whyUnknown = (): string | null => {
        if (details.acquired === 0)
          return whyNothingIsProven(history) ?? "No acquire succeeded, so nothing was tested.";
        if (needsTokens && locks.flat().every(({ token }) => token === null))
          return "No acquire returned a fencing token, and the system claims only that tokens increase.";
        if ([...held, ...leased, ...tokens].some(hasDifferentValues))
          return 'Acquires with different values conflict, but those values may name different locks. Invoke them with {"lock":...} or {"client":...}, and return tokens as {"token":...}.';
        const possible = locks.flatMap((each) => withinLeases(each, Number.POSITIVE_INFINITY));
        if ((isStrict || keepsLeases) && possible.length > 0)
          return "A lock was granted while it may still have been leased. To decide this, record times, and the length of each lease as leaseMs.";
        return null;
      };
      return withSkipped(verdictOn(findings, whyUnknown(), { details }), ignored.all);
    },
  };
}

/** Faultline's clients record the node that granted each lock, and the number that the resource gave each write. */
function isOfOwnClients(holdings: readonly Holding[]): boolean {
  return (
    holdings.every(({ granted }) => granted.node !== undefined) &&
    holdings.some(({ writes }) => writes.length > 0)
  );
}

/** Locks that were granted while another client acted as the holder, or held the lock without a lease. */
function atOnce(holdings: readonly Holding[]): readonly Overlap[] {
  return overlapsIn(
    holdings,
    ({ granted }) => granted.index,
    ({ freedBy, last, leaseEndNs }) =>
      leaseEndNs === Number.POSITIVE_INFINITY
        ? Math.max(last.index, freedBy?.index ?? Number.POSITIVE_INFINITY)
        : last.index,
  );
}

/** @param unknownEndNs the end to assume for a lease of unknown length. */
function withinLeases(holdings: readonly Holding[], unknownEndNs: number): readonly Overlap[] {
  const overlaps = overlapsIn(
    holdings,
    ({ granted }) => granted.time,
    ({ freedBy, last, leaseEndNs }) =>
      Math.min(
        Math.max(last.time, freedBy?.time ?? Number.POSITIVE_INFINITY),
        leaseEndNs ?? unknownEndNs,
      ),
  );
  // A grant that arrives after the end of its own lease may have come before the other one.
  return overlaps.filter(
    ({ later }) => (later.leaseEndNs ?? Number.POSITIVE_INFINITY) > later.granted.time,
  );
}

function hasDifferentValues({ earlier, later }: Overlap): boolean {
  const [a = null, b = null] = [earlier, later].map((each) =>
    bareValueOf(each.acquire, each.granted),
  );
  return a !== null && b !== null && !jsonEqual(a, b);
}

/** The same integer in both invocations and both completions is the name of the lock, not a token. */
function isRepeatedName({ earlier, later }: Overlap): boolean {
  const values = [earlier.acquire, earlier.granted, later.acquire, later.granted];
  return values.every(({ value }) => typeof value === "number" && value === later.granted.value);
}

function isOfOneLock(overlap: Overlap): boolean {
  return !hasDifferentValues(overlap);
}

type Describe = (overlap: Overlap) => DraftFinding;

function twoHolders({ earlier, later }: Overlap): DraftFinding {
  const { last } = earlier;
  const how =
    last.index < later.granted.index
      ? "without a lease, and had not released it"
      : text`and still ${last.f === "write" ? "wrote under it" : "held it until its release"} at ${opRef(last.index)}`;
  return finding("two-holders", earlier, later, [
    how,
    text`${who(later)} got it meanwhile, at ${opRef(later.granted.index)}`,
  ]);
}

function overlappingLeases({ earlier, later }: Overlap): DraftFinding {
  const { last } = earlier;
  return finding("overlapping-leases", earlier, later, [
    last.index < later.granted.index
      ? "and had not released it"
      : text`and acted under its lease up to ${opRef(last.index)}`,
    text`${who(later)} got it before that lease had ended, at ${opRef(later.granted.index)}`,
  ]);
}

function goingBack({ earlier, later }: Overlap): DraftFinding {
  return finding("token-went-back", earlier, later, [
    `with token ${earlier.token}`,
    text`${who(later)} got it at ${opRef(later.granted.index)}, with token ${String(later.token)}`,
  ]);
}

function finding(
  anomaly: string,
  earlier: Holding,
  later: Holding,
  [how, then]: readonly [Text, Text],
): DraftFinding {
  const { key } = later;
  const lock = key === undefined ? "the lock" : `lock ${canonicalJson(key)}`;
  const ops = [earlier.acquire, earlier.granted, earlier.last, later.acquire, later.granted];
  return {
    anomaly,
    message: text`${who(earlier)} got ${lock} at ${opRef(earlier.granted.index)}, ${how}; ${then}`,
    ops: [...new Set(ops.map(({ index }) => index))].sort((a, b) => a - b),
    ...(key !== undefined && { key }),
  };
}

function who({ acquire: { process } }: Holding): string {
  return `process ${process}`;
}
