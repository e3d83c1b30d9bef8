import type { Redis } from "ioredis";
import type { ReachedNode, ServerEndpoint } from "../../../harness/cluster/server/server.ts";
import { command, connect } from "./connection.ts";

/** The reply to `ROLE`. */
export type Role =
  | readonly ["master", ...unknown[]]
  | readonly ["slave", host: string, port: number, link: string, ...unknown[]];

/** Connects to the primary that this node reports, which can be the node itself. */
export async function connectToPrimary(node: ServerEndpoint): Promise<Redis> {
  const connection = await connect(node);
  const [role, host, port] = await askRole(connection);
  if (role === "master") return connection;
  connection.disconnect();
  const primary = node.nodes.find(({ address }) => address.host === host && address.port === port);
  if (primary === undefined) throw new Error(`${node.name} knows no primary`);
  return connect(primary);
}

export async function roleOf(
  node: ReachedNode,
): Promise<{ readonly isPrimary: boolean; readonly isLinked: boolean }> {
  // Unlike ROLE, PING fails while the server loads its data.
  await command(node, "PING");
  const [role, , , link] = (await command(node, "ROLE")).split(",");
  return { isPrimary: role === "master", isLinked: link === "connected" };
}

async function askRole(connection: Redis): Promise<Role> {
  return (await connection.role()) as unknown as Role;
}
