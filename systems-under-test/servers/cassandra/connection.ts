import type { Client } from "cassandra-driver";
import type { ReachedNode } from "../../../harness/cluster/server/server.ts";

/** Shorter than the client's request timeout. */
const TIMEOUT_MS = 900;

/** Connects only to this node, which coordinates with the others. Retries are disabled. */
export async function connectTo({ host, port }: ReachedNode): Promise<Client> {
  const { Client: Driver, policies, types } = await import("cassandra-driver");
  const address = `${host}:${port}`;
  const { AllowListPolicy, RoundRobinPolicy } = policies.loadBalancing;
  const client = new Driver({
    contactPoints: [address],
    localDataCenter: "datacenter1",
    policies: {
      loadBalancing: new AllowListPolicy(new RoundRobinPolicy(), [address]),
      retry: new policies.retry.FallthroughRetryPolicy(),
    },
    pooling: { warmup: false },
    queryOptions: {
      consistency: types.consistencies.quorum,
      serialConsistency: types.consistencies.serial,
      prepare: false,
    },
    socketOptions: { connectTimeout: TIMEOUT_MS, readTimeout: TIMEOUT_MS },
  });
  await client.connect().catch(async (thrown) => {
    await client.shutdown();
    throw thrown;
  });
  return client;
}
