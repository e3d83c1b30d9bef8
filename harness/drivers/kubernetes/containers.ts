import { setTimeout as sleep } from "node:timers/promises";
import { HarnessError } from "../../core/errors.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import { hasReason, podsPath, send, withQuery } from "./api.ts";
import { type Kubectl, KubectlError } from "./kubectl.ts";
import { addressesOf, type ContainerStatus, isActive, type Pod, statusOf } from "./pod.ts";
import type { PodWatch } from "./pod-watch.ts";

/** An image as a pod refers to it. */
export interface Image {
  /** The folder of the server's installed version, if Faultline built the image from one. */
  readonly installFolder?: string | undefined;
  readonly image: string;
  readonly imagePullPolicy: string;
}

export const ARCHITECTURE_HINT =
  "Build the image on a machine with the cluster's architecture (`faultline doctor --fix`), push it, and set FAULTLINE_IMAGE to its name. See docs/kubernetes.md.";

/** A pod, and the means to follow and change it. */
export interface WatchedPod {
  readonly kubectl: Kubectl;
  readonly watch: Pick<PodWatch, "get" | "until">;
  readonly uid: string;
  readonly name: string;
  readonly namespace: string;
}

/** Includes scheduling and pulling the image. */
const START_TIMEOUT_MS = 300_000;
const ADD_ATTEMPTS = 5;
const RETRY_MS = 200;
/** `ErrImagePull` is not among them, because the kubelet's first retry often succeeds. */
const IMAGE_FAILURES = ["ErrImageNeverPull", "ImagePullBackOff", "InvalidImageName"];
const OTHER_FAILURES = ["CreateContainerConfigError", "CreateContainerError", "RunContainerError"];

export function watchedPod(kubectl: Kubectl, watch: WatchedPod["watch"], pod: Pod): WatchedPod {
  const { name, namespace, uid } = pod.metadata;
  return { kubectl, watch, uid, name, namespace };
}

/** Adds an ephemeral container to a pod. @throws HarnessError if the pod is gone or the cluster refuses. */
export async function addContainer(target: WatchedPod, container: { name: string }): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const pod = activePod(target);
    if (pod.spec.ephemeralContainers.some(({ name }) => name === container.name)) return;
    try {
      return await requestContainer(target.kubectl, pod, container);
    } catch (thrown) {
      if (attempt === ADD_ATTEMPTS || !(thrown instanceof KubectlError)) throw thrown;
      await sleep(RETRY_MS * attempt);
    }
  }
}

/** With `dryRun`, the request passes admission control and changes nothing. @throws HarnessError if it is refused. */
export async function requestContainer(
  kubectl: Kubectl,
  { metadata, spec }: Pod,
  container: object,
  query: { readonly dryRun?: "All" } = {},
): Promise<void> {
  const path = withQuery(
    `${podsPath(metadata.namespace)}/${metadata.name}/ephemeralcontainers`,
    query,
  );
  // Without a version, the kubelet's status updates cause no conflict. The server still rejects an outdated list.
  const { resourceVersion: _, ...identity } = metadata;
  const ephemeralContainers = [...spec.ephemeralContainers, container];
  const pod = { metadata: identity, spec: { ...spec, ephemeralContainers } };
  await send(kubectl, "replace", path, { apiVersion: "v1", kind: "Pod", ...pod }).catch(
    (thrown) => {
      if (!hasReason(thrown, "Forbidden")) throw thrown;
      throw new HarnessError(thrown.message, { hint: ADMISSION_HINT });
    },
  );
}

const ADMISSION_HINT =
  "The agent runs as root with NET_ADMIN and NET_RAW, which the namespace's admission policy must allow. For Pod Security, label the namespace pod-security.kubernetes.io/enforce=privileged. See docs/kubernetes.md.";

/** Waits until the container runs or has already exited. @throws HarnessError if it cannot start. */
export async function untilStarted(target: WatchedPod, name: string): Promise<ContainerStatus> {
  const cannot = (why: string, hint: string) =>
    new HarnessError(`The container ${name} of the pod ${target.name} did not start: ${why}`, {
      hint,
    });
  const { kubectl, namespace, uid, watch } = target;
  const describe = `See: kubectl --context ${shellWord(kubectl.context)} -n ${shellWord(namespace)} get events`;
  const started = await watch.until(() => {
    const pod = activePod(target);
    const status = statusOf(pod, name);
    const { running, terminated, waiting } = status?.state ?? {};
    if (waiting && IMAGE_FAILURES.includes(waiting.reason))
      throw cannot(`${waiting.reason}: ${waiting.message}`, IMAGE_HINT);
    if (waiting && OTHER_FAILURES.includes(waiting.reason))
      throw cannot(`${waiting.reason}: ${waiting.message}`, describe);
    return (running ?? terminated) && addressesOf(pod).length > 0 ? status : undefined;
  }, START_TIMEOUT_MS);
  if (started) return started;
  const why = watch.get(uid)?.status.conditions.findLast(({ message }) => message)?.message;
  throw cannot(why ?? "it is still waiting", describe);
}

const IMAGE_HINT =
  "Pass --registry with a registry that the cluster can pull from, or load the image into the cluster, as with `kind load docker-image`. --dry-run lists the images.";

function activePod({ name, uid, watch }: WatchedPod): Pod {
  const pod = watch.get(uid);
  if (pod && isActive(pod)) return pod;
  throw new HarnessError(`The pod ${name} has ended or was deleted.`);
}
