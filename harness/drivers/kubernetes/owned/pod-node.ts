import path from "node:path";
import type { Verification } from "../../../cluster/cluster.ts";
import { DOWN_ALREADY } from "../../../cluster/common/process-faults.ts";
import { writeNodeCommand } from "../../../cluster/server/command-file.ts";
import { within } from "../../common/within.ts";
import {
  ContainerNode,
  type ContainerNodeOptions,
  type EndSignal,
  type Incarnation,
} from "../../containers/container-node.ts";
import type { PodAgent } from "../agent/pod-agent.ts";
import type { WatchedPod } from "../containers.ts";
import { containerOf, type Launch } from "./launch.ts";
import { type NodeContainer, startNodeContainer } from "./node-container.ts";

export interface PodNodeOptions extends ContainerNodeOptions {
  readonly pod: WatchedPod;
  readonly agent: PodAgent;
  readonly logFile: string;
  /** What to run as incarnation 1, 2, and so on. */
  readonly launch: (incarnation: number) => Launch;
}

const SIGNAL_TIMEOUT_MS = 5_000;
/** The kubelet polls its containers, so it reports an exit late. */
const EXIT_REPORT_MS = 10_000;

/** A node whose incarnations are ephemeral containers in its pod. */
export class PodNode extends ContainerNode<NodeContainer, PodNodeOptions> {
  pause(): Promise<Verification> {
    return this.whileUp("paused", async ({ id }) => {
      const { states } = await this.options.agent.signal(id, "SIGSTOP", SIGNAL_TIMEOUT_MS);
      const holds = states.length > 0 && states.every((state) => state === "T");
      return { holds, evidence: { signal: "SIGSTOP", states } };
    });
  }

  resume(): Promise<Verification> {
    return this.whileUp("running", async ({ id }) => {
      const { states } = await this.options.agent.signal(id, "SIGCONT", SIGNAL_TIMEOUT_MS);
      return { holds: !states.includes("T"), evidence: { signal: "SIGCONT", states } };
    });
  }

  /** Kills the node, prevents further starts, and resolves when its output has been saved. Never rejects. */
  async close(): Promise<void> {
    const id = this.current?.container.id;
    this.stop();
    if (id) await this.options.agent.signal(id, "SIGKILL", SIGNAL_TIMEOUT_MS).catch(() => {});
    await this.newest?.ended;
  }

  protected async sendEnd(
    incarnation: Incarnation<NodeContainer>,
    signal: EndSignal,
    graceMs: number,
  ): Promise<Verification> {
    if (this.current !== incarnation) return DOWN_ALREADY;
    const { agent } = this.options;
    const { container } = incarnation;
    const startMs = performance.now();
    const waitMs = signal === "SIGTERM" ? graceMs : SIGNAL_TIMEOUT_MS;
    const first = await agent.signal(container.id, signal, waitMs);
    if (first.found === 0) {
      // Either the node has just crashed, which is an incident, or the agent cannot see its processes.
      incarnation.isEndOrdered = false;
      const error = "the agent found no process of the container";
      const gone = container.ended.then(() => DOWN_ALREADY);
      return within(EXIT_REPORT_MS, gone, () => ({ holds: false, evidence: { error } }));
    }
    const isGone = first.states.length === 0;
    const last = isGone ? first : await agent.signal(container.id, "SIGKILL", SIGNAL_TIMEOUT_MS);
    const holds = last.states.length === 0;
    const evidence = {
      signal,
      state: holds ? "gone" : "still there",
      processes: first.found,
      tookMs: Math.round(performance.now() - startMs),
      graceMs,
      graceSufficed: signal === "SIGTERM" && isGone,
    };
    return { holds, evidence };
  }

  protected async startContainer(incarnation: number): Promise<NodeContainer> {
    const { agent, logFile, pod } = this.options;
    const launch = this.options.launch(incarnation);
    const { command, files, image, isConfined } = launch;
    if (!isConfined) writeNodeCommand(path.dirname(logFile), { command, image: image.image });
    // After the first start, the files belong to the server and must not be overwritten.
    if (incarnation === 1) await agent.write(files);
    const container = await startNodeContainer(
      pod,
      containerOf(`node-${incarnation}`, launch),
      logFile,
    );
    this.assertNotStopped();
    return container;
  }

  /** An exit before the node is ready is reported to the caller that started it, and a lost pod by its agent. */
  protected async watch(incarnation: Incarnation<NodeContainer>): Promise<string> {
    const how = await incarnation.container.ended;
    this.leave(incarnation);
    if (how === null) return "its pod is gone";
    if (!incarnation.isEndOrdered && incarnation.state !== "down")
      this.options.onExited(how, incarnation.container.lastOutput(), null);
    return `it ${how}`;
  }
}
