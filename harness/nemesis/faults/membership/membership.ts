import { administeredFor } from "../../admin-requests.ts";
import type { Fault } from "../../fault.ts";
import { MEMBERSHIP_TARGETS } from "./membership-changes.ts";
import { MEMBERSHIP_OPERATIONS, MembershipNemesis } from "./membership-nemesis.ts";
import { MEMBERSHIP_SHRINKING } from "./membership-shrinking.ts";

export const membership: Fault = {
  ...MEMBERSHIP_OPERATIONS,
  summary: "Adds and removes cluster members, including the leader.",
  losesMembers: true,
  targets: MEMBERSHIP_TARGETS,
  firstTargets: [],
  isAdminOperation: true,
  shrinking: MEMBERSHIP_SHRINKING,
  create: ({ administered, cluster, endangered, seed }) =>
    new MembershipNemesis(cluster, seed, administeredFor("membership", administered), endangered),
};
