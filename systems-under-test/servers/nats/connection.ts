import type { KV, NatsConnection } from "nats";
import type { ReachedNode, ServerEndpoint } from "../../../harness/cluster/server/server.ts";
import { SETTINGS } from "./settings.ts";

/** Shorter than the client's request timeout. */
export const TIMEOUT_MS = 900;
export const BUCKET = "faultline";

/** Connects only to this node, and reconnects after an outage. */
export async function connectTo({ host, port }: ReachedNode): Promise<NatsConnection> {
  const { connect } = await import("nats");
  return connect({
    servers: `${host}:${port}`,
    ignoreClusterUpdates: true,
    maxReconnectAttempts: -1,
    reconnectTimeWait: 100,
    timeout: TIMEOUT_MS,
  });
}

export function replicasFor({ nodes, settings }: ServerEndpoint): number {
  return SETTINGS.read(settings).replicas ?? nodes.length;
}

export function openBucket(connection: NatsConnection, endpoint: ServerEndpoint): Promise<KV> {
  const jetstream = connection.jetstream({ timeout: TIMEOUT_MS });
  return jetstream.views.kv(BUCKET, {
    replicas: replicasFor(endpoint),
    history: 1,
    allow_direct: SETTINGS.read(endpoint.settings).reads === "direct",
  });
}
