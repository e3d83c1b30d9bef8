import type { Chore } from "../../core/administration.ts";
import type { Fault } from "../fault.ts";
import { administeredFor } from "../requests.ts";
import { CHORE_TARGETS, ChoreNemesis, stopOf } from "./chore-nemesis.ts";

/** Defines an admin operation that makes nodes run a maintenance operation, such as compaction. */
export function choreFault(name: Chore, summary: string): Fault {
  return {
    name,
    summary,
    targets: CHORE_TARGETS,
    firstTargets: [],
    start: name,
    stop: stopOf(name),
    isAct: true,
    create: ({ administered, cluster, seed }) =>
      new ChoreNemesis(name, cluster, seed, administeredFor(name, administered)),
  };
}
