import type { Client } from "../../client/client.ts";
import { messageOf } from "../../core/errors.ts";
import type { Completion, Invocation } from "../../core/history/op.ts";
import { type NodeId, NS_PER_MS, type Process, type TimeNs } from "../../core/ids.ts";
import { Alarm } from "../../core/time/alarm.ts";
import type { Clock } from "../../core/time/clock.ts";
import { withDeadline } from "../../core/time/waiting.ts";
import type { Nemesis } from "../../nemesis/package.ts";

/** Opens a client for a process on `node`. If it rejects, the operation fails, because it was never sent. */
export type OpenClient = (process: Process, node: NodeId) => Promise<Client>;

/** Executes one generator thread's operations, one at a time. `run` never rejects. */
export interface Worker {
  run(op: Invocation): Promise<Completion>;
  close(): void;
}

export interface ClientWorkerOptions {
  readonly clock: Clock;
  readonly node: NodeId;
  readonly openClient: OpenClient;
  readonly opTimeoutMs: number;
  /** Operation types that have no timeout. Default: none. */
  readonly waitingOperations?: readonly string[] | undefined;
}

/** Runs client operations against one node, opening a new client for each new process. */
export function createClientWorker(options: ClientWorkerOptions): Worker {
  return new ClientWorker(options);
}

class ClientWorker implements Worker {
  readonly #options: ClientWorkerOptions;
  readonly #alarm: Alarm;
  #client: Client | null = null;
  #process: Process | null = null;
  /** When the latest operation times out. */
  #deadline: TimeNs = 0;
  /** Completes the latest operation. Has no effect if it has already completed. */
  #end: (completion: Completion) => void = () => {};

  constructor(options: ClientWorkerOptions) {
    this.#options = options;
    this.#alarm = new Alarm(options.clock, (now) => this.#timeOutIfLate(now));
  }

  /** Not `async`, which would double the number of promises on this hot path. */
  run(op: Invocation): Promise<Completion> {
    if (this.#client !== null && this.#process === op.process)
      return this.#invoke(this.#client, op);
    return this.#openFor(op);
  }

  close(): void {
    this.#alarm.clear();
    this.#client?.close();
    this.#client = null;
  }

  async #openFor(op: Invocation): Promise<Completion> {
    const { node, openClient } = this.#options;
    this.close();
    this.#process = op.process;
    try {
      this.#client = await openClient(op.process, node);
    } catch (thrown) {
      return { type: "fail", error: ["no-client", messageOf(thrown)], node };
    }
    return this.#invoke(this.#client, op);
  }

  #invoke(client: Client, op: Invocation): Promise<Completion> {
    const { clock, opTimeoutMs, waitingOperations } = this.#options;
    this.#deadline = clock.now() + opTimeoutMs * NS_PER_MS;
    if (waitingOperations?.includes(op.f)) this.#alarm.clear();
    else this.#alarm.setFor(this.#deadline);
    return new Promise((resolve) => {
      this.#end = resolve;
      client.invoke(op).then(resolve, (thrown: unknown) => resolve(this.#crashed(thrown)));
    });
  }

  #timeOutIfLate(now: TimeNs): TimeNs | null {
    if (now < this.#deadline) return this.#deadline;
    const { node, opTimeoutMs } = this.#options;
    const why = `the client did not respond within ${opTimeoutMs} ms`;
    this.#end({ type: "info", error: ["client-timeout", why], node });
    return null;
  }

  #crashed(thrown: unknown): Completion {
    return { type: "info", error: ["client-crashed", messageOf(thrown)], node: this.#options.node };
  }
}

export interface NemesisWorkerOptions {
  readonly clock: Clock;
  readonly nemesis: Nemesis;
  readonly opTimeoutMs: number;
  /** Called for every operation that throws or times out. */
  readonly onProblem: (message: string) => void;
}

/** Executes the operations of one nemesis package. */
export function createNemesisWorker(options: NemesisWorkerOptions): Worker {
  return {
    close() {},
    async run(op) {
      const failed = (message: string): Completion => {
        options.onProblem(`nemesis '${op.f}': ${message}`);
        return { type: "info", error: ["nemesis-failed", message] };
      };
      try {
        const record = options.nemesis
          .invoke(op.f, op.value)
          .then((value): Completion => ({ type: "info", value: { ...value } }));
        return await withDeadline(options.clock, options.opTimeoutMs, record, () =>
          failed(`timed out after ${options.opTimeoutMs} ms`),
        );
      } catch (thrown) {
        return failed(messageOf(thrown));
      }
    },
  };
}
