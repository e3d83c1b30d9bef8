import type { Driver } from "../../cluster/driver.ts";
import { capabilitiesOf } from "../../cluster/fault-table.ts";
import type { KubernetesWorkloads, Server } from "../../cluster/server/server.ts";
import { assert } from "../../core/assert.ts";
import { UsageError } from "../../core/errors.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import type { System } from "../../system/system.ts";
import { clusterOptionsOf } from "../cluster-options.ts";
import { ExistingCluster } from "../existing/existing-cluster.ts";
import { agentContainer } from "./agent/agent-container.ts";
import { listAll, podsPath } from "./api.ts";
import { requestContainer } from "./containers.ts";
import { healNamespaces } from "./heal.ts";
import { assertArchitecture, RunImages } from "./images.ts";
import { connectKubectl } from "./kubectl.ts";
import { OWNED_FAULTS, WORKLOAD_FAULTS } from "./kubernetes-faults.ts";
import { KubernetesCluster } from "./owned/kubernetes-cluster.ts";
import { createNamespace } from "./owned/namespace.ts";
import type { Runs } from "./owned/options.ts";
import {
  CLUSTER_PERMISSIONS,
  DELETE_PODS,
  LIST_SERVICES,
  missingPermissions,
  permissionError,
  WORKLOAD_PERMISSIONS,
} from "./permissions.ts";
import { controllerKindOf, isActive, memoryLimitOf, type Pod, podSchema } from "./pod.ts";
import { assignPods } from "./workloads/find-pods.ts";
import { findServices, type Service } from "./workloads/services.ts";
import { WorkloadNodes } from "./workloads/workload-nodes.ts";

export interface KubernetesOptions {
  /** The context of the kubeconfig. There is no default. */
  readonly context?: string | undefined;
  /** Where to push the images that Faultline builds. */
  readonly registry?: string | undefined;
  readonly settings: Plan["settings"];
  readonly printStatus: (message: string) => void;
}

/**
 * Opens the driver that runs nodes as pods in a new namespace. It changes nothing until a cluster starts.
 * @throws UsageError if the context or a permission is missing; HarnessError if the cluster is unreachable.
 */
export async function openKubernetesDriver(
  { name, nodes }: Pick<System, "name" | "nodes">,
  { context, registry, printStatus, settings }: KubernetesOptions,
): Promise<Driver> {
  const kubectl = await connectKubectl(context);
  const missing = await missingPermissions(kubectl, null, CLUSTER_PERMISSIONS);
  if (missing.length > 0) throw permissionError(kubectl, null, missing);
  const images = new RunImages(registry, printStatus);
  assert(nodes.kind === "program" || nodes.kind === "server", "assertStartable checks the kind");
  const runs: Runs =
    nodes.kind === "server"
      ? { server: nodes, imageOf: await images.ofServer(name, nodes, settings) }
      : { entry: nodes.entry };
  const image = await images.faultline();
  const { architecture } = images;
  await assertArchitecture(kubectl, architecture);
  await createNamespace(kubectl, "dry-run", { dryRun: "All" });
  const { namespaces } = await healNamespaces(kubectl, { all: false, dryRun: true });
  if (namespaces.length > 0)
    printStatus(
      `Crashed runs left ${namespaces.join(", ")}. Run: faultline heal --context ${shellWord(kubectl.context)}`,
    );
  const describe = (plan: Plan): readonly string[] => [
    `In the Kubernetes context ${context}, Faultline will:`,
    ...[
      `Create a namespace faultline-<run id> with the pods ${plan.nodes.join(", ")}, and delete it afterward.`,
      ...images.describe(),
      `Inject into those pods: ${plan.faults.join(", ") || "no faults"}.`,
    ].map(indented),
  ];
  return {
    capabilities: capabilitiesOf(OWNED_FAULTS),
    describe,
    stage({ plan }, folder) {
      const options = clusterOptionsOf(plan, folder);
      const { clock } = options;
      const cluster = new KubernetesCluster({
        ...options,
        kubectl,
        architecture,
        image,
        runs,
        printStatus,
      });
      return { clock, cluster, play: announced(() => describe(plan), images, printStatus) };
    },
  };
}

/** Opens the driver for the pods of existing workloads. @throws as {@link openKubernetesDriver}. */
export async function openWorkloadsDriver(
  server: Server,
  workloads: KubernetesWorkloads,
  { context = workloads.context, registry, printStatus }: KubernetesOptions,
): Promise<Driver> {
  const { namespace, roles } = workloads;
  if (context !== workloads.context)
    throw new UsageError(`--context ${context}: the system's pods are in ${workloads.context}`, {
      hint: "Remove the flag, or change existing.kubernetes.context.",
    });
  const kubectl = await connectKubectl(context);
  const wanted = [...WORKLOAD_PERMISSIONS, DELETE_PODS, ...LIST_SERVICES];
  const missing = await missingPermissions(kubectl, namespace, wanted);
  if (missing.some((it) => WORKLOAD_PERMISSIONS.includes(it)))
    throw permissionError(kubectl, namespace, missing);
  const pods = new Map<string, readonly Pod[]>();
  for (const [role, selector] of Object.entries(roles))
    pods.set(role, (await listAll(kubectl, podsPath(namespace), selector, podSchema)).items);
  const active = [...pods.values()].flat().filter(isActive);
  const bare = active.find((it) => !controllerKindOf(it));
  const deletion = missing.includes(DELETE_PODS)
    ? `the user of the context ${context} lacks the RBAC permission to ${DELETE_PODS}`
    : bare
      ? `nothing would replace the pod ${bare.metadata.name}, because it has no controller`
      : null;
  const capabilities = capabilitiesOf(WORKLOAD_FAULTS, { deletion });
  const images = new RunImages(registry, printStatus);
  const image = await images.faultline();
  await assertArchitecture(
    kubectl,
    images.architecture,
    active.map(({ spec }) => spec.nodeName),
  );
  const agent = agentContainer({
    name: "faultline-dry-run",
    image,
    runId: "dry-run",
    task: "supervise",
  });
  for (const pod of [...pods.values()].flatMap((all) => all.find(isActive) ?? []))
    await requestContainer(kubectl, pod, agent, { dryRun: "All" });
  const isBlind = missing.some((it) => LIST_SERVICES.includes(it));
  const services = isBlind ? null : await findServices(kubectl, namespace, active);
  const describe = (plan: Plan) => describeWorkloads(plan, { images, pods, services, workloads });
  return {
    capabilities,
    describe,
    stage({ plan }, folder) {
      const { clock, ...options } = clusterOptionsOf(plan, folder);
      const existing = new WorkloadNodes({
        kubectl,
        workloads,
        capabilities,
        image,
        server,
        services,
        printStatus,
        ...options,
        settings: plan.settings,
      });
      const cluster = new ExistingCluster({ clock, server, existing });
      return { clock, cluster, play: announced(() => describe(plan), images, printStatus) };
    },
  };
}

interface Found {
  readonly workloads: KubernetesWorkloads;
  readonly pods: ReadonlyMap<string, readonly Pod[]>;
  readonly services: readonly Service[] | null;
  readonly images: RunImages;
}

function describeWorkloads({ faults, nodes }: Plan, { images, pods, services, workloads }: Found) {
  const { context, namespace } = workloads;
  const limited = [...pods.values()]
    .flat()
    .filter(isActive)
    .flatMap((pod) => (memoryLimitOf(pod) ? `${pod.metadata.name} (${memoryLimitOf(pod)})` : []));
  const assigned = assignPods(workloads, nodes, (role) => pods.get(role) ?? []);
  const names = [...assigned].map(([node, { metadata }]) => `${metadata.name} (${node})`);
  const deleting = faults.filter((fault) => fault === "kill" || fault === "terminate");
  return [
    `In the Kubernetes context ${context}, namespace ${namespace}, Faultline will:`,
    ...[
      `Add an ephemeral container with NET_ADMIN to these pods and their replacements: ${names.join(", ")}.`,
      ...(limited.length > 0
        ? [
            `Use up to 50 MiB of the memory limit of these pods, because Kubernetes gives that container none of its own: ${limited.join(", ")}.`,
          ]
        : []),
      ...images.describe(),
      `Send requests to those pods, and inject: ${faults.join(", ") || "no faults"}.`,
      services
        ? `Apply and verify network faults through the Services that lead to them: ${services.map(({ name }) => name).join(", ") || "there are none"}.`
        : `Apply NO packet faults to traffic that is sent to Services. That needs the permissions: ${LIST_SERVICES.join(", ")}.`,
      ...(deleting.length > 0
        ? [`DELETE those pods (${deleting.join(", ")}). Data outside persistent volumes is lost.`]
        : []),
    ].map(indented),
  ];
}

/** Says what a run will touch, and then pushes its images, before the run starts. */
function announced(
  describe: () => readonly string[],
  images: RunImages,
  printStatus: (it: string) => void,
) {
  return async <T>(work: () => Promise<T>): Promise<T> => {
    for (const line of describe()) printStatus(line);
    await images.push();
    return work();
  };
}

function indented(line: string): string {
  return `  - ${line}`;
}
