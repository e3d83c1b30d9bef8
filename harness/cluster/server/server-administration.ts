import { z } from "zod";
import type { Administration, OfferedOperation } from "../../core/faults/administration.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Body } from "../../node/message.ts";
import type { ServerEndpoint } from "./endpoint.ts";
import { throwIfAdminFailed } from "./returned-failures.ts";
import { roleOf, rolesOf, settingsOf } from "./roles.ts";
import type { MaintenanceOperation, Server, ServerAdministration } from "./server.ts";

export const CHANGE_MEMBERS = "faultline.change-members";
export const TRANSFER_LEADER_REQUEST = "faultline.hand-over";
export const MAINTENANCE_REQUEST = "faultline.do-chore";

const nodesSchema = z.array(z.string()).readonly();
const viewSchema = z.object({ members: nodesSchema });
const changeSchema = z.object({ add: nodesSchema, remove: nodesSchema });
const maintenanceSchema = z.object({ chore: z.string() });
const choiceSchema = z.object({ chosenMembers: nodesSchema });
const transferSchema = z.object({ to: z.string() });

/** Builds the admin requests that nemeses send to a server. Undefined if the server has no admin operations. */
export function serverAdministration(server: Server): Administration | undefined {
  const { administration } = server;
  const hasTable = rolesOf(server).some((it) => it.administration?.maintenance);
  if (administration === undefined && !hasTable) return undefined;
  return {
    membersAtStart: (nodes) => nodes,
    membersIn: (view) => viewSchema.safeParse(view).data?.members ?? null,
    ...(administration?.changeMembers && {
      changeRequest: (change) => ({ type: CHANGE_MEMBERS, ...change }),
    }),
    ...(administration?.transferLeadership && {
      transferRequest: (to) => ({ type: TRANSFER_LEADER_REQUEST, to }),
    }),
    operationsOn: (nodes, settings) => operationsOn(server, nodes, settings),
  };
}

/** Executes an admin request. @throws whatever the server definition's admin function throws, and if it returns a failure. */
export async function administer(
  administration: ServerAdministration | undefined,
  endpoint: ServerEndpoint,
  request: Body,
): Promise<Body> {
  if (request.type === MAINTENANCE_REQUEST) {
    const { chore } = maintenanceSchema.parse(request);
    const detail = await tableOf(administration).get(chore)?.run(endpoint);
    await throwIfAdminFailed(detail);
    return { type: `${request.type}_ok`, ...(typeof detail === "string" && { detail }) };
  }
  const result =
    request.type === TRANSFER_LEADER_REQUEST
      ? await administration?.transferLeadership?.(endpoint, transferSchema.parse(request).to)
      : await administration?.changeMembers?.(endpoint, changeSchema.parse(request));
  await throwIfAdminFailed(result);
  return { type: `${request.type}_ok`, ...choiceSchema.safeParse(result).data };
}

/** Each node has the operations of its role. */
function operationsOn(
  server: Server,
  nodes: readonly NodeId[],
  settings: ServerEndpoint["settings"],
): readonly OfferedOperation[] {
  const offered = new Map<string, OfferedOperation>();
  for (const node of nodes) {
    const role = roleOf(server, node);
    for (const [name, { on, when }] of tableOf(role.administration)) {
      if (when && !when(settingsOf(role, settings), nodes.length)) continue;
      offered.set(name, {
        name,
        nodes: [...(offered.get(name)?.nodes ?? []), node],
        on: on && (role.isLeader ? on : "one"),
        request: { type: MAINTENANCE_REQUEST, chore: name },
      });
    }
  }
  return [...offered.values()];
}

function tableOf({
  compaction,
  defragmentation,
  maintenance,
}: ServerAdministration = {}): ReadonlyMap<string, MaintenanceOperation> {
  const table = new Map<string, MaintenanceOperation>();
  for (const [name, entry] of Object.entries({ compaction, defragmentation, ...maintenance }))
    if (entry) table.set(name, typeof entry === "function" ? { run: entry } : entry);
  return table;
}
