import { randomUUID } from "node:crypto";
import type { NatsConnection } from "@nats-io/transport-node";
import type { Json } from "../../../harness/core/values/json.ts";
import { BUCKET, managerOf, TIMEOUT_MS } from "./connection.ts";

const STREAM = `KV_${BUCKET}`;
const MAX_PLACEMENTS = 50;

/**
 * Returns a node's own copy of the bucket, or null if the node is not one of its replicas. No request reads a chosen replica,
 * but an unreplicated consumer reads the one that it is placed on. The server places it at random.
 */
export async function bucketOn(
  connection: NatsConnection,
  node: string,
): Promise<ReadonlyMap<string, Json> | null> {
  const { consumers, streams } = await managerOf(connection);
  const { leader, replicas = [] } = (await streams.info(STREAM)).cluster ?? {};
  if (leader && leader !== node && replicas.every(({ name }) => name !== node)) return null;
  for (let tries = 0; tries < MAX_PLACEMENTS; tries++) {
    const inbox = `_INBOX.${randomUUID()}`;
    const config = { deliver_subject: inbox, ack_policy: "none", num_replicas: 1 } as const;
    const { cluster, name, num_pending: max } = await consumers.add(STREAM, config);
    try {
      if (cluster?.leader !== node) continue;
      const values = new Map<string, Json>();
      if (max === 0) return values;
      let count = 0;
      for await (const message of connection.subscribe(inbox, { max, timeout: 3 * TIMEOUT_MS })) {
        // A delete leaves an empty message.
        const value = message.data.length === 0 ? null : message.json<Json>();
        values.set(message.subject.slice(`$KV.${BUCKET}.`.length), value);
        if (++count === max) return values;
      }
    } finally {
      await consumers.delete(STREAM, name);
    }
  }
  throw new Error(`no consumer was placed on ${node} in ${MAX_PLACEMENTS} tries`);
}
