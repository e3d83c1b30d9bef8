import { spawnSync } from "node:child_process";
import { isIPv4 } from "node:net";
import { z } from "zod";
import { isNodeOf } from "../../../cluster/server/roles.ts";
import type { KubernetesWorkloads } from "../../../cluster/server/server.ts";
import { UsageError } from "../../../core/errors.ts";
import type { NodeId } from "../../../core/ids.ts";
import { shellWord } from "../../../core/text/shell-word.ts";
import { compareTexts } from "../../../core/values/text-order.ts";
import { podsPath, withQuery } from "../api.ts";
import { addressesOf, isActive, type Pod, podSchema } from "../pod.ts";

const COUNT_TIMEOUT_MS = 20_000;

/**
 * The number of a role's pods, for the plan, which is made synchronously. Returns 1 if there are none or the request
 * fails, because the driver explains both.
 */
export function countPods(
  { context, namespace, roles }: KubernetesWorkloads,
  role: string,
): number {
  const path = withQuery(podsPath(namespace), { labelSelector: roles[role] ?? "" });
  const { status, stdout } = spawnSync("kubectl", [`--context=${context}`, "get", "--raw", path], {
    encoding: "utf8",
    timeout: COUNT_TIMEOUT_MS,
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  if (status !== 0) return 1;
  const { items } = z.object({ items: z.array(podSchema) }).parse(JSON.parse(stdout));
  return Math.max(1, items.filter(isActive).length);
}

/**
 * Assigns each role's pods to its nodes, in the order of their names: `kv-0` is `kv1`.
 * @throws UsageError if the numbers differ, or if a pod cannot be tested.
 */
export function assignPods(
  { context, namespace, roles }: KubernetesWorkloads,
  nodes: readonly NodeId[],
  podsOf: (role: string) => readonly Pod[],
): ReadonlyMap<NodeId, Pod> {
  const assigned = new Map<NodeId, Pod>();
  for (const [role, selector] of Object.entries(roles)) {
    const pods = podsOf(role).filter(isActive).sort(byName);
    const own = nodes.filter((node) => isNodeOf(role, node));
    const see = `See: kubectl --context ${shellWord(context)} -n ${shellWord(namespace)} get pods --show-labels`;
    const where = `the selector '${selector}' in the namespace ${namespace}`;
    if (pods.length === 0)
      throw new UsageError(`No pod of the role ${role} matches ${where}`, { hint: see });
    if (pods.length !== own.length)
      throw new UsageError(
        `The role ${role} has count: ${own.length}, but the number of pods that match ${where} is ${pods.length}`,
        { hint: `Remove count to test all of them, or change the selector. ${see}` },
      );
    for (const [index, pod] of pods.entries()) {
      const { name, uid } = pod.metadata;
      const other = [...assigned].find(([, it]) => it.metadata.uid === uid)?.[0];
      const problem = other ? `it is also the node ${other}` : whyNotTestable(pod);
      if (problem !== null)
        throw new UsageError(`The pod ${name} cannot be a node of the role ${role}: ${problem}`, {
          hint: `Change the pod or the role's selector. ${see}`,
        });
      assigned.set(own[index] ?? "", pod);
    }
  }
  return assigned;
}

export function whyNotTestable(pod: Pod): string | null {
  if (pod.spec.hostNetwork) return "it has hostNetwork, so a fault would affect its whole machine";
  const [address] = addressesOf(pod);
  return address === undefined || isIPv4(address) ? null : "it has no IPv4 address";
}

/** Puts `kv-2` before `kv-10`. */
function byName({ metadata: a }: Pod, { metadata: b }: Pod): number {
  return a.name.length - b.name.length || compareTexts(a.name, b.name);
}
