import { isIPv4 } from "node:net";
import { z } from "zod";
import type { Grudge } from "../../../cluster/cluster.ts";
import type { NodeId } from "../../../core/ids.ts";
import type { PodAgent } from "../agent/pod-agent.ts";
import { listAll, NAMESPACES_PATH } from "../api.ts";
import type { Kubectl } from "../kubectl.ts";
import { addressesOf, type Pod } from "../pod.ts";

/** A Service with a cluster IP that leads to nodes. */
export interface Service {
  readonly name: string;
  readonly address: string;
  /** Its first TCP port. */
  readonly port: number;
  readonly nodeCount: number;
}

const serviceSchema = z.object({
  metadata: z.object({ name: z.string() }),
  spec: z.object({
    clusterIPs: z.array(z.string()).default([]),
    ports: z.array(z.object({ port: z.int(), protocol: z.string() })).default([]),
  }),
});
const sliceSchema = z.object({
  metadata: z.object({ labels: z.record(z.string(), z.string()).optional() }),
  endpoints: z.array(z.object({ addresses: z.array(z.string()) })).nullish(),
});

/** Reads endpoints instead of selectors, because some operators write the endpoints themselves. @throws KubectlError. */
export async function findServices(
  kubectl: Kubectl,
  namespace: string,
  pods: readonly Pod[],
): Promise<readonly Service[]> {
  const slicesPath = `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`;
  const services = await listAll(
    kubectl,
    `${NAMESPACES_PATH}/${namespace}/services`,
    "",
    serviceSchema,
  );
  const slices = await listAll(kubectl, slicesPath, "", sliceSchema);
  return services.items.flatMap(({ metadata: { name }, spec }) => {
    const backends = slices.items
      .filter(({ metadata }) => metadata.labels?.["kubernetes.io/service-name"] === name)
      .flatMap(({ endpoints }) => endpoints?.flatMap(({ addresses }) => addresses) ?? []);
    const nodeCount = pods.filter((pod) => backends.includes(addressesOf(pod)[0] ?? "")).length;
    const address = spec.clusterIPs.find((it) => isIPv4(it));
    const port = spec.ports.find(({ protocol }) => protocol === "TCP")?.port;
    return address && port && nodeCount > 0 ? { name, address, port, nodeCount } : [];
  });
}

/** kube-proxy picks a pod at random, so each node behind a Service gets several chances. */
const PROBES_PER_NODE = 3;

/**
 * Sends requests from each node through each Service. A response proves that data passed in both directions, so there
 * must be none between two nodes of which one is blocked from the other. Silence is no error, because kube-proxy
 * removes pods that are not ready.
 */
export async function probeServices(
  nodes: readonly { readonly id: NodeId; readonly address: string; readonly agent: PodAgent }[],
  services: readonly Service[],
  grudge: Grudge,
  timeoutMs: number,
) {
  const targets = services.flatMap((it) => Array<Service>(PROBES_PER_NODE * it.nodeCount).fill(it));
  const addresses = nodes.map(({ address }) => address);
  const [answered, leaks] = [new Set<string>(), new Set<string>()];
  const probeFrom = async ({ agent, id }: (typeof nodes)[number]): Promise<void> => {
    for (const [at, response] of (await agent.probeServices(targets, timeoutMs)).entries()) {
      const [name = "", to] = [targets[at]?.name, nodes[addresses.indexOf(response)]?.id];
      if (to === undefined) continue;
      answered.add(name);
      if (grudge.get(id)?.has(to) || grudge.get(to)?.has(id))
        leaks.add(`${id} and ${to} exchanged data through the Service ${name}`);
    }
  };
  try {
    await Promise.all(nodes.map(({ agent }) => agent.answerProbes(addresses)));
    await Promise.all(nodes.map(probeFrom));
  } finally {
    await Promise.allSettled(nodes.map(({ agent }) => agent.answerProbes([])));
  }
  return {
    probes: nodes.length * targets.length,
    answered: [...answered].sort(),
    leaks: [...leaks],
  };
}
