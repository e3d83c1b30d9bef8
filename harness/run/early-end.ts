// Ends a simulated run after the episode in which a workload has a violation, or a node exits. The run is then exactly
// that of the plan without the later episodes, so a replay needs no such checks.

import { hasViolatedGroup } from "../checkers/check-run.ts";
import type { Cluster } from "../cluster/cluster.ts";
import type { History } from "../core/history/history.ts";
import type { Op } from "../core/history/op.ts";
import type { Plan } from "../core/plans/plan.ts";
import { membersOf } from "../core/values/json.ts";
import { checkedRunOf } from "./analyze.ts";
import type { Case } from "./case.ts";

/** All checks together then cost a few times as much as the last one. */
const GROWTH_BETWEEN_CHECKS = 1.3;
const CHECK_TIMEOUT_MS = 10_000;

export class EarlyEnd {
  readonly #case: Case;
  #watched: { readonly cluster: Cluster; history(): History } | null = null;
  #checkedLines = 0;
  #hasFailed = false;
  /** The number of episodes at the latest decision. */
  #count = 0;
  #isOver = false;

  constructor(testCase: Case) {
    this.#case = testCase;
  }

  /** Undefined unless the run has ended early. */
  get episodeCount(): number | undefined {
    return this.#isOver ? this.#count : undefined;
  }

  watch(cluster: Cluster, history: () => History): void {
    this.#watched = { cluster, history };
  }

  onOp({ index, process, value }: Op): void {
    if (typeof process === "number" || this.#hasFailed) return;
    const { kind, note, phase } = membersOf(value);
    this.#hasFailed = note === "incident" && kind === "exited";
    if (!phase || index < GROWTH_BETWEEN_CHECKS * this.#checkedLines) return;
    this.#checkedLines = index;
    const watched = this.#watched;
    // A wrong answer only changes the length of the run, which is checked again at its end.
    watched?.cluster.suspendFor?.(async () => {
      this.#hasFailed ||= await hasViolatedGroup(
        watched.history(),
        checkedRunOf(this.#case),
        CHECK_TIMEOUT_MS,
      );
    });
  }

  /** Decides once for each episode, at the moment at which a plan would end if that were its last. */
  readonly isOverAfter = (count: number): boolean => {
    if (count > this.#count) [this.#count, this.#isOver] = [count, this.#hasFailed];
    return this.#isOver;
  };
}

/** @param plan has one phase. */
export function withFirstEpisodes(plan: Plan, count: number | undefined): Plan {
  if (count === undefined || !plan.phases) return plan;
  const phases = plan.phases.map((it) => ({ ...it, episodes: it.episodes.slice(0, count) }));
  return { ...plan, phases };
}
