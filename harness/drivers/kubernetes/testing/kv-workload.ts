import { readFileSync } from "node:fs";
import { literal } from "../pod.ts";
import type { SealedCluster } from "./sealed-cluster.ts";

const PROGRAM = readFileSync(new URL("../fixtures/kv.mjs", import.meta.url), "utf8");

export interface KvWorkload {
  readonly namespace: string;
  readonly replicas: number;
  readonly hasBug: boolean;
  /** The cluster IP of a Service `primary`, which followers then use. A second Service, `all`, leads to every pod. */
  readonly service?: string;
  readonly memoryLimit?: string;
}

/** Deploys `fixtures/kv.mjs` as the StatefulSet `kv` in a new namespace, and waits for its pods. */
export async function deployKv(
  { image, kubectl }: Pick<SealedCluster, "image" | "kubectl">,
  { hasBug, memoryLimit, namespace, replicas, service }: KvWorkload,
): Promise<void> {
  const labels = { app: "kv" };
  const container = {
    name: "kv",
    image,
    imagePullPolicy: "Never",
    command: ["node", "--input-type=module", "--eval", literal(PROGRAM)],
    env: [
      { name: "BROADCAST", value: "10.91.15.255" },
      { name: "GROUP", value: namespace },
      { name: "SERVICE", value: service ?? "" },
      { name: "BUG", value: hasBug ? "stale-read" : "" },
    ],
    resources: { limits: { memory: memoryLimit } },
    volumeMounts: [{ name: "data", mountPath: "/data" }],
  };
  // The cluster has no volume provisioner. Its /var/lib is its own.
  const hostPath = { path: `/var/lib/${namespace}`, type: "DirectoryOrCreate" };
  const pod = { containers: [container], volumes: [{ name: "data", hostPath }] };
  const statefulSet = {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { name: "kv", namespace },
    spec: {
      replicas,
      podManagementPolicy: "Parallel",
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: pod },
    },
  };
  const serviceOf = (name: string, spec: object) => ({
    apiVersion: "v1",
    kind: "Service",
    metadata: { name, namespace },
    spec: { ports: [{ port: 8080 }], ...spec },
  });
  const primary = {
    clusterIP: service,
    selector: { "statefulset.kubernetes.io/pod-name": "kv-0" },
  };
  const items = [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
    statefulSet,
    ...(service
      ? [
          serviceOf("primary", primary),
          serviceOf("all", { selector: labels, ports: [{ port: 80, targetPort: 8080 }] }),
        ]
      : []),
  ];
  const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  await kubectl(["create", "--validate=false", "--filename=-"], list);
  await kubectl(["rollout", "status", "statefulset/kv", "-n", namespace, "--timeout=120s"]);
}

/** Sends one request to a node of the StatefulSet. Rejects if the node cannot serve it. */
export async function callKv(url: string, request: object): Promise<number | null> {
  const response = await fetch(url, { method: "POST", body: JSON.stringify(request) });
  if (!response.ok) throw new Error("the primary is unreachable");
  return response.json() as Promise<number | null>;
}
