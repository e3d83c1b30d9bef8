import { randomUUID } from "node:crypto";
import { HarnessError, messageOf } from "../../core/errors.ts";
import { controllerOf, type Labels } from "../docker/labels.ts";
import { agentContainer, agentsIn } from "./agent/agent-container.ts";
import { PID_FILE } from "./agent/protocol.ts";
import { addContainer, type WatchedPod, watchedPod } from "./containers.ts";
import type { Kubectl } from "./kubectl.ts";
import { deleteNamespace, listRunNamespaces } from "./owned/namespace.ts";
import { isActive, statusOf } from "./pod.ts";
import { PodWatch } from "./pod-watch.ts";

export interface KubernetesHealReport {
  /** The namespaces of runs that were deleted. */
  readonly namespaces: readonly string[];
  /** The pods of existing workloads whose agent or rules were removed. */
  readonly pods: readonly string[];
  /** The namespaces or pods of runs that are in progress, or that another machine started. */
  readonly spared: readonly string[];
  readonly problems: readonly string[];
}

export interface HealOptions {
  /** Also heal runs that are in progress, or that another machine started. */
  readonly all: boolean;
  /** Report what would be healed, and change nothing. */
  readonly dryRun: boolean;
}

const EXIT_TIMEOUT_MS = 90_000;

/** Deletes the namespaces of runs whose controller has died. @throws KubectlError if they cannot be listed. */
export async function healNamespaces(
  kubectl: Kubectl,
  options: HealOptions,
): Promise<KubernetesHealReport> {
  const leftovers = (await listRunNamespaces(kubectl)).map((namespace) => ({
    name: namespace.name,
    isAbandoned: isDead(namespace.annotations),
    heal: () => deleteNamespace(kubectl, namespace),
  }));
  const { healed, ...rest } = await healAll(leftovers, options);
  return { namespaces: healed, pods: [], ...rest };
}

/**
 * Stops the agents in the pods of a user's namespace. An agent whose whole container was killed could not remove its
 * rules, so another container does that. Nothing is deleted.
 */
export async function healPods(
  kubectl: Kubectl,
  namespace: string,
  options: HealOptions,
): Promise<KubernetesHealReport> {
  const watch = new PodWatch(kubectl, namespace, "");
  await watch.open();
  const leftovers = watch
    .list()
    .filter(isActive)
    .flatMap((pod): Leftover[] => {
      // A container that never started has neither set nor removed rules.
      const last = agentsIn(pod).findLast(({ state }) => state.running ?? state.terminated);
      if (last === undefined || last.state.terminated?.exitCode === 0) return [];
      const target = watchedPod(kubectl, watch, pod);
      const stop = async (): Promise<void> => {
        const where = [`--namespace=${namespace}`, target.name, `--container=${last.name}`];
        const script = `kill -TERM $(cat ${PID_FILE}) && kill -CONT $(cat ${PID_FILE})`;
        // If no agent is running in it, the container exits by itself.
        await kubectl.run(["exec", ...where, "--", "sh", "-c", script]).catch(() => {});
        await untilClean(target, last.name);
      };
      const clean = async (): Promise<void> => {
        const runId = randomUUID().slice(0, 8);
        const name = `faultline-heal-${runId}`;
        await addContainer(target, agentContainer({ ...last, name, runId, task: "clean" }));
        await untilClean(target, name);
      };
      const { name } = target;
      return last.state.running
        ? [{ name, isAbandoned: isDead(last.controller), heal: stop }]
        : [{ name, isAbandoned: true, heal: clean }];
    });
  const { healed, ...rest } = await healAll(leftovers, options);
  watch.close();
  return { namespaces: [], pods: healed, ...rest };
}

interface Leftover {
  readonly name: string;
  readonly isAbandoned: boolean;
  heal(): Promise<void>;
}

async function healAll(leftovers: readonly Leftover[], { all, dryRun }: HealOptions) {
  const [healed, spared, problems]: [string[], string[], string[]] = [[], [], []];
  await Promise.all(
    leftovers.map(async ({ heal, isAbandoned, name }) => {
      if (!all && !isAbandoned) return spared.push(name);
      try {
        if (!dryRun) await heal();
        return healed.push(name);
      } catch (thrown) {
        return problems.push(`${name}: ${messageOf(thrown)}`);
      }
    }),
  );
  return { healed: healed.sort(), spared: spared.sort(), problems };
}

function isDead(controller: Labels): boolean {
  // Only this machine has its machine id, so a controller from an earlier boot of it is dead.
  return controllerOf(controller, true) === "dead";
}

async function untilClean({ uid, watch }: WatchedPod, container: string): Promise<void> {
  const exitCode = await watch.until(() => {
    const pod = watch.get(uid);
    return pod ? statusOf(pod, container)?.state.terminated?.exitCode : 0;
  }, EXIT_TIMEOUT_MS);
  if (exitCode !== 0)
    throw new HarnessError(
      `${container} did not exit cleanly. Delete the pod to remove its rules.`,
    );
}
