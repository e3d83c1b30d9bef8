import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { FLUSH_TIMEOUT_MS } from "../../cluster/maelstrom/output-diagnosis.ts";
import { LineSplitter } from "../../node/line-splitter.ts";
import { LastOutput } from "../common/last-output.ts";
import { signalGroup, waitUntil } from "../common/process-state.ts";
import { within } from "../common/within.ts";
import { type Child, launch, type ProcessSpec } from "./launch.ts";

/** The buffer limit for a node that does not read stdin. Further messages are dropped, as by a full socket. */
const STDIN_LIMIT_BYTES = 64 * 1024 * 1024;
/** How long to wait for remaining output after an exit. A surviving child can hold the pipe open. */
const DRAIN_MS = 200;
const KILL_TIMEOUT_MS = 5_000;
/** How long a node has to exit after SIGTERM, by default. */
const GRACE_MS = 2_000;

export interface ProcessListener {
  /** A line of stdout, numbered from 1. `torn` means that the output ended in the middle of the line. */
  onLine(line: string, lineNumber: number, torn: boolean): void;
  /** The process has exited. More lines may follow. */
  onExit(): void;
  /** The process has exited and all output is read. `how` is "exited with status 3" or "was killed by SIGKILL". */
  onClosed(how: string): void;
}

/** One incarnation of a node: a child process that leads its own process group. */
export class NodeProcess {
  readonly pid: number;
  /** Resolves when the process has exited and all its output has been read. */
  readonly closed: Promise<void>;
  readonly #child: Child;
  readonly #output: LastOutput;
  #lines: LineSplitter | null = null;
  #batch = "";
  #holds = true;
  #endOrdered = false;
  #end: string | null = null;

  /** @throws UsageError if the command cannot be started. */
  static async spawn(spec: ProcessSpec, listener: ProcessListener): Promise<NodeProcess> {
    mkdirSync(spec.dataFolder, { recursive: true });
    const output = new LastOutput(spec.stderrFile);
    try {
      return new NodeProcess(await launch(spec, output.stderrFd), output, listener);
    } catch (thrown) {
      output.close();
      throw thrown;
    }
  }

  private constructor(child: Child, output: LastOutput, listener: ProcessListener) {
    this.#child = child;
    this.pid = child.pid;
    this.#output = output;
    // Writing to a dying node fails with EPIPE. The exit is reported separately.
    child.stdin.on("error", () => {});
    this.#readLines(listener);
    this.closed = this.#watchEnd(listener);
  }

  /** Writes the first line to the process. All other lines wait for {@link NodeProcess.release}. */
  greet(line: string): void {
    this.#child.stdin.write(`${line}\n`);
  }

  release(): void {
    this.#holds = false;
    if (this.#batch !== "") this.#writeBatch();
  }

  /**
   * Queues a line, or returns false if the queue is full. Lines queued in the same tick are written together.
   * @param isUrgent whether to write the line without waiting for {@link NodeProcess.release}.
   */
  write(line: string, isUrgent = false): boolean {
    if (this.#batch.length + this.#child.stdin.writableLength > STDIN_LIMIT_BYTES) return false;
    if (isUrgent && this.#holds) {
      this.#child.stdin.write(`${line}\n`);
      return true;
    }
    if (this.#batch === "" && !this.#holds) queueMicrotask(() => this.#writeBatch());
    this.#batch += `${line}\n`;
    return true;
  }

  signal(signal: NodeJS.Signals): boolean {
    return signalGroup(this.pid, signal);
  }

  /** Sends SIGKILL to the process group. Returns true once the process has exited and its output has been read. */
  async kill(): Promise<boolean> {
    this.#endOrdered = true;
    if (this.#end === null) this.signal("SIGKILL");
    const gone = await waitUntil(KILL_TIMEOUT_MS, () => this.#end !== null);
    if (gone) await this.closed;
    return gone;
  }

  /** Sends SIGTERM to the process group, then SIGKILL to any survivors. `gone` is the result of {@link NodeProcess.kill}. */
  async terminate(graceMs = GRACE_MS) {
    this.#endOrdered = true;
    if (this.#end === null) this.signal("SIGTERM");
    const graceSufficed = await waitUntil(graceMs, () => this.#end !== null);
    return { gone: await this.kill(), graceMs, graceSufficed };
  }

  /** How the process exited, such as "exited with status 3" or "was killed by SIGKILL". Null while it runs. */
  get end(): string | null {
    return this.#end;
  }

  /** Whether Faultline requested the exit. */
  get endOrdered(): boolean {
    return this.#endOrdered;
  }

  /** The stdout output after the last newline. */
  get unfinishedLine(): string {
    return this.#lines?.rest ?? "";
  }

  /** The number of lines printed on stdout. */
  get lineCount(): number {
    return this.#lines?.lineCount ?? 0;
  }

  /** Closes stdin, so that the program flushes its output and exits. @returns the number of lines that it printed. */
  async flushOutput(): Promise<number> {
    const before = this.lineCount;
    this.#endOrdered = true;
    this.#child.stdin.end();
    await within(FLUSH_TIMEOUT_MS, this.closed, () => {});
    return this.lineCount - before;
  }

  /** The last lines of stdout and stderr, for error messages. */
  lastOutput(): string {
    return this.#output.text();
  }

  /** The same for a process whose stdout is of no interest to the user. */
  lastLog(): string {
    return this.#output.log();
  }

  #writeBatch(): void {
    const batch = this.#batch;
    this.#batch = "";
    if (this.#child.stdin.writable) this.#child.stdin.write(batch);
  }

  #readLines(listener: ProcessListener): void {
    const splitter = new LineSplitter((line, lineNumber) => {
      this.#output.addStdoutLine(line);
      listener.onLine(line, lineNumber, false);
    });
    this.#lines = splitter;
    const { stdout } = this.#child;
    stdout.setEncoding("utf8");
    stdout.on("data", (chunk: string) => splitter.push(chunk));
    stdout.once("end", () =>
      splitter.finish((line, lineNumber) => {
        this.#output.addStdoutLine(`${line}  (without a newline)`);
        listener.onLine(line, lineNumber, true);
      }),
    );
  }

  async #watchEnd(listener: ProcessListener): Promise<void> {
    const drained = once(this.#child, "close");
    const [code, signal] = await once(this.#child, "exit");
    this.#end = signal ? `was killed by ${signal}` : `exited with status ${code}`;
    // Kill surviving children, which would keep the node's files and output open.
    this.signal("SIGKILL");
    listener.onExit();
    await within(DRAIN_MS, drained, () => {});
    this.#output.close();
    listener.onClosed(this.#end);
  }
}
