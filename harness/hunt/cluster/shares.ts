// Gives each kind of simulated run its share of the work. Work is counted and not timed, so a hunt repeats.

import type { Plan } from "../../core/plans/plan.ts";
import type { Choices } from "./choices.ts";
import type { ClusterHunt } from "./cluster-request.ts";
import { KINDS, type RunKind } from "./kinds.ts";
import type { Observation } from "./observe.ts";
import { WITHOUT_STALLS } from "./races.ts";

/** In stops of the stepper: the harness's own work for a run, and for each operation. */
const WORK = { run: 5_000, operation: 10 } as const;
/** The episodes of a run should do this many times the work of its start, beyond that of a cheap one. */
const PAYING = { starts: 8, mostEpisodes: 30 } as const;
/** A user who names code or no fault wants races, and one who names faults wants those tested. */
const RACE_FACTORS = { aimed: 10, namedFaults: 1 / 8 } as const;

/** Until a kind has run, this many missed writes count as the work of a usual run. */
const WRITES_PER_RUN = 1_000;

/** @param hasFillers whether the writes of a lag are cheap. */
export function nextKind(
  kinds: readonly RunKind[],
  { focus, subject }: ClusterHunt,
  usual: Plan,
  choices: Choices,
  hasFillers: boolean,
): RunKind {
  const isNamed = !usual.optionalFaults || subject.definedFaults?.length;
  const forFaults = isNamed ? RACE_FACTORS.namedFaults : 1;
  const raceFactor = focus || usual.faults.length === 0 ? RACE_FACTORS.aimed : forFaults;
  const meanWork = (some: readonly RunKind[]): number => {
    const sum = (topic: string) =>
      some.reduce((it, { name }) => it + choices.countOf(topic, name), 0);
    return sum("work of kind") / sum("finished runs of kind");
  };
  // Otherwise a kind that earlier hunts left out would take all turns until it had caught up.
  return choices.pickNamed(
    `kind with ${usual.nodes.length} ${usual.faults} ${raceFactor}`,
    kinds,
    (it) => {
      const [cluster, single] = it.shares;
      const share =
        (usual.nodes.length > 1 ? cluster : single) * (it.load === "steady" ? raceFactor : 1);
      const usualWork =
        meanWork(KINDS) / (it.size === "smallest" ? Math.sqrt(usual.nodes.length) : 1);
      const lagRuns = hasFillers ? 0 : (it.lag?.[0] ?? 0) / WRITES_PER_RUN;
      return share / (meanWork([it]) || (1 + lagRuns) * usualWork || 1);
    },
  );
}

export function countWork(
  { load, name }: RunKind,
  observation: Observation,
  choices: Choices,
): void {
  const {
    episodes,
    operations = 0,
    stops: { start, total } = { start: 0, total: 0 },
  } = observation;
  choices.add("work of kind", name, WORK.run + WORK.operation * operations + total);
  choices.add("finished runs of kind", name, 1);
  if (load === "steady" && observation.stalls === 0) choices.add(WITHOUT_STALLS, name, 1);
  if (load === "steady") return;
  const counts = { runs: 1, start, episodes: episodes.length, rest: total - start };
  for (const [what, count] of Object.entries(counts)) choices.add("work", what, count);
}

/** The number of episodes with which a run pays for the start of its cluster. */
export function payingEpisodes(choices: Choices): number {
  const ratio = (of: string, to: string) =>
    choices.countOf("work", of) / choices.countOf("work", to);
  const count =
    (PAYING.starts * Math.max(0, ratio("start", "runs") - WORK.run)) / ratio("rest", "episodes");
  return Math.min(PAYING.mostEpisodes, Math.round(count) || 0);
}
