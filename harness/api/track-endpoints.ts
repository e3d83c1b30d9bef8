import type { ServerEndpoint } from "../cluster/server/server.ts";
import { HarnessError, UsageError } from "../core/errors.ts";
import type { System } from "../system/system.ts";

/** Wraps the system's readiness probe to record the endpoint of each node. */
export function trackEndpoints(system: System): {
  readonly system: System;
  readonly endpointOf: (node: string) => ServerEndpoint;
} {
  const { name, nodes } = system;
  if (nodes.kind !== "server")
    throw new UsageError(
      `${name} is not a server, so a test cannot connect to its nodes directly`,
      {
        hint: "Test it with run(), a workload and built-in faults.",
      },
    );
  const endpoints = new Map<string, ServerEndpoint>();
  const ready: typeof nodes.ready = (endpoint) => {
    const { signal: _, ...reached } = endpoint;
    endpoints.set(endpoint.name, reached);
    return nodes.ready(endpoint);
  };
  // Drop `config`, so that the wrapped system is started and not reloaded from its file.
  const { config: _, ...own } = system;
  return {
    system: { ...own, nodes: { ...nodes, ready } },
    endpointOf(node) {
      const endpoint = endpoints.get(node);
      if (endpoint) return endpoint;
      throw new HarnessError(`${node} has never been reached`);
    },
  };
}
