import { randomUUID } from "node:crypto";
import { assert } from "../../../core/assert.ts";
import { HarnessError } from "../../../core/errors.ts";
import type { NodeId } from "../../../core/ids.ts";
import { shellWord } from "../../../core/text/shell-word.ts";
import { within } from "../../common/within.ts";
import { type PodAgent, startPodAgent } from "../agent/pod-agent.ts";
import { type WatchedPod, watchedPod } from "../containers.ts";
import { addressesOf } from "../pod.ts";
import { PodWatch } from "../pod-watch.ts";
import {
  AGENT_CONTAINER,
  createNamespace,
  createPod,
  deleteNamespace,
  namespaceNameOf,
  type RunNamespace,
} from "./namespace.ts";
import type { KubernetesClusterOptions } from "./options.ts";

export interface RunPod {
  readonly pod: WatchedPod;
  readonly addresses: readonly string[];
  readonly agent: PodAgent;
}

const WATCH_DELAY_MS = 60_000;
const REMOVE_TIMEOUT_MS = 6_000;

/** The namespace of one run, with a pod and an agent for each node. */
export class RunPods {
  readonly #options: KubernetesClusterOptions;
  readonly #runId = randomUUID().replaceAll("-", "").slice(0, 12);
  readonly #watch: PodWatch;
  readonly #pods = new Map<NodeId, RunPod>();
  #namespace: Promise<RunNamespace> | null = null;
  #isRemoved = false;

  constructor(options: KubernetesClusterOptions) {
    this.#options = options;
    this.#watch = new PodWatch(options.kubectl, namespaceNameOf(this.#runId), "");
  }

  get(node: NodeId): RunPod {
    const pod = this.#pods.get(node);
    assert(pod !== undefined, `'${node}' is not a node of this cluster, or was never started`);
    return pod;
  }

  /** Call {@link remove} afterward, also on failure. @throws HarnessError if a pod or an agent does not start. */
  async create(): Promise<void> {
    const { kubectl, nodes, printStatus } = this.#options;
    this.#namespace = createNamespace(kubectl, this.#runId);
    const { name } = await this.#namespace;
    printStatus?.(`Created the namespace ${name}. Waiting for its pods.`);
    await this.#watch.open();
    await Promise.all(nodes.map((node) => this.#createPod(node)));
    const machines = new Set(this.#watch.list().map(({ spec }) => spec.nodeName));
    printStatus?.(`The pods run on: ${[...machines].join(", ")}.`);
  }

  /** Never rejects. Without their agents, the pods end even if the namespace cannot be deleted. */
  async remove(): Promise<void> {
    const { kubectl, printStatus } = this.#options;
    this.#isRemoved = true;
    this.#watch.close();
    for (const { agent } of this.#pods.values()) agent.close();
    const namespace = await this.#namespace?.catch(() => null);
    if (!namespace) return;
    const deleted = deleteNamespace(kubectl, namespace).then(
      () => true,
      () => false,
    );
    if (!(await within(REMOVE_TIMEOUT_MS, deleted, () => false)))
      printStatus?.(
        `${namespace.name} was not deleted. Run: faultline heal --context ${shellWord(kubectl.context)}`,
      );
  }

  async #createPod(node: NodeId): Promise<void> {
    const { kubectl } = this.#options;
    const watch = this.#watch;
    const pod = watchedPod(
      kubectl,
      watch,
      await createPod(kubectl, this.#runId, node, this.#options),
    );
    await watch.until(() => watch.get(pod.uid), WATCH_DELAY_MS);
    const agent = await startPodAgent(pod, AGENT_CONTAINER);
    const started = watch.get(pod.uid);
    if (this.#isRemoved || !started) {
      agent.close();
      throw new HarnessError(`The pod ${pod.name} was deleted while it was starting.`);
    }
    this.#pods.set(node, { pod, agent, addresses: addressesOf(started) });
  }
}
