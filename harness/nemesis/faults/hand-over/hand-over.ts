import type { Fault } from "../../fault.ts";
import { administeredFor } from "../../requests.ts";
import {
  HAND_OVER,
  HAND_OVER_TARGETS,
  HandOverNemesis,
  STOP_HAND_OVER,
} from "./hand-over-nemesis.ts";

export const handOver: Fault = {
  name: "hand-over",
  summary: "Makes the leader transfer leadership to another member.",
  targets: HAND_OVER_TARGETS,
  firstTargets: [],
  start: HAND_OVER,
  stop: STOP_HAND_OVER,
  isAct: true,
  create: ({ administered, cluster, seed }) =>
    new HandOverNemesis(cluster, seed, administeredFor("hand-over", administered)),
};
