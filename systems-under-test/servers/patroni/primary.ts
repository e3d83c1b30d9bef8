import type { ReachedNode, ServerEndpoint } from "../../../harness/cluster/server/server.ts";
import { connectTo } from "../postgresql/connection.ts";
import { type SqlConnection, withSqlConnection } from "../sql/client.ts";

/** Connects to the primary that this node reports. @throws if there is none, or it has since become a replica. */
export async function connectToPrimary(node: ServerEndpoint): Promise<SqlConnection> {
  const followed = await followedBy(node);
  const primary = followed === null ? node : node.nodes.find(({ address }) => followed(address));
  if (primary === undefined) throw new Error(`${node.name} knows no primary`);
  if (primary !== node && (await followedBy(primary)) !== null)
    throw new Error(`${primary.name} is a replica`);
  return connectTo(primary);
}

type IsFollowed = (address: ReachedNode["address"]) => boolean;

/** Returns a test for the address that this replica streams from, or null if the node is a primary. */
export async function followedBy(node: ReachedNode): Promise<IsFollowed | null> {
  const { rows } = await withSqlConnection(connectTo(node), ({ query }) =>
    query("SELECT current_setting('primary_conninfo') AS value WHERE pg_is_in_recovery()"),
  );
  if (rows[0] === undefined) return null;
  const words = rows[0].value.split(" ");
  return ({ host, port }) => words.includes(`host=${host}`) && words.includes(`port=${port}`);
}
