import { spawn } from "node:child_process";
import { HarnessError } from "../../core/errors.ts";
import { SyncSocket, shareOneCore } from "../native/sync-socket.ts";
import { outside } from "../nodejs/sim-process.ts";
import { COMMAND, type Frame, REPORTS, type Report, words } from "./protocol.ts";

const HEADER_BYTES = 12;
const NOTHING = Buffer.alloc(0);

/** One stepper's process, and the socket to it. All methods are synchronous, and work during a simulated event. */
export class Channel {
  readonly pid: number;
  /** Answers a question, for which the stepper waits in the middle of a turn. */
  onQuestion = (_question: Report): Buffer => NOTHING;
  readonly #socket: SyncSocket;
  readonly #releaseCore: () => void;
  #unsent = Buffer.allocUnsafe(1 << 16);
  #unsentBytes = 0;
  #unparsed: Buffer = NOTHING;
  #reports: Report[] = [];
  #reportCount = 0;

  /** The stepper ends with all its programs when the socket closes, which the kernel does however this process ends. */
  constructor(program: string) {
    const [own, other] = SyncSocket.pair();
    this.#socket = own;
    this.#releaseCore = shareOneCore();
    const child = outside(() =>
      spawn(program, [], {
        // Ctrl-C must not reach the programs before the run has ended.
        detached: true,
        env: {},
        stdio: ["ignore", "ignore", "inherit", other.descriptor],
      }).on("error", () => {}),
    );
    other.close();
    child.unref();
    this.pid = child.pid ?? 0;
    if (child.pid !== undefined) return;
    this.close();
    throw new HarnessError(`Could not start the stepper, ${program}`, {
      hint: "Check that its folder allows programs to run.",
    });
  }

  /** The frame leaves with the next {@link Channel.ask}. */
  post({ command, data = NOTHING, id = 0 }: Frame): void {
    const at = this.#unsentBytes;
    this.#unsentBytes += HEADER_BYTES + data.length;
    if (this.#unsentBytes > this.#unsent.length)
      this.#unsent = Buffer.concat([this.#unsent], 2 * this.#unsentBytes);
    this.#unsent.writeUInt32LE(COMMAND[command], at);
    this.#unsent.writeUInt32LE(id, at + 4);
    this.#unsent.writeUInt32LE(data.length, at + 8);
    this.#unsent.set(data, at + HEADER_BYTES);
  }

  /** Sends this frame at once, ahead of those that are posted. */
  send({ command, data = NOTHING, id = 0 }: Frame): void {
    this.#socket.write(Buffer.concat([words(COMMAND[command], id, data.length), data]));
  }

  /** Sends the posted frames, and goes on as {@link Channel.answer}. */
  ask(timeoutMs: number): readonly Report[] | null {
    const frames = this.#unsent.subarray(0, this.#unsentBytes);
    this.#unsentBytes = 0;
    const bytes = this.#socket.exchange(frames, timeoutMs);
    if (bytes.length === 0 && !this.#socket.isEnded) return null;
    this.#parse(bytes);
    return this.answer(timeoutMs);
  }

  /**
   * Returns the answer to a command, which ends with `idle` unless the stepper has exited.
   * @returns null if the answer is not complete after `timeoutMs` of silence.
   */
  answer(timeoutMs: number): readonly Report[] | null {
    while (this.#reports.at(-1)?.type !== "idle" && !this.#socket.isEnded) {
      if (this.#reports.at(-1)?.type === "question")
        this.send({ command: "answer", data: this.onQuestion(this.#reports.pop() as Report) });
      const bytes = this.#socket.read(timeoutMs);
      if (bytes.length === 0 && !this.#socket.isEnded) return null;
      this.#parse(bytes);
    }
    const reports = this.#reports;
    this.#reports = [];
    return reports;
  }

  close(): void {
    this.#socket.close();
    this.#releaseCore();
  }

  #parse(read: Buffer): void {
    const bytes = this.#unparsed.length > 0 ? Buffer.concat([this.#unparsed, read]) : read;
    let at = 0;
    while (at + HEADER_BYTES <= bytes.length) {
      const end = at + HEADER_BYTES + bytes.readUInt32LE(at + 8);
      if (end > bytes.length) break;
      const type = REPORTS[bytes.readUInt32LE(at) - 1] as Report["type"];
      const data = bytes.subarray(at + HEADER_BYTES, end);
      this.#reports.push({
        type,
        id: bytes.readUInt32LE(at + 4),
        data,
        number: ++this.#reportCount,
      });
      at = end;
    }
    this.#unparsed = at === bytes.length ? NOTHING : bytes.subarray(at);
  }
}
