import { explicitClogsSchema } from "../../../core/faults/explicit-values.ts";
import type { Fault } from "../../fault.ts";
import { shrinkingOf, withOneLess } from "../../shrinking.ts";
import { CLOG_OPERATIONS, ClogNemesis } from "./clog-nemesis.ts";
import { CLOG_TARGETS } from "./random-clogs.ts";

export const clog: Fault = {
  ...CLOG_OPERATIONS,
  summary: "Holds back messages on links between nodes for a while, then delivers them late.",
  needsLinks: true,
  onlyDegrades: true,
  targets: CLOG_TARGETS,
  otherTargets: ["all"],
  firstTargets: ["link", "leader"],
  shrinking: shrinkingOf(explicitClogsSchema, {
    on(value, isKept) {
      const clogs = value.clogs.filter(({ from, to }) => isKept(from) && isKept(to));
      return clogs.length === 0 ? null : { clogs };
    },
    size: ({ clogs }) => clogs.flatMap(Object.keys).length,
    smaller({ clogs: all }) {
      // A link without its timing stays clogged until the heal.
      const untimed = all.flatMap(({ from, to, ...times }, at) =>
        Object.keys(times).length === 0 ? [] : [all.with(at, { from, to })],
      );
      return [...withOneLess(all), ...untimed].map((clogs) => ({ clogs }));
    },
  }),
  create: ({ cluster, seed }) => new ClogNemesis(cluster, seed),
};
