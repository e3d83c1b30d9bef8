import { AsyncResource } from "node:async_hooks";
import type { End } from "../../tcp/end.ts";
import type { Address } from "../../tcp/tcp.ts";
import { tcpOf } from "../hosts.ts";
import type { SimProcess } from "../sim-process.ts";
import { trackRequests } from "./http-timeouts.ts";
import { bindError, describe, StreamHandle } from "./stream-handle.ts";

/** Takes the place of the native handle of a `net.Server`. The public members are those that `node:net` uses. */
export class ServerHandle {
  /** Set by `node:net`. */
  onconnection: (error: number, client: StreamHandle) => void = () => {};
  /** `server.address()` returns the path if the handle lacks this method. */
  readonly getsockname: ((out: object) => number) | undefined;
  readonly #process: SimProcess;
  readonly #address: Address;
  readonly #context = new AsyncResource("SimulatedServer");
  /** Null unless the server is listening. */
  #closePort: (() => void) | null = null;
  #isHolding = false;

  constructor(process: SimProcess, { ip, port }: Address) {
    this.#process = process;
    this.#address = { ip, port: port || tcpOf(process).freePort(process.machine.node) };
    if (ip !== "") this.getsockname = (out) => describe(this.#address, out);
  }

  listen(): number {
    const process = this.#process;
    const error = bindError(process, this.#address);
    if (error !== 0) return error;
    this.#closePort = tcpOf(process).listen({
      process,
      address: this.#address,
      onConnection: (end: End, causedIn) =>
        process.loop.deliver("poll", causedIn, () =>
          this.#context.runInAsyncScope(this.#accept, this, end),
        ),
    });
    this.ref();
    return 0;
  }

  close(): void {
    this.unref();
    this.#closePort?.();
    this.#closePort = null;
  }

  /** Permissions are not enforced. */
  fchmod(): number {
    return 0;
  }

  getAsyncId(): number {
    return this.#context.asyncId();
  }

  ref(): void {
    if (!this.#isHolding) this.#process.holds++;
    this.#isHolding = true;
  }

  unref(): void {
    if (this.#isHolding) this.#process.holds--;
    this.#isHolding = false;
  }

  hasRef(): boolean {
    return this.#isHolding;
  }

  #accept(end: End): void {
    if (this.#closePort === null) {
      end.close();
      return;
    }
    end.isAccepted = true;
    const client = new StreamHandle(this.#process, end);
    this.onconnection(0, client);
    trackRequests(this.#process, client.socket);
  }
}
