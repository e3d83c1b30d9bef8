import { TEMPORARILY_UNAVAILABLE } from "../../client/outcomes.ts";
import type { ProcessState, Verification } from "../../cluster/cluster.ts";
import { DOWN_ALREADY, NOT_RUNNING } from "../../cluster/common/process-faults.ts";
import {
  NodeStartError,
  restartAndVerify,
  SerialQueue,
} from "../../cluster/common/serial-queue.ts";
import type { Inlet } from "../../cluster/maelstrom/dispatch.ts";
import type { Init } from "../../cluster/maelstrom/init.ts";
import { unterminatedMessageIn } from "../../cluster/maelstrom/output-diagnosis.ts";
import { serverStartHint, startHint } from "../../cluster/maelstrom/start-hint.ts";
import { messageOf } from "../../core/errors.ts";
import type { FaultName } from "../../core/faults/faults.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Message } from "../../node/message.ts";
import { NOT_JSON, parseMessage } from "../../node/parse-message.ts";
import { processExists, processState, waitUntil } from "../common/process-state.ts";
import { within } from "../common/within.ts";
import type { ProcessSpec } from "./launch.ts";
import { NodeProcess } from "./node-process.ts";

const SIGNAL_TIMEOUT_MS = 2_000;

/** The events that a node reports to its cluster. */
interface NodeEvents {
  onMessage(message: Message, line: string): void;
  /** Called when `init` is sent. The next method is called when the node responds to it. */
  onGreeted(): void;
  onInitResponse(line: string): void;
  onBadOutput(lineNumber: number, problem: string, line: string): void;
  /** The node exited unexpectedly. `cause` is the result of {@link NodeEvents.causeOf}. */
  onExited(how: string, lastOutput: string, cause: FaultName | null): void;
  /** The fault that crashed a node with this last output, or null if unknown. */
  causeOf(lastOutput: string): FaultName | null;
  onSpawned(pid: number): void;
  /** An incarnation has exited and its output has been read, so its pending requests will get no response. */
  onGone(pid: number): void;
}

export interface LocalNodeOptions extends Init {
  readonly id: NodeId;
  readonly initTimeoutMs: number;
  /** Whether to hold back messages to the node until it has responded to `init`. */
  readonly holdsUntilReady: boolean;
  /** Whether the process wraps a third-party server, whose author knows nothing of `init`. Default: false. */
  readonly isServer?: boolean;
  /** The process to start for incarnation 1, 2, and so on. */
  readonly processSpec: (incarnation: number) => ProcessSpec;
  readonly events: NodeEvents;
}

/** A pending `init`. It succeeds on `init_ok` and fails with whatever goes wrong first. */
interface PendingInit {
  /** `notYet` is what a running node is still waiting for, or null if it is ready. */
  readonly succeed: (notYet: string | null) => void;
  readonly fail: (why: string) => void;
}

/** A node across all its incarnations. Operations on it run one at a time, in request order. */
export class LocalNode implements Inlet {
  readonly #options: LocalNodeOptions;
  #process: NodeProcess | null = null;
  #ready = false;
  #paused = false;
  /** The most recent incarnation, even if it has exited. */
  #newest: NodeProcess | null = null;
  #incarnation = 0;
  #pendingInit: PendingInit | null = null;
  /** Whether this incarnation has printed anything other than messages. */
  #hasBadLine = false;
  readonly #queue = new SerialQueue();
  #endedBy: FaultName | null = null;
  #stopped = false;

  constructor(options: LocalNodeOptions) {
    this.#options = options;
  }

  get state(): ProcessState {
    if (!this.#process || !this.#ready) return "down";
    return this.#paused ? "paused" : "running";
  }

  /** The process group of the running incarnation, or null if there is none. */
  get groupId(): number | null {
    return this.#process?.pid ?? null;
  }

  /** The fault that crashed the last incarnation. Null if it is running, was stopped, or crashed for another reason. */
  get endedBy(): FaultName | null {
    return this.#endedBy;
  }

  /** Resolves when the exit of the last incarnation has been fully processed. */
  async settled(): Promise<void> {
    if (!this.#process) await this.#newest?.closed;
  }

  /** Output that contains complete messages but has no trailing newline. Null if there is none. */
  get unterminatedMessage(): string | null {
    return this.state === "running"
      ? unterminatedMessageIn(this.#process?.unfinishedLine ?? "")
      : null;
  }

  /**
   * Closes the node's input, so that it flushes its buffered output and exits.
   * @returns the number of lines that it printed.
   */
  async flushOutput(): Promise<number> {
    return this.state === "running" ? ((await this.#process?.flushOutput()) ?? 0) : 0;
  }

  accept(line: string, isResponse: boolean): boolean {
    return this.#process?.write(line, isResponse) ?? false;
  }

  /** @throws UsageError if the node cannot be started, HarnessError if it does not become ready. */
  start(): Promise<void> {
    return this.#queue.take(async () => {
      await this.#startNow();
    });
  }

  /** Kills the node. `afterwards` runs once the process is gone and before the node can be restarted. */
  kill(afterwards: () => Verification = nothing): Promise<Verification> {
    return this.#queue.take(async () => {
      this.#endedBy = null;
      const process = this.#process;
      const gone = process ? await process.kill() : true;
      const death = process
        ? { signal: "SIGKILL", ...stateEvidence(process.pid) }
        : { state: "down", already: true };
      if (!gone) return { holds: false, evidence: death };
      const { holds, evidence } = afterwards();
      return { holds, evidence: { ...death, ...evidence } };
    });
  }

  terminate(graceMs?: number): Promise<Verification> {
    return this.#queue.take(async () => {
      this.#endedBy = null;
      const process = this.#process;
      if (!process) return DOWN_ALREADY;
      const { gone, ...grace } = await process.terminate(graceMs);
      const evidence = {
        signal: "SIGTERM",
        end: process.end,
        ...grace,
        ...stateEvidence(process.pid),
      };
      return { holds: gone, evidence };
    });
  }

  restart(): Promise<Verification> {
    return this.#queue.take(() =>
      restartAndVerify(
        this.#process && { pid: this.#process.pid },
        () => this.#startNow(),
        () => ({ pid: this.#process?.pid ?? null }),
      ),
    );
  }

  pause(): Promise<Verification> {
    return this.#queue.take(async () => {
      const process = this.#process;
      if (!process) return NOT_RUNNING;
      process.signal("SIGSTOP");
      await waitUntil(SIGNAL_TIMEOUT_MS, () => isStopped(process.pid) || this.#process !== process);
      const holds = this.#process === process && isStopped(process.pid);
      this.#paused = holds;
      return { holds, evidence: { signal: "SIGSTOP", ...stateEvidence(process.pid) } };
    });
  }

  resume(): Promise<Verification> {
    return this.#queue.take(async () => {
      const process = this.#process;
      if (!process) return DOWN_ALREADY;
      process.signal("SIGCONT");
      const holds = await waitUntil(SIGNAL_TIMEOUT_MS, () => !isStopped(process.pid));
      if (holds) this.#paused = false;
      return { holds, evidence: { signal: "SIGCONT", ...stateEvidence(process.pid) } };
    });
  }

  /** Stops the node permanently, even during another operation. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#pendingInit?.fail("the cluster was stopped");
    await this.#process?.kill();
    await this.#queue.take(async () => {});
    await this.#process?.kill();
  }

  /** Resolves to null when the node is ready. A restarted node may instead report that it is still catching up. */
  async #startNow(): Promise<string | null> {
    const { id, initTimeoutMs, initLine, events, holdsUntilReady } = this.#options;
    if (this.#stopped) throw new NodeStartError(`Cannot start ${id}: the cluster was stopped.`);
    await this.#newest?.closed;
    this.#endedBy = null;
    this.#hasBadLine = false;
    const ready = this.#expectInit();
    const process = await this.#spawn(this.#options.processSpec(++this.#incarnation));
    events.onSpawned(process.pid);
    events.onGreeted();
    process.greet(initLine);
    if (!holdsUntilReady) process.release();
    try {
      const notYet = await within(initTimeoutMs, ready, () => {
        throw new Error(`it did not respond to 'init' within ${initTimeoutMs} ms`);
      });
      this.#ready = this.#process === process;
      process.release();
      return notYet;
    } catch (thrown) {
      const hasEnded = process.end !== null;
      if (this.#options.isServer) {
        await process.kill();
        const why = hasEnded ? "it exited before it was ready" : messageOf(thrown);
        throw new NodeStartError(`${id} did not start: ${why}.\n${process.lastLog()}`, {
          hint: serverStartHint(hasEnded),
        });
      }
      const isInsideLine = process.unfinishedLine !== "";
      const linesInTime = process.lineCount;
      const isSilent = !(hasEnded || isInsideLine || this.#stopped) && linesInTime === 0;
      const linesAfterwards = isSilent ? await process.flushOutput() : 0;
      await process.kill();
      const message = `${id} did not start: ${messageOf(thrown)}.\n${process.lastOutput()}`;
      const hasBadLine = this.#hasBadLine;
      const known = { hasBadLine, hasEnded, isInsideLine, linesAfterwards, linesInTime };
      throw new NodeStartError(message, { hint: startHint(known) });
    } finally {
      this.#pendingInit = null;
    }
  }

  #expectInit(): Promise<string | null> {
    const ready = new Promise<string | null>((resolve, reject) => {
      this.#pendingInit = { succeed: resolve, fail: (why) => reject(new Error(why)) };
    });
    // The promise can reject before it is awaited.
    ready.catch(() => {});
    return ready;
  }

  async #spawn(spec: ProcessSpec): Promise<NodeProcess> {
    const process: NodeProcess = await NodeProcess.spawn(spec, {
      onLine: (line, lineNumber, torn) => this.#onLine(line, lineNumber, torn),
      onExit: () => {
        this.#process = null;
        this.#ready = false;
        this.#paused = false;
      },
      onClosed: (how) => {
        const { events } = this.#options;
        if (!process.endOrdered) this.#endedBy = events.causeOf(process.lastOutput());
        if (this.#pendingInit) this.#pendingInit.fail(`it ${how}`);
        else if (!process.endOrdered) {
          const output = this.#options.isServer ? process.lastLog() : process.lastOutput();
          events.onExited(how, output, this.#endedBy);
        }
        events.onGone(process.pid);
      },
    });
    this.#process = process;
    this.#newest = process;
    return process;
  }

  #onLine(line: string, lineNumber: number, torn: boolean): void {
    const { events, isInitReply } = this.#options;
    const parsed = parseMessage(line);
    if (parsed.kind === "garbage") {
      // A process that is killed while writing leaves a partial line, which is not a bug in the node.
      if (torn) return;
      this.#hasBadLine ||= parsed.problem === NOT_JSON;
      this.#pendingInit?.fail(`line ${lineNumber} of its stdout is ${parsed.problem}`);
      events.onBadOutput(lineNumber, parsed.problem, line);
      return;
    }
    const { message } = parsed;
    if (this.#pendingInit && isInitReply(message)) {
      const { body } = message;
      events.onInitResponse(line);
      if (body.type === "init_ok") this.#pendingInit.succeed(null);
      else if (this.#incarnation > 1 && body.code === TEMPORARILY_UNAVAILABLE)
        this.#pendingInit.succeed(String(body.text));
      else if (this.#options.isServer) this.#pendingInit.fail(String(body.text));
      else this.#pendingInit.fail(`it responded to 'init' with ${JSON.stringify(body)}`);
    } else events.onMessage(message, line);
  }
}

function nothing(): Verification {
  return { holds: true, evidence: {} };
}

function isStopped(pid: number): boolean {
  return processState(pid)?.toUpperCase() === "T";
}

function stateEvidence(pid: number): { readonly pid: number; readonly state: string } {
  return { pid, state: processExists(pid) ? (processState(pid) ?? "?") : "gone" };
}
