import { afterAll, beforeAll, vi } from "vitest";
import { type SealedCluster, startSealedCluster } from "./sealed-cluster.ts";

/** Starts a cluster for the tests of this file. Their `kubectl`, also in child processes, reaches only that cluster. */
export function useSealedCluster(): () => SealedCluster {
  let cluster: SealedCluster;
  beforeAll(async () => {
    cluster = await startSealedCluster();
    const variables = { ...cluster.env, FAULTLINE_IMAGE: undefined };
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  });
  afterAll(async () => {
    vi.unstubAllEnvs();
    await cluster?.stop();
  });
  return () => cluster;
}
