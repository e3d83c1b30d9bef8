import type { Verification } from "../../cluster/cluster.ts";
import type { InjectionOf } from "../../core/faults/fault-types.ts";
import type { FaultName } from "../../core/faults/faults.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Json } from "../../core/values/json.ts";
import {
  ContainerNode,
  type ContainerNodeOptions,
  type EndSignal,
  type Incarnation,
} from "../containers/container-node.ts";
import type { NodeContainerSpec } from "./container-spec.ts";
import { type Ended, NodeContainer } from "./node-container.ts";
import { freezeContainer, pauseContainer, resumeContainer, thawContainer } from "./pausing.ts";
import type { DiskCorruption } from "./storage/disk-helper/protocol.ts";
import type { NodeDisk } from "./storage/node-disk.ts";

export interface DockerNodeOptions extends ContainerNodeOptions {
  readonly disk: NodeDisk;
  /** The container to start for incarnation 1, 2, and so on. */
  readonly containerSpec: (incarnation: number) => Promise<NodeContainerSpec>;
  readonly onStarted: (container: NodeContainer, incarnation: number) => Promise<void>;
  /** Called for each incarnation when it is ready. */
  readonly onReady: () => Promise<void>;
  /** The active fault that caused an exit, if there is evidence for one. */
  readonly causeOf: (ended: Ended, lastOutput: string) => FaultName | null;
  /** The node's infrastructure failed. */
  readonly onLost: (how: string) => void;
}

/** A node whose incarnations are Docker containers on its own disk. */
export class DockerNode extends ContainerNode<NodeContainer, DockerNodeOptions> {
  /** The fault that caused the last exit. Cleared when the node runs again. */
  #endedBy: FaultName | null = null;
  #isCorrupted = false;
  /** The fault that left corruption that the node may not detect, as with a third-party server. */
  #corruptedBy: FaultName | null = null;

  get id(): NodeId {
    return this.options.id;
  }

  /** The running container, or null if the node is down. */
  get container(): NodeContainer | null {
    return this.current?.container ?? null;
  }

  /** The fault that crashed the node, if known. */
  get endedBy(): FaultName | null {
    return this.#endedBy;
  }

  /** Whether the disk has corruption that the node's host detects. */
  get isCorrupted(): boolean {
    return this.#isCorrupted;
  }

  /** See `NodeDisk.losePower`. */
  losePower(): Promise<Verification> {
    return this.queue.take(() => this.#losePower(this.current, false));
  }

  /** Also crashes a node that is starting, although a start holds the queue until the node is ready or has exited. */
  async crash(by: InjectionOf<"crash-point">["by"], keepsMetadata: boolean): Promise<Verification> {
    const incarnation = this.current;
    const killed = this.end(incarnation, "SIGKILL");
    const crashed = this.queue.take(() =>
      by === "kill" ? killed : this.#losePower(incarnation, keepsMetadata, killed),
    );
    return (await Promise.all([killed, crashed]))[1];
  }

  async #losePower(
    incarnation: Incarnation<NodeContainer> | null,
    keepsMetadata: boolean,
    killed?: Promise<Verification>,
  ) {
    if (!incarnation) return this.end(null, "SIGKILL");
    let end: Verification = NOT_KILLED;
    const lost = await this.options.disk.losePower(async () => {
      end = await (killed ?? this.end(incarnation, "SIGKILL"));
      // Copying a file mounts the disk.
      await this.saveLogs();
    }, keepsMetadata);
    return both(end, lost);
  }

  /** Returns null if the disk has no data that this kind of corruption applies to. */
  corrupt(corruption: DiskCorruption): Promise<Verification | null> {
    const { disk } = this.options;
    return this.queue.take(async () => {
      if (!(await disk.canCorrupt(corruption))) return null;
      const end = await this.end(this.current, "SIGKILL");
      if (!end.holds) return end;
      const corrupted = await disk.corrupt(corruption);
      if (corrupted.isDetected) this.#isCorrupted = true;
      else this.#corruptedBy = corruption.kind === "stale" ? "stale-chunk" : "corruption";
      return both(end, corrupted);
    });
  }

  pause(): Promise<Verification> {
    return this.whileUp("paused", pauseContainer);
  }

  resume(): Promise<Verification> {
    return this.whileUp("running", resumeContainer);
  }

  freeze(): Promise<Verification> {
    return this.whileUp("frozen", freezeContainer);
  }

  thaw(): Promise<Verification> {
    return this.whileUp("running", thawContainer);
  }

  /** Copies the log files of the latest incarnation to the run folder. Never rejects. */
  async saveLogs(): Promise<void> {
    await this.newest?.saveLogs();
  }

  /** An explicit stop keeps the node down, even if a fault crashed it earlier and is healed later. */
  protected override end(
    incarnation: Incarnation<NodeContainer> | null,
    signal: EndSignal,
    graceMs?: number,
  ) {
    if (!incarnation) this.#endedBy = null;
    return super.end(incarnation, signal, graceMs);
  }

  protected async sendEnd(
    { container }: Incarnation<NodeContainer>,
    signal: EndSignal,
    graceMs: number,
  ): Promise<Verification> {
    const startMs = performance.now();
    if (signal === "SIGTERM") await container.signal(signal);
    const early = signal === "SIGTERM" ? await container.endWithin(graceMs) : null;
    const ended = early ?? (await container.kill());
    const tookMs = Math.round(performance.now() - startMs);
    const evidence = {
      signal,
      ...evidenceOf(ended),
      tookMs,
      graceMs,
      graceSufficed: early !== null,
    };
    return { holds: ended !== null, evidence };
  }

  protected async startContainer(incarnation: number): Promise<NodeContainer> {
    await this.newest?.removed;
    const container = await NodeContainer.start(await this.options.containerSpec(incarnation));
    try {
      await this.options.onStarted(container, incarnation);
    } catch (thrown) {
      this.newest = container;
      await container.kill();
      throw thrown;
    }
    return container;
  }

  protected override onReady(): Promise<void> {
    this.#endedBy = null;
    return this.options.onReady();
  }

  protected async watch(incarnation: Incarnation<NodeContainer>): Promise<string> {
    const { causeOf, onExited, onLost } = this.options;
    const ended = await incarnation.container.ended;
    this.leave(incarnation);
    if (!incarnation.isEndOrdered) {
      const lastOutput = incarnation.container.lastOutput();
      this.#endedBy = causeOf(ended, lastOutput) ?? this.#corruptedBy;
      // An exit before the node is ready is reported to the caller that started it.
      if (ended.isLost) onLost(ended.how);
      else if (incarnation.state !== "down") onExited(ended.how, lastOutput, this.#endedBy);
    }
    return `it ${ended.how}`;
  }
}

const NOT_KILLED: Verification = { holds: false, evidence: { error: "the node was not killed" } };

function both(end: Verification, disk: Verification): Verification {
  return { holds: end.holds && disk.holds, evidence: { end: end.evidence, disk: disk.evidence } };
}

function evidenceOf(ended: Ended | null): Readonly<Record<string, Json>> {
  if (!ended) return { state: "still there" };
  const { exitCode, oomKilled, how } = ended;
  return { state: "gone", exitCode, how, ...(oomKilled ? { oomKilled } : {}) };
}
