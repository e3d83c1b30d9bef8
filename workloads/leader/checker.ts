import type { Checker } from "../../harness/checkers/checker.ts";
import {
  healedAtNs,
  restOf,
  SETTLE_MS,
  whyNotSettled,
} from "../../harness/checkers/consistency/convergence/settling.ts";
import { verdictOn } from "../../harness/checkers/findings.ts";
import type { NamedChecker } from "../../harness/checkers/named-checker.ts";
import { whyNothingIsProven } from "../../harness/checkers/nothing-succeeded.ts";
import { outcomesOf } from "../../harness/checkers/outcomes-of.ts";
import type { ConsistencyModel } from "../../harness/core/consistency.ts";
import type { History } from "../../harness/core/history.ts";
import type { DraftFinding } from "../../harness/core/render.ts";
import { renderFinding } from "../../harness/core/render.ts";
import { joinText, opRef, type Text, text } from "../../harness/core/text.ts";
import { mustConverge } from "../final-reads/demands.ts";
import { overlapsIn } from "../lock/overlaps.ts";
import { type Answer, answersIn, type Office, officesIn } from "./offices.ts";
import { vacanciesIn } from "./vacancies.ts";

export const LEADER: NamedChecker = {
  name: "leader",
  summary: "no two nodes lead at once, terms go up, and in the end all name one leader",
  uses: ["claims"],
  create: ({ claimed }) => leaderChecker({ claimed }),
};

/**
 * Whether nodes agree on who leads.
 *
 * - linearizable, or nobody said: no two nodes lead at once.
 * - sequential: no two nodes lead in one term, and who takes office later has a higher one.
 * - convergence: when everything has settled, all nodes name one leader.
 *
 * How long nobody led, and how long two did, is told whatever is promised.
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
      "two-leaders": "Two nodes led at once.",
      "term-went-back":
        "A node took office in a term that another leader had already reached: terms do not tell who came later.",
      "no-agreement": "When everything had settled, nodes did not name one leader.",
    },
    async check(history) {
      const answers = answersIn(history);
      const offices = officesIn(answers);
      const atOnce = overlapsIn(
        offices,
        ({ first }) => first.index,
        ({ last }) => last.index,
      );
      const end = endOf(history, answers);
      const isStrict = claimed === null || isClaimed("linearizable");
      const render = (draft: DraftFinding) => renderFinding(draft, history);
      const findings = {
        linearizable: atOnce.map(twoLeaders).map(render),
        sequential: termsGoingBack(offices).map(render),
        convergence: end.findings.map(render),
      };
      const wrong = [
        ...(isStrict ? findings.linearizable : []),
        ...(isStrict || isClaimed("sequential") ? findings.sequential : []),
        ...(mustConverge(claimed) ? findings.convergence : []),
      ];
      const details = {
        offices: offices.length,
        ...vacanciesIn(offices, answers),
        ...outcomesOf(findings),
      };
      const doubt =
        whyNothingIsProven(history) ??
        (offices.length === 0 ? "No node ever said that it leads: that proves nothing." : null) ??
        (mustConverge(claimed) ? end.undecided : null);
      return verdictOn(wrong, doubt, { details });
    },
  };
}

function twoLeaders({ earlier, later }: { earlier: Office; later: Office }): DraftFinding {
  return {
    anomaly: "two-leaders",
    message: text`${earlier.node} led from ${opRef(earlier.first.index)} to ${opRef(earlier.last.index)}, and ${later.node} led as well from ${opRef(later.first.index)} on`,
    ops: [earlier.first, earlier.last, later.first, later.last].map(({ index }) => index),
  };
}

/** By offices of which it is known that they began after another one was seen whose term is no lower. */
function termsGoingBack(offices: readonly Office[]): readonly DraftFinding[] {
  const withTerms = offices.filter(({ term }) => term !== null);
  const highest: Office[] = [];
  const holders = new Map<number, Office>();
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
        message: text`${other.node} led in term ${String(other.term)} at ${opRef(other.first.index)}, and ${later.node} took office after it in term ${term}, at ${opRef(later.first.index)}`,
        ops: [other.first, ...(later.after ? [later.after] : []), later.first].map(
          ({ index }) => index,
        ),
      },
    ];
  });
}

interface End {
  readonly findings: readonly DraftFinding[];
  /** Why nothing can be said about it; null: something can. */
  readonly undecided: string | null;
}

/** What nodes say when a leader had the time to be found. */
function endOf(history: History, answers: readonly Answer[]): End {
  const healedNs = healedAtNs(history);
  const { settledNs } = restOf(healedNs, 0, SETTLE_MS);
  const last = new Map<string, Answer>();
  for (const answer of answers) if (answer.invoke.time >= settledNs) last.set(answer.node, answer);
  const [first, ...others] = last.values();
  if (first === undefined || others.length === 0)
    return { findings: [], undecided: whyNotSettled(healedNs, SETTLE_MS, "answer") };
  const other =
    first.leader === null ? first : others.find(({ leader }) => leader !== first.leader);
  if (other === undefined) return { findings: [], undecided: null };
  const says = ({ completion, leader, node }: Answer): Text =>
    text`${node} says that ${leader === null ? "nobody leads" : `${leader} leads`} (${opRef(completion.index)})`;
  const message = text`${SETTLE_MS} ms after the last fault, ${joinText([...new Set([first, other])].map(says), ", and ")}`;
  const ops = [...new Set([first, other])].flatMap(({ completion, invoke }) => [
    invoke.index,
    completion.index,
  ]);
  return { findings: [{ anomaly: "no-agreement", message, ops }], undecided: null };
}
