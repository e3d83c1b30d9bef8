import type { History } from "../../core/history/history.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import type { ConsistencyModel } from "../../core/verdicts/consistency.ts";
import type { DraftFinding } from "../../core/verdicts/render.ts";
import { renderFinding } from "../../core/verdicts/render.ts";
import { joinText, opRef, type Text, text } from "../../core/verdicts/text.ts";
import {
  healedAtNs,
  restOf,
  SETTLE_MS,
  whyNotSettled,
} from "../consistency/convergence/settling.ts";
import { verdictOn } from "../findings.ts";
import { overlapsIn } from "../lock/overlaps.ts";
import { mustConverge } from "../must-converge.ts";
import type { NamedChecker } from "../named-checker.ts";
import { whyNothingIsProven } from "../nothing-succeeded.ts";
import { outcomesOf } from "../outcomes-of.ts";
import { type Answer, type Leadership, leadershipsIn, responsesIn } from "./leaderships.ts";
import { vacanciesIn } from "./vacancies.ts";

export const LEADER: NamedChecker = {
  name: "leader",
  summary:
    "at most one leader at a time, terms increase, and all nodes eventually agree on the leader",
  uses: ["claims"],
  create: ({ claimed }) => leaderChecker({ claimed }),
};

/**
 * Checks leader election. Time without a leader and time with two leaders are always reported.
 *
 * - linearizable, or unspecified: at most one node is the leader at a time.
 * - sequential: each term has at most one leader, and later leaders have higher terms.
 * - convergence: after the settling period, all nodes report the same leader.
 */
export function leaderChecker({
  claimed,
}: {
  readonly claimed: readonly ConsistencyModel[] | null;
}): Checker {
  const isClaimed = (model: ConsistencyModel): boolean => claimed?.includes(model) ?? false;
  return {
    name: "leader",
    anomalies: {
      "two-leaders": "Two nodes acted as the leader at the same time.",
      "term-went-back":
        "A node became the leader in a term that an earlier leader had already reached.",
      "no-agreement": "After the settling period, the nodes did not agree on a leader.",
    },
    async check(history) {
      const responses = responsesIn(history);
      const leaderships = leadershipsIn(responses);
      const atOnce = overlapsIn(
        leaderships,
        ({ first }) => first.index,
        ({ last }) => last.index,
      );
      const end = endOf(history, responses);
      const isStrict = claimed === null || isClaimed("linearizable");
      const render = (draft: DraftFinding) => renderFinding(draft, history);
      const findings = {
        linearizable: atOnce.map(twoLeaders).map(render),
        sequential: termsGoingBack(leaderships).map(render),
        convergence: end.findings.map(render),
      };
      const wrong = [
        ...(isStrict ? findings.linearizable : []),
        ...(isStrict || isClaimed("sequential") ? findings.sequential : []),
        ...(mustConverge(claimed) ? findings.convergence : []),
      ];
      const details = {
        offices: leaderships.length,
        ...vacanciesIn(leaderships, responses),
        ...outcomesOf(findings),
      };
      const unknownReason =
        whyNothingIsProven(history) ??
        (leaderships.length === 0
          ? "No node ever reported itself as the leader, so nothing was tested."
          : null) ??
        (mustConverge(claimed) ? end.undecided : null);
      return verdictOn(wrong, unknownReason, { details });
    },
  };
}

function twoLeaders({ earlier, later }: { earlier: Leadership; later: Leadership }): DraftFinding {
  return {
    anomaly: "two-leaders",
    message: text`${earlier.node} was the leader from ${opRef(earlier.first.index)} to ${opRef(earlier.last.index)}, and ${later.node} was also the leader from ${opRef(later.first.index)} on`,
    ops: [earlier.first, earlier.last, later.first, later.last].map(({ index }) => index),
  };
}

/** Finds leaderships that are known to have started after one with an equal or higher term was observed. */
function termsGoingBack(leaderships: readonly Leadership[]): readonly DraftFinding[] {
  const withTerms = leaderships.filter(({ term }) => term !== null);
  const highest: Leadership[] = [];
  const holders = new Map<number, Leadership>();
  return withTerms.flatMap((later) => {
    const term = later.term as number;
    const before = highest.findLast(({ first }) => first.index < (later.after?.index ?? -1));
    const other = before && (before.term as number) >= term ? before : holders.get(term);
    const top = highest.at(-1)?.term ?? -1;
    if (term > top) highest.push(later);
    if (!holders.has(term)) holders.set(term, later);
    if (other === undefined) return [];
    return [
      {
        anomaly: "term-went-back",
        message: text`${other.node} was the leader in term ${String(other.term)} at ${opRef(other.first.index)}, and ${later.node} later became the leader in term ${term}, at ${opRef(later.first.index)}`,
        ops: [other.first, ...(later.after ? [later.after] : []), later.first].map(
          ({ index }) => index,
        ),
      },
    ];
  });
}

interface End {
  readonly findings: readonly DraftFinding[];
  /** Why the final state cannot be checked, or null if it can. */
  readonly undecided: string | null;
}

/** Checks that the nodes agree on a leader after the settling period. */
function endOf(history: History, responses: readonly Answer[]): End {
  const healedNs = healedAtNs(history);
  const { settledNs } = restOf(healedNs, 0, SETTLE_MS);
  const last = new Map<string, Answer>();
  for (const response of responses)
    if (response.invoke.time >= settledNs) last.set(response.node, response);
  const [first, ...others] = last.values();
  if (first === undefined || others.length === 0)
    return { findings: [], undecided: whyNotSettled(healedNs, SETTLE_MS, "response") };
  const other =
    first.leader === null ? first : others.find(({ leader }) => leader !== first.leader);
  if (other === undefined) return { findings: [], undecided: null };
  const describe = ({ completion, leader, node }: Answer): Text =>
    text`${node} reports ${leader === null ? "no leader" : `${leader} as the leader`} (${opRef(completion.index)})`;
  const message = text`${SETTLE_MS} ms after the last fault, ${joinText([...new Set([first, other])].map(describe), ", and ")}`;
  const ops = [...new Set([first, other])].flatMap(({ completion, invoke }) => [
    invoke.index,
    completion.index,
  ]);
  return { findings: [{ anomaly: "no-agreement", message, ops }], undecided: null };
}
