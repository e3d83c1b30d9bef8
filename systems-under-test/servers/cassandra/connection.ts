import type { Client, ClientOptions, types } from "cassandra-driver";
import { clientHost } from "../../../harness/cluster/server/client-host.ts";
import type { ReachedNode } from "../../../harness/cluster/server/endpoint.ts";

/** Shorter than the system's `callTimeout`. */
const TIMEOUT_MS = 1_800;

/** Connects only to this node, which coordinates with the others. Retries are disabled. */
export async function connectTo(
  { host, port }: ReachedNode,
  timeoutMs = TIMEOUT_MS,
): Promise<Client> {
  const driver =
    await clientHost.importPackage<typeof import("cassandra-driver")>("cassandra-driver");
  const endpoint = `${host}:${port}`;
  // Nodes advertise addresses of their own network, which may belong to other hosts in Faultline's.
  const addressResolution = driver.policies.defaultAddressTranslator();
  addressResolution.translate = (_address, _port, callback) => callback(endpoint);
  const policies: NonNullable<ClientOptions["policies"]> = {
    addressResolution,
    loadBalancing: new driver.policies.loadBalancing.RoundRobinPolicy(),
    retry: new driver.policies.retry.FallthroughRetryPolicy(),
    // All clients share one clock, which would hide clock skew. With null, the node timestamps each write.
    // @ts-expect-error The driver documents null, but its types omit it.
    timestampGeneration: null,
  };
  const client = new driver.Client({
    contactPoints: [endpoint],
    policies,
    protocolOptions: { maxVersion: 4 },
    isMetadataSyncEnabled: false,
    // The heartbeat timer of a failed connection would keep the process alive.
    pooling: { warmup: false, heartBeatInterval: 0 },
    queryOptions: { serialConsistency: driver.types.consistencies.serial },
    socketOptions: { connectTimeout: timeoutMs, readTimeout: timeoutMs },
  });
  await client.connect().catch(async (thrown) => {
    await client.shutdown();
    throw thrown;
  });
  return client;
}

/** Runs one statement on a connection of its own, with enough time for a schema change. */
export async function queryOnce(node: ReachedNode, text: string): Promise<types.ResultSet> {
  const client = await connectTo(node, 20_000);
  return client.execute(text).finally(() => client.shutdown());
}
