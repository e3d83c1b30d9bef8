import { isIPv4 } from "node:net";
import { z } from "zod";

const statusSchema = z.object({
  name: z.string(),
  /** Such as `containerd://0123abcd`. */
  containerID: z.string().optional(),
  state: z
    .object({
      waiting: z.object({ reason: z.string().default(""), message: z.string().default("") }),
      running: z.object({}),
      terminated: z.object({
        exitCode: z.number(),
        reason: z.string().default(""),
        message: z.string().default(""),
      }),
    })
    .partial()
    .default({}),
  lastState: z
    .object({
      terminated: z
        .object({ reason: z.string().optional(), containerID: z.string().optional() })
        .optional(),
    })
    .optional(),
});
export type ContainerStatus = z.infer<typeof statusSchema>;

const resourcesSchema = z.looseObject({ limits: z.record(z.string(), z.string()).optional() });

/** Keeps unknown fields, because an update must repeat the existing ephemeral containers exactly. */
const containerSchema = z.looseObject({
  name: z.string(),
  image: z.string().optional(),
  imagePullPolicy: z.string().optional(),
  resources: resourcesSchema.optional(),
  env: z.array(z.looseObject({ name: z.string(), value: z.string().optional() })).optional(),
});

/** The fields of a Kubernetes pod that Faultline reads. */
export const podSchema = z.object({
  metadata: z.looseObject({
    name: z.string(),
    namespace: z.string(),
    uid: z.string(),
    resourceVersion: z.string(),
    deletionTimestamp: z.string().optional(),
    annotations: z.record(z.string(), z.string()).optional(),
    ownerReferences: z
      .array(z.looseObject({ kind: z.string(), controller: z.boolean().optional() }))
      .optional(),
  }),
  spec: z.looseObject({
    nodeName: z.string().optional(),
    resources: resourcesSchema.optional(),
    hostNetwork: z.boolean().optional(),
    containers: z.array(containerSchema),
    ephemeralContainers: z.array(containerSchema).default([]),
  }),
  status: z.object({
    phase: z.string().default("Pending"),
    podIPs: z.array(z.object({ ip: z.string() })).default([]),
    conditions: z.array(z.object({ type: z.string(), message: z.string().optional() })).default([]),
    containerStatuses: z.array(statusSchema).default([]),
    ephemeralContainerStatuses: z.array(statusSchema).default([]),
  }),
});
export type Pod = z.infer<typeof podSchema>;

/** Whether the pod has not ended and is not being deleted. */
export function isActive({ metadata, status }: Pod): boolean {
  return !metadata.deletionTimestamp && status.phase !== "Succeeded" && status.phase !== "Failed";
}

/** The pod's addresses, IPv4 first. Empty until it has started. */
export function addressesOf({ status }: Pod): readonly string[] {
  return status.podIPs.map(({ ip }) => ip).sort((a, b) => Number(isIPv4(b)) - Number(isIPv4(a)));
}

export function statusOf({ status }: Pod, container: string): ContainerStatus | undefined {
  const all = [...status.containerStatuses, ...status.ephemeralContainerStatuses];
  return all.find(({ name }) => name === container);
}

/** Such as `256Mi + 64Mi`. It covers ephemeral containers too. Null if a container, and so the pod, has no limit. */
export function memoryLimitOf({ spec }: Pod): string | null {
  const limits = spec.containers.map(({ resources }) => resources?.limits?.memory);
  return spec.resources?.limits?.memory ?? (limits.every(Boolean) ? limits.join(" + ") : null);
}

/** The kind of object that replaces this pod, such as `StatefulSet`. Null for a bare pod. */
export function controllerKindOf({ metadata }: Pod): string | null {
  return metadata.ownerReferences?.find(({ controller }) => controller)?.kind ?? null;
}

/** Kubernetes expands `$(NAME)` in commands and variables, and reduces `$$` to `$`. */
export function literal(text: string): string {
  return text.split("$").join("$$");
}
