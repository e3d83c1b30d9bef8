import type { ServerNode } from "../../../harness/cluster/server/server.ts";

/** The first node initializes the cluster. If the cluster already exists, `init` reports that and the loop ends. */
export function startScript({ dataFolder, host, name, nodes, ports }: ServerNode): string {
  const address = `${host}:${ports.sql}`;
  const join = nodes.map((node) => `${node.host}:${node.ports.sql}`).join();
  const initialize = `until cockroach init --insecure --host=${address} 2>&1 | grep -q initialized; do sleep 0.5; done &`;
  return `
export COCKROACH_SKIP_ENABLING_DIAGNOSTIC_REPORTING=true
${name === nodes[0]?.name ? initialize : ""}
exec cockroach start --insecure --store=${dataFolder}/store --join=${join} \\
  --listen-addr=0.0.0.0:${ports.sql} --advertise-addr=${address} --http-addr=0.0.0.0:${ports.http} \\
  --cache=64MiB --max-sql-memory=64MiB
`;
}
