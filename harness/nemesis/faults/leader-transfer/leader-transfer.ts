import { explicitLeaderTransferSchema } from "../../../core/faults/explicit-values.ts";
import { administeredFor } from "../../admin-requests.ts";
import type { Fault } from "../../fault.ts";
import { shrinkingOf } from "../../shrinking.ts";
import {
  LEADER_TRANSFER_TARGETS,
  LeaderTransferNemesis,
  TRANSFER_OPERATIONS,
} from "./leader-transfer-nemesis.ts";

export const handOver: Fault = {
  ...TRANSFER_OPERATIONS,
  summary: "Makes the leader transfer leadership to another member.",
  targets: LEADER_TRANSFER_TARGETS,
  firstTargets: [],
  isAdminOperation: true,
  shrinking: shrinkingOf(explicitLeaderTransferSchema, {
    on: (value, isKept) => (isKept(value.handOver.ask) && isKept(value.handOver.to) ? value : null),
    size: () => 1,
    smaller: () => [],
  }),
  create: ({ administered, cluster, seed }) =>
    new LeaderTransferNemesis(cluster, seed, administeredFor("hand-over", administered)),
};
