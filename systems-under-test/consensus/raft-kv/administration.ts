import { z } from "zod";
import type { Administration } from "../../../harness/core/faults/administration.ts";
import { initialConfiguration } from "./configuration.ts";
import { RAFT_SETTINGS } from "./settings.ts";

const nodesSchema = z.array(z.string()).readonly();
const viewSchema = z.object({
  members: nodesSchema,
  nextMembers: nodesSchema.nullable(),
  wantedMembers: nodesSchema.nullable(),
});

/** The admin operations of raft-kv: membership changes and leadership transfers. */
export const RAFT_ADMINISTRATION: Administration = {
  membersAtStart: (nodes, settings) =>
    initialConfiguration(nodes, RAFT_SETTINGS.read(settings).initialMembers).voters,
  membersIn: (view) => viewSchema.safeParse(view).data?.members ?? null,
  quorumsIn(view) {
    const { data } = viewSchema.safeParse(view);
    if (!data) return [];
    return [data.members, data.nextMembers, data.wantedMembers].filter((set) => set !== null);
  },
  changeRequest: ({ add, remove }) => ({ type: "raft.change", add, remove }),
  transferRequest: (to) => ({ type: "raft.transfer", to }),
};
