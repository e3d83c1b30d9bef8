import type { ServerEndpoint } from "faultline";
import { post } from "./http.mjs";
import type { Order, Status } from "./shop.mjs";

export const SERVICES = ["order", "stock", "payment", "shipping"] as const;
export type Service = (typeof SERVICES)[number];

/** A message in the inbox of the service `to`. The sender had started `start` times when it created the message. */
export type Received = {
  readonly id: string;
  readonly type: string;
  readonly order: number;
  readonly from: Service;
  readonly to: Service;
  readonly start: number;
};

/** The books of stock, payment or shipping. */
export type Books = {
  /** By order: how often the service ran its step, and how often it compensated the step. */
  readonly steps: Readonly<Record<number, { readonly runs: number; readonly undos: number }>>;
  readonly accounts: Readonly<Record<string, number>>;
};

/** The state of all services at one moment, with no message under way. */
export type Audit = Readonly<Record<Exclude<Service, "order">, Books>> & {
  readonly orders: Readonly<Record<number, Status>>;
  /** The messages that a service has received, but that their sender has no record of. */
  readonly uncommitted: readonly Received[];
};

/** Below the `callTimeout` of the system, so that a request that hangs is closed. */
const TIMEOUT_MS = 1_900;

export class ShopClient {
  readonly #node: ServerEndpoint<Service>;

  constructor(node: ServerEndpoint<Service>) {
    this.#node = node;
  }

  place(order: Order): Promise<"accepted"> {
    return post(`${this.#node.url}/place`, order, TIMEOUT_MS);
  }

  status(id: number): Promise<Status | null> {
    return post(`${this.#node.url}/status`, id, TIMEOUT_MS);
  }

  /** @throws while the services are still working. Faultline then tries again. */
  async audit(): Promise<Audit> {
    const before = await this.#fromAll("progress");
    if (before.some(({ unfinished }) => unfinished > 0)) throw new Error("sagas are still running");
    // If no service changed between its two responses, the four states existed at the same time.
    const all = await this.#fromAll("audit");
    if (all.some(({ version }, at) => version !== before[at].version))
      throw new Error("a service changed during the audit");
    const sent = new Set(all.flatMap((it) => it.sent));
    const sagas = Object.entries<{ status: Status }>(all[0].sagas);
    const booksAt = (at: number): Books => ({ steps: all[at].steps, accounts: all[at].accounts });
    return {
      orders: Object.fromEntries(sagas.map(([id, { status }]) => [id, status])),
      stock: booksAt(1),
      payment: booksAt(2),
      shipping: booksAt(3),
      uncommitted: all.flatMap((it) => it.received).filter(({ id }) => !sent.has(id)),
    };
  }

  #fromAll(route: string) {
    const { roles } = this.#node;
    return Promise.all(
      SERVICES.map((it) => post(`${roles[it][0].url}/${route}`, null, TIMEOUT_MS)),
    );
  }
}
