import { HarnessError, messageOf } from "../../core/errors.ts";
import type { FaultName } from "../../core/faults/faults.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Message } from "../../node/message.ts";
import type { ProcessState, Verification } from "../cluster.ts";
import { restartAndVerify, SerialQueue } from "../common/serial-queue.ts";
import { within } from "../common/within.ts";
import { ClientLink, type ClientLinkOptions } from "./client-link.ts";
import { Incarnation } from "./incarnation.ts";
import { type Ended, NodeContainer, type NodeContainerSpec } from "./node-container.ts";
import { freezeContainer, pauseContainer, resumeContainer, thawContainer } from "./pausing.ts";
import type { ServerLink } from "./server-link.ts";
import type { DiskCorruption } from "./storage/disk-helper/protocol.ts";
import type { NodeDisk } from "./storage/node-disk.ts";

const TERMINATE_GRACE_MS = 3_000;

/** The events that a node reports to its cluster. */
interface NodeEvents {
  onMessage(message: Message, line: string): void;
  onBadOutput(lineNumber: number, problem: string, line: string): void;
  /** The node exited unexpectedly. */
  onExited(how: string, lastOutput: string, cause: FaultName | null): void;
  /** The node's infrastructure failed. */
  onLost(how: string): void;
  /** An incarnation has exited, so its pending requests will get no response. */
  onGone(): void;
}

export interface DockerNodeOptions {
  readonly id: NodeId;
  readonly initTimeoutMs: number;
  readonly initLine: string;
  readonly isInitReply: (message: Message) => boolean;
  /** The address of the node's client port. */
  readonly client: { readonly host: string; readonly port: number };
  readonly disk: NodeDisk;
  /** The container to start for incarnation 1, 2, and so on. */
  readonly containerSpec: (incarnation: number) => Promise<NodeContainerSpec>;
  /** Default: a `ClientLink`. */
  readonly openLink?: ((options: ClientLinkOptions) => ServerLink) | undefined;
  /** Called for each incarnation when it is ready. */
  readonly onReady: () => Promise<void>;
  /** The active fault that caused an exit, if there is evidence for one. */
  readonly causeOf: (ended: Ended, lastOutput: string) => FaultName | null;
  readonly events: NodeEvents;
}

/** A node across all its incarnations. Operations on it run one at a time, in request order. */
export class DockerNode {
  readonly #options: DockerNodeOptions;
  #current: Incarnation | null = null;
  /** The most recent container, even if it has exited. */
  #newest: NodeContainer | null = null;
  #incarnations = 0;
  readonly #queue = new SerialQueue();
  #isStopped = false;
  #abandonStart: (() => void) | null = null;
  /** The fault that caused the last exit. Cleared when the node runs again. */
  #endedBy: FaultName | null = null;
  #isCorrupted = false;
  /** The fault that left corruption that the node may not detect, as with a third-party server. */
  #corruptedBy: FaultName | null = null;

  constructor(options: DockerNodeOptions) {
    this.#options = options;
  }

  get id(): NodeId {
    return this.#options.id;
  }

  get state(): ProcessState {
    return this.#current?.isReady ? this.#current.mode : "down";
  }

  /** The running container, or null if the node is down. */
  get container(): NodeContainer | null {
    return this.#current?.container ?? null;
  }

  /** The fault that crashed the node, if known. */
  get endedBy(): FaultName | null {
    return this.#endedBy;
  }

  /** Whether the disk has corruption that the node's host detects. */
  get isCorrupted(): boolean {
    return this.#isCorrupted;
  }

  /** Returns false if the line definitely will not reach the node. */
  accept(line: string): boolean {
    return this.#current?.write(line) ?? false;
  }

  /** @throws HarnessError if the node does not start or does not become ready. */
  start(): Promise<void> {
    return this.#queue.take(async () => {
      await this.#startNow();
    });
  }

  kill(): Promise<Verification> {
    return this.#end((incarnation) => this.#killNow(incarnation, "SIGKILL", 0));
  }

  terminate(): Promise<Verification> {
    return this.#end((incarnation) => this.#killNow(incarnation, "SIGTERM", TERMINATE_GRACE_MS));
  }

  /** See `NodeDisk.losePower`. */
  losePower(keepsMetadata = false): Promise<Verification> {
    return this.#end(async (incarnation) => {
      let end: Verification = NOT_KILLED;
      const lost = await this.#options.disk.losePower(async () => {
        end = await this.#killNow(incarnation, "SIGKILL", 0);
        // Copying a file mounts the disk.
        await this.saveLogs();
      }, keepsMetadata);
      return both(end, lost);
    });
  }

  /** Returns null if the disk has no data that this kind of corruption applies to. */
  corrupt(corruption: DiskCorruption): Promise<Verification | null> {
    const { disk } = this.#options;
    return this.#queue.take(async () => {
      if (!(await disk.canCorrupt(corruption))) return null;
      const incarnation = this.#current;
      const end = incarnation ? await this.#killNow(incarnation, "SIGKILL", 0) : this.#stayDown();
      if (!end.holds) return end;
      const corrupted = await disk.corrupt(corruption);
      if (corrupted.isDetected) this.#isCorrupted = true;
      else this.#corruptedBy = corruption.kind === "stale" ? "stale-chunk" : "corruption";
      return both(end, corrupted);
    });
  }

  restart(): Promise<Verification> {
    return this.#queue.take(() =>
      restartAndVerify(
        this.#current && { container: this.#current.container.name },
        () => this.#startNow(),
        () => ({ incarnation: this.#incarnations }),
      ),
    );
  }

  pause(): Promise<Verification> {
    return this.#whileUp("paused", pauseContainer, { holds: false, evidence: { state: "down" } });
  }

  resume(): Promise<Verification> {
    return this.#whileUp("running", resumeContainer, DOWN_ALREADY);
  }

  freeze(): Promise<Verification> {
    return this.#whileUp("frozen", freezeContainer, { holds: false, evidence: { state: "down" } });
  }

  thaw(): Promise<Verification> {
    return this.#whileUp("running", thawContainer, DOWN_ALREADY);
  }

  /** Copies the log files of the latest incarnation to the run folder. Never rejects. */
  async saveLogs(): Promise<void> {
    await this.#newest?.saveLogs();
  }

  /** Prevents further starts. The cluster is responsible for removing the running container. */
  stop(): void {
    this.#isStopped = true;
    this.#abandonStart?.();
    const incarnation = this.#current;
    if (!incarnation) return;
    incarnation.isEndOrdered = true;
    this.#leave(incarnation);
  }

  #end(end: (incarnation: Incarnation) => Promise<Verification>): Promise<Verification> {
    return this.#queue.take(async () => (this.#current ? end(this.#current) : this.#stayDown()));
  }

  /** An explicit stop keeps the node down, even if a fault crashed it earlier and is healed later. */
  #stayDown(): Verification {
    this.#endedBy = null;
    return DOWN_ALREADY;
  }

  #whileUp(
    mode: Incarnation["mode"],
    action: (container: NodeContainer) => Promise<Verification>,
    whenDown: Verification,
  ): Promise<Verification> {
    return this.#queue.take(async () => {
      const incarnation = this.#current;
      if (!incarnation) return whenDown;
      const proof = await action(incarnation.container);
      const isUp = this.#current === incarnation;
      if (proof.holds && isUp) incarnation.mode = mode;
      return isUp || mode === "running" ? proof : { ...proof, holds: false };
    });
  }

  async #killNow(
    incarnation: Incarnation,
    signal: "SIGKILL" | "SIGTERM",
    graceMs: number,
  ): Promise<Verification> {
    const end = await incarnation.end(signal, graceMs);
    if (end.holds) this.#leave(incarnation);
    return end;
  }

  /** Resolves to null when the node is ready. A restarted node may instead report that it is still catching up. */
  async #startNow(): Promise<string | null> {
    const { id, initTimeoutMs, containerSpec } = this.#options;
    if (this.#isStopped) throw new HarnessError(`Cannot start ${id}: the cluster was stopped.`);
    await this.#newest?.removed;
    const container = await NodeContainer.start(await containerSpec(++this.#incarnations));
    this.#newest = container;
    const incarnation = this.#enter(container);
    let notYet: string | null;
    try {
      const outcome = Promise.race([incarnation.whenReady(), this.#stopOrdered()]);
      notYet = await within(initTimeoutMs, outcome, () => {
        throw new Error(`it did not respond to 'init' within ${initTimeoutMs} ms`);
      });
      if (notYet !== null && this.#incarnations === 1) throw new Error(notYet);
      incarnation.isReady = true;
      this.#endedBy = null;
    } catch (thrown) {
      await this.#killNow(incarnation, "SIGKILL", 0).catch(() => {});
      const message = `${id} did not start: ${messageOf(thrown)}.\n${container.lastOutput()}`;
      throw new HarnessError(message, {
        hint: "The node's full output is in its stderr.log, under `nodes` in the run folder.",
      });
    } finally {
      this.#abandonStart = null;
    }
    await this.#options.onReady();
    return notYet;
  }

  #enter(container: NodeContainer): Incarnation {
    const { id, client, initLine, isInitReply, events, openLink } = this.#options;
    const link = (openLink ?? ((options) => new ClientLink(options)))({
      node: id,
      host: client.host,
      port: client.port,
      initLine,
      isInitReply,
      onMessage: (message, line) => events.onMessage(message, line),
      onBadOutput: (lineNumber, problem, line) => events.onBadOutput(lineNumber, problem, line),
    });
    const incarnation = new Incarnation(container, link);
    this.#current = incarnation;
    void container.ended.then((ended) => this.#onEnded(incarnation, ended));
    return incarnation;
  }

  #onEnded(incarnation: Incarnation, ended: Ended): void {
    const { events, causeOf } = this.#options;
    this.#leave(incarnation);
    if (incarnation.isEndOrdered) return;
    const lastOutput = incarnation.container.lastOutput();
    const cause = causeOf(ended, lastOutput) ?? this.#corruptedBy;
    this.#endedBy = cause;
    // An exit before the node is ready is reported to the caller that started it.
    if (ended.isLost) events.onLost(ended.how);
    else if (incarnation.isReady) events.onExited(ended.how, lastOutput, cause);
  }

  /** Disconnects from the incarnation and marks the node as down. */
  #leave(incarnation: Incarnation): void {
    incarnation.close();
    if (this.#current !== incarnation) return;
    this.#current = null;
    this.#options.events.onGone();
  }

  #stopOrdered(): Promise<never> {
    return new Promise((_, reject) => {
      this.#abandonStart = () => reject(new Error("the cluster was stopped"));
    });
  }
}

const DOWN_ALREADY: Verification = { holds: true, evidence: { state: "down", already: true } };
const NOT_KILLED: Verification = { holds: false, evidence: { error: "the node was not killed" } };

function both(end: Verification, disk: Verification): Verification {
  return { holds: end.holds && disk.holds, evidence: { end: end.evidence, disk: disk.evidence } };
}
