import { appendFileSync, mkdirSync } from "node:fs";
import path from "node:path";
import type { ProcessState, Verification } from "../../../cluster/cluster.ts";
import { HarnessError, messageOf } from "../../../core/errors.ts";
import type { NodeId } from "../../../core/ids.ts";
import { shellWord } from "../../../core/text/shell-word.ts";
import { waitUntil } from "../../common/process-state.ts";
import type { ExistingEvents } from "../../existing/existing-cluster.ts";
import { agentContainer, agentsIn } from "../agent/agent-container.ts";
import { type PodAgent, startPodAgent } from "../agent/pod-agent.ts";
import { podsPath, remove, withQuery } from "../api.ts";
import { addContainer, type Image, type WatchedPod, watchedPod } from "../containers.ts";
import type { Kubectl } from "../kubectl.ts";
import { addressesOf, isActive, memoryLimitOf, type Pod } from "../pod.ts";
import type { Place, PodNetwork } from "../pod-network.ts";
import type { PodWatch } from "../pod-watch.ts";
import { whyNotTestable } from "./find-pods.ts";

export interface WorkloadNodeOptions {
  readonly id: NodeId;
  readonly kubectl: Kubectl;
  /** The pods of the node's role. */
  readonly watch: PodWatch;
  readonly image: Image;
  readonly runId: string;
  readonly network: PodNetwork;
  readonly events: ExistingEvents;
  readonly logFile: string;
  /** How long a replacement pod may take to run. */
  readonly replaceTimeoutMs: number;
  readonly printStatus: (message: string) => void;
}

/** The agent of a controller that has just died needs this long to notice. */
const EARLIER_AGENT_MS = 20_000;
const DELETE_TIMEOUT_MS = 25_000;
/** An agent ends shortly before or after the watch shows that its pod is being deleted. */
const DELETION_NOTICE_MS = 2_000;
const LOG_LIMIT_BYTES = 16 * 1024 * 1024;
const DEFAULT_CONTAINER = "kubectl.kubernetes.io/default-container";
const MEMORY_HINT =
  "The agent counts toward the pod's memory limit. Raise the limit by 100 MiB for the test.";

/** A node of an existing workload. It is one pod at a time, and moves to that pod's replacement. */
export class WorkloadNode {
  readonly #options: WorkloadNodeOptions;
  /** The uids of all pods that have been this node. */
  readonly #uids = new Set<string>();
  readonly #agents: PodAgent[] = [];
  #pod: WatchedPod;
  #agent: PodAgent | null = null;
  /** The verification of the active faults on the current pod. Null until that is done. */
  #faults: Verification | null = null;
  /** A fault has deleted the pod. Clients stay away from its replacement until the fault is healed. */
  #isHeld = false;
  #isUp = false;
  #isClosed = false;
  #logsSince = new Date();
  /** The ids of the containers that are known to have run out of memory. */
  readonly #outOfMemory: Set<string>;

  constructor(options: WorkloadNodeOptions, pod: Pod) {
    this.#options = options;
    this.#pod = watchedPod(options.kubectl, options.watch, pod);
    this.#uids.add(this.#pod.uid);
    this.#outOfMemory = new Set(outOfMemoryIn(pod));
  }

  get podName(): string {
    return this.#pod.name;
  }

  /** Whether the node's pod has ended or is being deleted. */
  get isVacant(): boolean {
    return this.#current() === undefined;
  }

  get state(): ProcessState {
    return this.#isUp ? "running" : "down";
  }

  get place(): Place & { readonly agent: PodAgent | null } {
    const current = this.#current();
    const pods = [...this.#uids].flatMap((uid) => this.#options.watch.get(uid) ?? []);
    const leaving = pods.filter((pod) => pod !== current && pod.status.phase === "Running");
    return {
      addresses: current ? addressesOf(current) : [],
      leaving: leaving.flatMap(addressesOf),
      agent: current ? this.#agent : null,
    };
  }

  has(uid: string): boolean {
    return this.#uids.has(uid);
  }

  /** Attaches to the first pod. @throws HarnessError if the agent does not start. */
  async open(): Promise<void> {
    await this.#attach(this.#pod);
    this.#faults = { holds: true, evidence: null };
    this.#isUp = true;
  }

  /** Makes `pod` this node, attaches to it, and applies the active faults. */
  moveTo(pod: Pod): void {
    const { id, kubectl, printStatus, watch } = this.#options;
    printStatus(`${id} is now the new pod ${pod.metadata.name}.`);
    this.#pod = watchedPod(kubectl, watch, pod);
    this.#uids.add(this.#pod.uid);
    void this.#attachAgain();
  }

  /** Call this after each change of the pods. */
  update(): void {
    const { events, id } = this.#options;
    const pod = this.#current();
    for (const container of pod && memoryLimitOf(pod) ? outOfMemoryIn(pod) : []) {
      if (this.#outOfMemory.has(container)) continue;
      this.#outOfMemory.add(container);
      events.onLost(id, "ran out of memory, perhaps because of Faultline's agent", MEMORY_HINT);
    }
    const isUp = !this.#isHeld && this.#isUsable();
    if (isUp === this.#isUp) return;
    this.#isUp = isUp;
    if (isUp) events.onUp(id);
    else events.onDown(id);
  }

  /** Deletes the pod. Verified when it is gone, which the kubelet confirms only after its containers have exited. */
  async delete(graceSeconds: number): Promise<Verification> {
    const { id, kubectl, network, watch } = this.#options;
    const { name, namespace, uid } = this.#pod;
    this.#isHeld = true;
    this.update();
    if (!watch.get(uid)) return { holds: true, evidence: { state: "down", already: true } };
    await Promise.all([network.collect(id), this.saveLog()]);
    const startMs = performance.now();
    await remove(kubectl, `${podsPath(namespace)}/${name}`, uid, graceSeconds);
    const timeoutMs = Math.max(DELETE_TIMEOUT_MS, 1_000 * graceSeconds + DELETE_TIMEOUT_MS / 2);
    const isGone = await watch.until(() => !watch.get(uid) || undefined, timeoutMs);
    const tookMs = Math.round(performance.now() - startMs);
    const state = isGone ? "gone" : "still there";
    return { holds: isGone === true, evidence: { pod: name, uid, state, graceSeconds, tookMs } };
  }

  /** Waits for the replacement. Verified when it runs, with all active faults verified on it. */
  async restart(): Promise<Verification> {
    const { replaceTimeoutMs } = this.#options;
    await waitUntil(replaceTimeoutMs, () => this.#isClosed || this.#isUsable());
    this.#isHeld = false;
    this.#isUp = this.#isUsable();
    if (!this.#isUp || !this.#faults) {
      const error = `${this.#options.id} did not start: no replacement for the pod was running after ${replaceTimeoutMs / 1_000} s`;
      return { holds: false, evidence: { error } };
    }
    const { name: pod, uid } = this.#pod;
    const { evidence: reapplied, holds } = this.#faults;
    return { holds, evidence: { pod, uid, addresses: this.place.addresses, reapplied } };
  }

  /** Appends the output of the pod's main container since the last call. Never rejects. */
  async saveLog(): Promise<void> {
    const { kubectl, logFile } = this.#options;
    const pod = this.#current();
    if (!pod) return;
    const { annotations, name, namespace } = pod.metadata;
    const request = withQuery(`${podsPath(namespace)}/${name}/log`, {
      container: annotations?.[DEFAULT_CONTAINER] ?? pod.spec.containers[0]?.name ?? "",
      sinceTime: this.#logsSince.toISOString(),
      limitBytes: `${LOG_LIMIT_BYTES}`,
    });
    const now = new Date();
    const read = () => kubectl.run(["get", "--raw", request]);
    const text = await read()
      .catch(read)
      .catch((it) => `${messageOf(it)}\n`);
    this.#logsSince = now;
    try {
      mkdirSync(path.dirname(logFile), { recursive: true });
      appendFileSync(logFile, text);
    } catch {
      // If the run folder is unwritable, the history writer reports that.
    }
  }

  /** Resolves when the agents have removed their rules and exited. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const agent of this.#agents) agent.close();
    await Promise.all(this.#agents.map(({ ended }) => ended));
  }

  #current(): Pod | undefined {
    const pod = this.#options.watch.get(this.#pod.uid);
    return pod && isActive(pod) ? pod : undefined;
  }

  /** A pod need not be ready: a partition can keep it from that. */
  #isUsable(): boolean {
    return this.#faults !== null && this.#current()?.status.phase === "Running";
  }

  async #attachAgain(): Promise<void> {
    const { events, id, network } = this.#options;
    const target = this.#pod;
    const isCurrent = (): boolean => !this.#isClosed && this.#pod === target && !this.isVacant;
    this.#agent = null;
    this.#faults = null;
    try {
      await this.#attach(target);
      const faults = await network.reapply(id);
      if (isCurrent()) this.#faults = faults;
      this.update();
    } catch (thrown) {
      await waitUntil(DELETION_NOTICE_MS, () => !isCurrent());
      if (isCurrent()) events.onLost(id, "could not get an agent again", messageOf(thrown));
    }
  }

  async #attach(target: WatchedPod): Promise<void> {
    const { image, runId } = this.#options;
    const pod = await this.#untilFree(target);
    const name = `faultline-${runId}-${agentsIn(pod).length + 1}`;
    await addContainer(target, agentContainer({ name, image, runId, task: "supervise" }));
    const agent = await startPodAgent(target, name);
    this.#agents.push(agent);
    if (this.#isClosed || this.#pod !== target) return agent.close();
    this.#agent = agent;
    void agent.ended.then(() => this.#onAgentEnded(agent));
  }

  /** Two agents in one pod would overwrite each other's rules. */
  async #untilFree({ kubectl, name, namespace, uid, watch }: WatchedPod): Promise<Pod> {
    const isFree = (pod?: Pod) => !pod || !agentsIn(pod).some(({ state }) => state.running);
    await watch.until(() => isFree(watch.get(uid)) || undefined, EARLIER_AGENT_MS);
    const pod = watch.get(uid);
    if (!pod || this.#isClosed) throw new HarnessError(`The pod ${name} is no longer in use.`);
    const problem = whyNotTestable(pod);
    if (problem !== null) throw new HarnessError(`The pod ${name} cannot be tested: ${problem}`);
    if (isFree(pod)) return pod;
    throw new HarnessError(`Another Faultline run has an agent in the pod ${name}`, {
      hint: `Wait for that run, or end its faults with: faultline heal --context ${shellWord(kubectl.context)} --namespace ${namespace} --all`,
    });
  }

  /** If the pod stays, its rules no longer match the faults in the history. */
  async #onAgentEnded(agent: PodAgent): Promise<void> {
    const { events, id, kubectl } = this.#options;
    const isExpected = (): boolean => this.#isClosed || this.#agent !== agent || this.isVacant;
    if (await waitUntil(DELETION_NOTICE_MS, isExpected)) return;
    const heal = `faultline heal --context ${shellWord(kubectl.context)} --namespace ${this.#pod.namespace}`;
    const hint = `It was stopped, or the connection to the API server broke. To remove any rules that are left, run: ${heal}`;
    events.onLost(id, "lost its agent", hint);
  }
}

function outOfMemoryIn({ status }: Pod): readonly string[] {
  return status.containerStatuses.flatMap(({ lastState }) =>
    lastState?.terminated?.reason === "OOMKilled" ? (lastState.terminated.containerID ?? "") : [],
  );
}
