import { messageOf } from "../core/errors.ts";
import { DefiniteFailure, type Server, type ServerClient, type ServerEndpoint } from "./server.ts";

interface Held {
  readonly client: Promise<ServerClient>;
  isBusy: boolean;
  isDismissed: boolean;
}

/**
 * A client of the server for each client of the run. One that is asked while it is still at its last request has been given up:
 * it is closed, and another one opened, as two requests on one connection would end up in one transaction.
 */
export class ClientsOfServer {
  readonly #clients: Server["client"];
  readonly #endpoint: ServerEndpoint;
  readonly #held = new Map<string, Held>();

  constructor(clients: Server["client"], endpoint: ServerEndpoint) {
    this.#clients = clients;
    this.#endpoint = endpoint;
  }

  /** @throws what the work throws; DefiniteFailure where there is no client: then nothing was asked either. */
  async use<T>(src: string, work: (client: ServerClient) => Promise<T>): Promise<T> {
    const held = this.#hold(src);
    held.isBusy = true;
    try {
      return await work(await held.client);
    } finally {
      held.isBusy = false;
      if (held.isDismissed && this.#held.get(src) === held) this.dismiss(src);
    }
  }

  /** Closes the client of one that will not ask again. What it is at may still take effect, late as it is. */
  dismiss(src: string): void {
    const held = this.#held.get(src);
    if (held === undefined) return;
    held.isDismissed = true;
    if (held.isBusy) return;
    close(held);
    this.#held.delete(src);
  }

  close(): void {
    for (const held of this.#held.values()) close(held);
    this.#held.clear();
  }

  #hold(src: string): Held {
    const known = this.#held.get(src);
    if (known && !known.isBusy) return known;
    if (known) close(known);
    const held: Held = { client: this.#open(), isBusy: false, isDismissed: false };
    this.#held.set(src, held);
    // The next operation tries again.
    held.client.catch(() => {
      if (this.#held.get(src) === held) this.#held.delete(src);
    });
    return held;
  }

  async #open(): Promise<ServerClient> {
    const clients = this.#clients;
    try {
      return "open" in clients ? await clients.open(this.#endpoint) : new clients(this.#endpoint);
    } catch (thrown) {
      throw new DefiniteFailure(`no client: ${textOf(thrown)}`);
    }
  }
}

function close({ client }: Held): void {
  client.then((it) => it.close?.()).catch(() => {});
}

/** `fetch failed` says nothing; its cause does. */
export function textOf(thrown: unknown): string {
  const cause = thrown instanceof Error && thrown.cause ? ` (${messageOf(thrown.cause)})` : "";
  return `${messageOf(thrown)}${cause}`;
}
