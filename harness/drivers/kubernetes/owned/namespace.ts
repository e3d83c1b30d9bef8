import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { messageOf } from "../../../core/errors.ts";
import type { NodeId } from "../../../core/ids.ts";
import { labelsOf, RUN_LABEL } from "../../docker/labels.ts";
import { agentContainer } from "../agent/agent-container.ts";
import { AGENT_DATA_FOLDER } from "../agent/protocol.ts";
import { listAll, NAMESPACES_PATH, podsPath, remove, send, withQuery } from "../api.ts";
import type { Kubectl } from "../kubectl.ts";
import { type Pod, podSchema } from "../pod.ts";
import type { KubernetesClusterOptions } from "./options.ts";

export const AGENT_CONTAINER = "agent";
export const DATA_VOLUME = "data";

const MANAGED_BY = "app.kubernetes.io/managed-by";
const LABELS = { [MANAGED_BY]: "faultline" };
const ACCOUNT_ATTEMPTS = 60;
const RETRY_MS = 500;

const namespaceSchema = z.object({
  metadata: z.object({
    name: z.string(),
    uid: z.string(),
    deletionTimestamp: z.string().optional(),
    /** Identify the run and its controller. Label values cannot hold them. */
    annotations: z.record(z.string(), z.string()).default({}),
  }),
});
export type RunNamespace = z.infer<typeof namespaceSchema>["metadata"];

export function namespaceNameOf(runId: string): string {
  return `faultline-${runId}`;
}

/** With `dryRun`, the request passes admission control and changes nothing. */
export async function createNamespace(
  kubectl: Kubectl,
  runId: string,
  query: { readonly dryRun?: "All" } = {},
): Promise<RunNamespace> {
  // The baseline level of Pod Security forbids NET_ADMIN.
  const labels = { ...LABELS, "pod-security.kubernetes.io/enforce": "privileged" };
  const metadata = { name: namespaceNameOf(runId), labels, annotations: labelsOf(runId) };
  const namespace = { apiVersion: "v1", kind: "Namespace", metadata };
  return namespaceSchema.parse(
    await send(kubectl, "create", withQuery(NAMESPACES_PATH, query), namespace),
  ).metadata;
}

/** The namespaces of runs. Each has Faultline's label, and a name that matches the run in its annotations. */
export async function listRunNamespaces(kubectl: Kubectl): Promise<readonly RunNamespace[]> {
  const selector = `${MANAGED_BY}=faultline`;
  const { items } = await listAll(kubectl, NAMESPACES_PATH, selector, namespaceSchema);
  return items
    .map(({ metadata }) => metadata)
    .filter(({ annotations, name }) => name === namespaceNameOf(annotations[RUN_LABEL] ?? ""))
    .filter(({ deletionTimestamp }) => deletionTimestamp === undefined);
}

/** Kubernetes then removes the namespace's contents in the background. */
export function deleteNamespace(kubectl: Kubectl, { name, uid }: RunNamespace): Promise<void> {
  return remove(kubectl, `${NAMESPACES_PATH}/${name}`, uid);
}

/**
 * Creates the permanent part of a node: a pod with its address, its data and its agent. A node's command needs the
 * addresses of all pods, so each start of the node is an ephemeral container that is added later.
 */
export async function createPod(
  kubectl: Kubectl,
  runId: string,
  node: NodeId,
  { architecture, image }: Pick<KubernetesClusterOptions, "architecture" | "image">,
): Promise<Pod> {
  const agent = agentContainer({
    name: AGENT_CONTAINER,
    image,
    runId,
    task: "supervise",
    // The node's processes and files may belong to any user.
    capabilities: ["KILL", "DAC_OVERRIDE"],
  });
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: node.toLowerCase().replace(/[^a-z\d]/g, "-"), labels: LABELS },
    spec: {
      // When the agent's container exits, the pod ends, and the kubelet stops the node.
      restartPolicy: "Never",
      terminationGracePeriodSeconds: 1,
      // A container's first process would otherwise be PID 1, which ignores SIGKILL and SIGSTOP from inside the pod.
      shareProcessNamespace: true,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      nodeSelector: { "kubernetes.io/os": "linux", "kubernetes.io/arch": architecture },
      topologySpreadConstraints: [
        {
          maxSkew: 1,
          topologyKey: "kubernetes.io/hostname",
          whenUnsatisfiable: "ScheduleAnyway",
          labelSelector: { matchLabels: LABELS },
        },
      ],
      volumes: [{ name: DATA_VOLUME, emptyDir: {} }],
      containers: [
        { ...agent, volumeMounts: [{ name: DATA_VOLUME, mountPath: AGENT_DATA_FOLDER }] },
      ],
    },
  };
  for (let attempt = 1; ; attempt++)
    try {
      return podSchema.parse(await send(kubectl, "create", podsPath(namespaceNameOf(runId)), pod));
    } catch (thrown) {
      // A new namespace refuses pods until a controller has created its default service account.
      if (attempt === ACCOUNT_ATTEMPTS || !/service ?account/.test(messageOf(thrown))) throw thrown;
      await sleep(RETRY_MS);
    }
}
