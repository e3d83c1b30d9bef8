import { writeSync } from "node:fs";
import { Writable } from "node:stream";
import { finished } from "node:stream/promises";
import type Dockerode from "dockerode";
import { LineSplitter } from "../../node/line-splitter.ts";
import { LastOutput } from "../common/last-output.ts";
import { within } from "../common/within.ts";
import { dockerRequest } from "./docker-request.ts";

/** How long to wait for remaining output after a container exits. */
const DRAIN_MS = 2_000;

/**
 * Captures the output of one incarnation of a node. Streams stderr to a file and keeps the last lines. Stdout goes to
 * the same file if the program uses it for logs.
 */
export class NodeLogs {
  readonly #container: Dockerode.Container;
  readonly #output: LastOutput;
  readonly #stdoutIsLog: boolean;
  #drained: Promise<void> = Promise.resolve();
  #isClosed = false;

  /**
   * Attaches to a container that has been created but not started, so that no output is missed.
   * @throws HarnessError if Docker fails to attach.
   */
  static async follow(
    container: Dockerode.Container,
    stderrFile: string,
    stdoutIsLog: boolean,
  ): Promise<NodeLogs> {
    const logs = new NodeLogs(container, new LastOutput(stderrFile), stdoutIsLog);
    try {
      logs.#drained = logs.#drain(await logs.#attach());
      return logs;
    } catch (thrown) {
      logs.#output.close();
      throw thrown;
    }
  }

  private constructor(container: Dockerode.Container, output: LastOutput, stdoutIsLog: boolean) {
    this.#stdoutIsLog = stdoutIsLog;
    this.#container = container;
    this.#output = output;
  }

  /** The last lines of stdout and stderr, for error messages. */
  text(): string {
    return this.#output.text();
  }

  /** Waits for the remaining output of an exited container, then closes the file. */
  async close(): Promise<void> {
    await within(DRAIN_MS, this.#drained, () => {});
    this.#output.close();
    this.#isClosed = true;
  }

  #attach(): Promise<NodeJS.ReadWriteStream> {
    const request = this.#container.attach({ stream: true, stdout: true, stderr: true });
    return dockerRequest(`follow the output of ${this.#container.id}`, request);
  }

  /** Reattaches if the daemon drops the stream while the container is still running. */
  async #drain(first: NodeJS.ReadWriteStream): Promise<void> {
    for (let stream: NodeJS.ReadWriteStream | null = first; stream; ) {
      const stderr = bytes((chunk) => this.#isClosed || writeSync(this.#output.stderrFd, chunk));
      const stdout = this.#stdoutIsLog ? stderr : lines((line) => this.#output.addStdoutLine(line));
      this.#container.modem.demuxStream(stream, stdout, stderr);
      await finished(stream, { writable: false }).catch(() => {});
      stream = (await this.#isRunning()) ? await this.#attach().catch(() => null) : null;
    }
  }

  async #isRunning(): Promise<boolean> {
    try {
      const request = this.#container.inspect();
      return (await dockerRequest(`inspect ${this.#container.id}`, request)).State.Running;
    } catch {
      return false;
    }
  }
}

function bytes(onChunk: (chunk: Buffer) => unknown): Writable {
  return new Writable({
    write(chunk: Buffer, _encoding, done) {
      try {
        onChunk(chunk);
      } catch {
        // A full disk on the controller must not abort the run here. The history writer reports it.
      }
      done();
    },
  });
}

function lines(onLine: (line: string) => void): Writable {
  const splitter = new LineSplitter(onLine);
  return bytes((chunk) => splitter.push(chunk.toString("utf8")));
}
