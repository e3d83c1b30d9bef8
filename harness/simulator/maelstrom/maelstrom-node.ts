import { PERFECT_LINKS, type ProcessState, type Verification } from "../../cluster/cluster.ts";
import { glibcHint } from "../../cluster/common/glibc-hint.ts";
import type { IncidentLog } from "../../cluster/common/incident-log.ts";
import { DOWN_ALREADY, NOT_DOWN, NOT_RUNNING } from "../../cluster/common/process-faults.ts";
import { NodeStartError, SerialQueue } from "../../cluster/common/serial-queue.ts";
import type { Inlet } from "../../cluster/maelstrom/dispatch.ts";
import type { Init } from "../../cluster/maelstrom/init.ts";
import {
  FLUSH_TIMEOUT_MS,
  unterminatedMessageIn,
} from "../../cluster/maelstrom/output-diagnosis.ts";
import { startHint } from "../../cluster/maelstrom/start-hint.ts";
import type { NodeId } from "../../core/ids.ts";
import type { StepperPolicy } from "../../core/plans/stepper-policy.ts";
import { deriveSeed, type Seed } from "../../core/random.ts";
import { withDeadline } from "../../core/time/waiting.ts";
import { LineSplitter } from "../../node/line-splitter.ts";
import type { Message } from "../../node/message.ts";
import { NOT_JSON, parseMessage } from "../../node/parse-message.ts";
import { isIn } from "../cluster/shared-faults.ts";
import type { RunCode } from "../code/code.ts";
import { wordOf } from "../engine/event-hash.ts";
import type { Ending, ServiceObserver } from "../engine/incarnation.ts";
import type { SimClock } from "../engine/sim-clock.ts";
import type { Simulation } from "../nodejs/sim-process.ts";
import type { HostCommand } from "../stepper/placement.ts";
import { SteppedNode } from "../stepper/stepped-node.ts";
import { Tcp } from "../tcp/tcp.ts";

/** How long a node has to exit after SIGTERM, by default. The local driver allows the same. */
const GRACE_MS = 2_000;
const KILLED: Ending = { by: "signal", how: "was killed" };
const READ_ONLY = /read-only file ?system/i;

export interface MaelstromNodeOptions extends Init {
  readonly id: NodeId;
  readonly simulation: Simulation;
  readonly seed: Seed;
  readonly policy: StepperPolicy;
  readonly code?: RunCode | undefined;
  readonly command: HostCommand;
  readonly initTimeoutMs: number;
  /** Its `onOutput` receives only stderr. */
  readonly observer: ServiceObserver;
  readonly incidents: IncidentLog;
  readonly onMessage: (message: Message, line: string) => void;
  /** The node exited unexpectedly. */
  readonly onExited: (how: string, lastOutput: string) => void;
  /** An incarnation has exited, so its pending requests will get no response. */
  readonly onGone: () => void;
}

/** One start of the program. */
interface Life {
  readonly lines: LineSplitter;
  readonly ended: Promise<Ending>;
  readonly onEnded: (ending: Ending) => void;
  /** Settles the pending `init` with null or with a problem. It is null itself once `init` has succeeded. */
  onInit: ((problem: string | null) => void) | null;
  /** The lines that wait until the node has responded to `init`. Null after that. */
  held: string[] | null;
  hasBadLine: boolean;
  isEndOrdered: boolean;
}

/** A Maelstrom program under a stepper, across all its incarnations. Operations on it run one at a time. */
export class MaelstromNode implements Inlet {
  readonly process: SteppedNode;
  readonly #options: MaelstromNodeOptions;
  readonly #queue = new SerialQueue();
  #life: Life | null = null;
  #isStopped = false;
  #hasTriedToWrite = false;

  constructor(options: MaelstromNodeOptions) {
    const { command, id, incidents, observer, policy, seed, simulation } = options;
    this.#options = options;
    const incident = (kind: "departure" | "refusal") => (message: string) => {
      simulation.world.wake();
      incidents[kind](id, message);
    };
    this.process = new SteppedNode({
      simulation,
      name: id,
      seed,
      policy,
      code: options.code,
      // A network with one host: the node's own processes reach each other, and no other node.
      tcp: new Tcp({
        world: simulation.world,
        seed: deriveSeed(seed, "loopback", id),
        policy: policy.network,
        conditions: PERFECT_LINKS,
        hosts: new Map([[id, []]]),
        observer: {},
      }),
      hasInput: true,
      dataFolder: "/faultline/data",
      diskMegabytes: undefined,
      logs: [],
      launch: () => ({ ...command, files: {} }),
      observer: { ...observer, onOutput: (_, stream, text) => this.#onOutput(stream, text) },
      onEnd: (ending) => this.#onEnd(ending),
      onRefusal: incident("refusal"),
      reportDeparture: incident("departure"),
    });
  }

  get state(): ProcessState {
    return this.#life?.held === null ? this.process.state : "down";
  }

  get clock(): SimClock {
    return this.process.clock;
  }

  /** Output that contains complete messages but has no trailing newline. Null if there is none. */
  get unterminatedMessage(): string | null {
    return this.state === "running" ? unterminatedMessageIn(this.#life?.lines.rest ?? "") : null;
  }

  /**
   * Closes the node's input, so that it flushes its buffered output and exits.
   * @returns the number of lines that it printed.
   */
  async flushOutput(): Promise<number> {
    const life = this.#life;
    if (life === null || this.process.state !== "running") return 0;
    const before = life.lines.lineCount;
    life.isEndOrdered = true;
    this.process.write(null);
    await this.#endWithin(life, FLUSH_TIMEOUT_MS);
    return life.lines.lineCount - before;
  }

  accept(line: string, isResponse: boolean): boolean {
    if (this.#life === null) return false;
    if (this.#life.held && !isResponse) this.#life.held.push(line);
    else this.#write(line);
    return true;
  }

  /** @throws HarnessError if the node does not become ready. */
  start(): Promise<void> {
    return this.#queue.take(() => this.#startNow());
  }

  restart(): Promise<Verification> {
    return this.#queue.take(async () => {
      if (this.#life) return NOT_DOWN;
      try {
        await this.#startNow();
        return { holds: true, evidence: { incarnation: this.process.incarnation } };
      } catch (thrown) {
        if (!(thrown instanceof NodeStartError)) throw thrown;
        return { holds: false, evidence: { error: thrown.message } };
      }
    });
  }

  kill(): Promise<Verification> {
    return this.#queue.take(async () => (this.#life ? this.#killNow() : DOWN_ALREADY));
  }

  terminate(graceMs = GRACE_MS): Promise<Verification> {
    return this.#queue.take(async () => {
      const life = this.#life;
      if (life === null) return DOWN_ALREADY;
      life.isEndOrdered = true;
      this.process.signal("SIGTERM");
      const ending = await this.#endWithin(life, graceMs);
      const { how } = ending ?? KILLED;
      const evidence = { signal: "SIGTERM", end: how, graceMs, graceSufficed: ending !== null };
      return { holds: this.#killNow().holds, evidence };
    });
  }

  pause(): Promise<Verification> {
    return this.#queue.take(async () => {
      if (this.#life === null) return NOT_RUNNING;
      this.process.pause();
      return isIn(this, "paused");
    });
  }

  resume(): Promise<Verification> {
    return this.#queue.take(async () => {
      if (this.#life === null) return DOWN_ALREADY;
      this.process.resume();
      return isIn(this, "running");
    });
  }

  /** Stops the node permanently, even during another operation. */
  stop(): void {
    this.#isStopped = true;
    this.#life?.onInit?.("the cluster was stopped");
    this.#killNow();
  }

  async #startNow(): Promise<void> {
    const { id, initLine, initTimeoutMs, simulation } = this.#options;
    if (this.#isStopped) throw new NodeStartError(`Cannot start ${id}: the cluster was stopped.`);
    const life = this.#newLife();
    const init = new Promise<string | null>((resolve) => {
      life.onInit = resolve;
    });
    this.#life = life;
    this.process.start();
    this.#write(initLine);
    const late = () => `it did not respond to 'init' within ${initTimeoutMs} ms`;
    const problem = await withDeadline(simulation.world.clock, initTimeoutMs, init, late);
    if (problem === null) {
      for (const line of life.held ?? []) this.#write(line);
      life.held = null;
      return;
    }
    const hasEnded = this.#life !== life;
    const isInsideLine = life.lines.rest !== "";
    const linesInTime = life.lines.lineCount;
    const linesAfterwards = isInsideLine || linesInTime > 0 ? 0 : await this.flushOutput();
    this.#killNow();
    const { hasBadLine } = life;
    const output = this.process.output.describe();
    throw new NodeStartError(`${id} did not start: ${problem}.\n${output}`, {
      hint:
        glibcHint(output) ??
        startHint({ hasBadLine, hasEnded, isInsideLine, linesAfterwards, linesInTime }),
    });
  }

  #newLife(): Life {
    let onEnded: Life["onEnded"] = () => {};
    const ended = new Promise<Ending>((resolve) => {
      onEnded = resolve;
    });
    const lines = new LineSplitter((line, number) => this.#onLine(life, line, number, false));
    const flags = { hasBadLine: false, isEndOrdered: false };
    const life: Life = { lines, ended, onEnded, onInit: null, held: [], ...flags };
    return life;
  }

  #killNow(): Verification {
    this.process.end(KILLED);
    return isIn(this, "down");
  }

  #endWithin({ ended }: Life, timeoutMs: number): Promise<Ending | null> {
    const { clock } = this.#options.simulation.world;
    return withDeadline<Ending | null>(clock, timeoutMs, ended, () => null);
  }

  #write(line: string): void {
    this.process.write(Buffer.from(`${line}\n`));
  }

  #onOutput(stream: "stdout" | "stderr", text: string): void {
    const { id, incidents, observer, simulation } = this.#options;
    simulation.world.wake();
    if (stream === "stdout") {
      simulation.world.addToHash(wordOf(text));
      this.#life?.lines.push(text);
      return;
    }
    observer.onOutput?.(id, stream, text);
    // With --on local the write would have worked, so what follows from it is not the program's fault.
    if (this.#hasTriedToWrite || !READ_ONLY.test(text)) return;
    this.#hasTriedToWrite = true;
    incidents.departure(
      id,
      `${id} tried to write to a folder that is read-only in the simulator. Keep its files in /tmp, or run it with --on local.`,
    );
  }

  #onLine(life: Life, line: string, lineNumber: number, isTorn: boolean): void {
    const { id, incidents, isInitReply, onMessage } = this.#options;
    const parsed = parseMessage(line);
    if (parsed.kind === "garbage") {
      // A process that is killed while writing leaves a partial line, which is not a bug in the node.
      if (isTorn) return;
      life.hasBadLine ||= parsed.problem === NOT_JSON;
      life.onInit?.(`line ${lineNumber} of its stdout is ${parsed.problem}`);
      incidents.badOutput(id, lineNumber, parsed.problem, line);
    } else if (life.onInit && isInitReply(parsed.message)) {
      const { body } = parsed.message;
      const isOk = body.type === "init_ok";
      life.onInit(isOk ? null : `it responded to 'init' with ${JSON.stringify(body)}`);
      if (isOk) life.onInit = null;
    } else onMessage(parsed.message, line);
  }

  #onEnd(ending: Ending): void {
    const { onExited, onGone, simulation } = this.#options;
    const life = this.#life as Life;
    simulation.world.wake();
    life.lines.finish((line, number) => this.#onLine(life, line, number, true));
    this.#life = null;
    if (life.onInit) life.onInit(`it ${ending.how}`);
    else if (ending.by === "itself" && !life.isEndOrdered)
      onExited(ending.how, this.process.output.describe());
    onGone();
    life.onEnded(ending);
  }
}
