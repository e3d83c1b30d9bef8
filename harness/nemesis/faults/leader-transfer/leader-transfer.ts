import { administeredFor } from "../../admin-requests.ts";
import type { Fault } from "../../fault.ts";
import {
  LEADER_TRANSFER,
  LEADER_TRANSFER_TARGETS,
  LeaderTransferNemesis,
  STOP_LEADER_TRANSFER,
} from "./leader-transfer-nemesis.ts";

export const handOver: Fault = {
  name: "hand-over",
  summary: "Makes the leader transfer leadership to another member.",
  targets: LEADER_TRANSFER_TARGETS,
  firstTargets: [],
  start: LEADER_TRANSFER,
  stop: STOP_LEADER_TRANSFER,
  isAdminOperation: true,
  create: ({ administered, cluster, seed }) =>
    new LeaderTransferNemesis(cluster, seed, administeredFor("hand-over", administered)),
};
