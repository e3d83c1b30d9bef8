import type { ServerEndpoint } from "../cluster/server/server.ts";
import { HarnessError, UsageError } from "../core/errors.ts";
import type { System } from "../system/system.ts";

/** The same system, where it is noted down by which address its nodes are reached: they are asked there whether they are ready. */
export function listening(system: System): {
  readonly system: System;
  readonly endpointOf: (node: string) => ServerEndpoint;
} {
  const { name, nodes } = system;
  if (nodes.kind !== "server")
    throw new UsageError(`${name} is no server: a test cannot speak to its nodes itself`, {
      hint: "run() drives it with a workload.",
    });
  const endpoints = new Map<string, ServerEndpoint>();
  const ready: typeof nodes.ready = (endpoint) => {
    const { signal: _, ...reached } = endpoint;
    endpoints.set(endpoint.name, reached);
    return nodes.ready(endpoint);
  };
  // What stands in a configuration is started like what stands in the test.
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
