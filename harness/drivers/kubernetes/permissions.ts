import { z } from "zod";
import { UsageError } from "../../core/errors.ts";
import { send } from "./api.ts";
import type { Kubectl } from "./kubectl.ts";

/** An RBAC verb and a resource, such as `create pods/exec` or `list endpointslices.discovery.k8s.io`. */
export type Permission = `${string} ${string}`;

const FOR_AGENTS = [
  "list pods",
  "watch pods",
  "create pods/exec",
  "update pods/ephemeralcontainers",
  "get pods/log",
  // `kubectl exec` reads the pod first.
  "get pods",
] as const;

/** In the namespace of an existing workload. */
export const WORKLOAD_PERMISSIONS: readonly Permission[] = FOR_AGENTS;
/** Needed only for the faults that delete a pod of an existing workload. */
export const DELETE_PODS: Permission = "delete pods";
/** Needed only to apply packet faults to traffic through Services, and to verify faults that way. */
export const LIST_SERVICES: readonly Permission[] = [
  "list services",
  "list endpointslices.discovery.k8s.io",
];
/** In the whole cluster, because each run has a new namespace. */
export const CLUSTER_PERMISSIONS: readonly Permission[] = [
  "create namespaces",
  "list namespaces",
  "delete namespaces",
  "create pods",
  ...FOR_AGENTS,
];

const REVIEWS_PATH = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";
const reviewSchema = z.object({ status: z.object({ allowed: z.boolean() }) });

/**
 * Asks the API server which of the permissions the context's user lacks. This changes nothing in the cluster.
 * @param namespace null for all namespaces.
 */
export async function missingPermissions(
  kubectl: Kubectl,
  namespace: string | null,
  permissions: readonly Permission[],
): Promise<readonly Permission[]> {
  const isAllowed = async (permission: Permission): Promise<boolean> => {
    const [, verb, resource, group, subresource] =
      /^(\w+) (\w+)\.?([\w.]+)?\/?(\w+)?$/.exec(permission) ?? [];
    const review = await send(kubectl, "create", REVIEWS_PATH, {
      apiVersion: "authorization.k8s.io/v1",
      kind: "SelfSubjectAccessReview",
      spec: {
        resourceAttributes: { namespace: namespace ?? "", verb, group, resource, subresource },
      },
    });
    return reviewSchema.parse(review).status.allowed;
  };
  // The first request goes alone, so that a credential plugin asks for a login only once.
  const first = await Promise.all(permissions.slice(0, 1).map(isAllowed));
  const allowed = [...first, ...(await Promise.all(permissions.slice(1).map(isAllowed)))];
  return permissions.filter((_, index) => !allowed[index]);
}

export function permissionError(
  { context }: Kubectl,
  namespace: string | null,
  missing: readonly Permission[],
): UsageError {
  const where = namespace === null ? "in the whole cluster" : `in the namespace ${namespace}`;
  const file = namespace === null ? "kubernetes-cluster-role.yaml" : "kubernetes-role.yaml";
  return new UsageError(
    `The user of the context ${context} lacks these RBAC permissions ${where}: ${missing.join(", ")}`,
    { hint: `Apply node_modules/faultline/docs/${file}, and bind that role to the user.` },
  );
}
