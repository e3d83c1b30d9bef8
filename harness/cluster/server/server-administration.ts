import { z } from "zod";
import { type Administration, MAINTENANCE_OPERATIONS } from "../../core/faults/administration.ts";
import type { Body } from "../../node/message.ts";
import type { Server, ServerAdministration, ServerEndpoint } from "./server.ts";

export const CHANGE_MEMBERS = "faultline.change-members";
export const TRANSFER_LEADER_REQUEST = "faultline.hand-over";
export const MAINTENANCE_REQUEST = "faultline.do-chore";

const nodesSchema = z.array(z.string()).readonly();
const viewSchema = z.object({ members: nodesSchema });
const changeSchema = z.object({ add: nodesSchema, remove: nodesSchema });
const maintenanceSchema = z.object({ chore: z.enum(MAINTENANCE_OPERATIONS) });
const transferSchema = z.object({ to: z.string() });

/** Builds the admin requests that nemeses send to a server. Undefined if the server has no admin operations. */
export function serverAdministration({ administration }: Server): Administration | undefined {
  if (administration === undefined) return undefined;
  const maintenance = MAINTENANCE_OPERATIONS.filter((name) => administration[name] !== undefined);
  return {
    membersAtStart: (nodes) => nodes,
    membersIn: (view) => viewSchema.safeParse(view).data?.members ?? null,
    changeRequest: (change) => ({ type: CHANGE_MEMBERS, ...change }),
    ...(administration.transferLeadership && {
      transferRequest: (to) => ({ type: TRANSFER_LEADER_REQUEST, to }),
    }),
    maintenance: Object.fromEntries(
      maintenance.map((name) => [name, { type: MAINTENANCE_REQUEST, chore: name }]),
    ),
  };
}

/** Executes an admin request. @throws whatever the server definition's admin function throws. */
export async function administer(
  administration: ServerAdministration | undefined,
  endpoint: ServerEndpoint,
  request: Body,
): Promise<Body> {
  if (request.type === MAINTENANCE_REQUEST)
    await administration?.[maintenanceSchema.parse(request).chore]?.(endpoint);
  else if (request.type === TRANSFER_LEADER_REQUEST)
    await administration?.transferLeadership?.(endpoint, transferSchema.parse(request).to);
  else await administration?.changeMembers(endpoint, changeSchema.parse(request));
  return { type: `${request.type}_ok` };
}
