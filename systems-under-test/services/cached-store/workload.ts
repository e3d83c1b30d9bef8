import { Agent } from "node:http";
import { defineWorkload, type ServerEndpoint, type Workload } from "faultline";
import { emit, onThreads, untilOk } from "faultline/parts";
import { type Audit, cacheChecker, HOT_PRODUCT, type Write } from "./checker.ts";
import { post } from "./http.mjs";
import { guaranteeOf } from "./settings.ts";

const TIMEOUT_MS = 1_000;

export class PriceClient {
  readonly #node: ServerEndpoint;
  readonly #agent = new Agent({ keepAlive: true });

  constructor(node: ServerEndpoint) {
    this.#node = node;
  }

  getPrice(product: number): Promise<number | null> {
    return post(this.#agent, `${this.#node.url}/getPrice`, { product }, TIMEOUT_MS);
  }

  async setPrice(write: Write): Promise<Write> {
    await post(this.#agent, `${this.#node.url}/setPrice`, write, TIMEOUT_MS);
    return write;
  }

  /** All requests that reached the store. Throws until the cache has flushed its writes. */
  async audit(): Promise<Audit> {
    const call = (role: string, route: string) =>
      post(this.#agent, `${this.#node.roles[role]?.[0]?.url}/${route}`, null, TIMEOUT_MS);
    const { dirty, isOpen } = await call("cache", "status");
    if (dirty > 0 || !isOpen) throw new Error("the cache has not flushed its writes yet");
    return call("store", "audit");
  }

  close(): void {
    this.#agent.destroy();
  }
}

/**
 * Half of the reads are for the hot product, whose price seldom changes, so that its entry expires. Product 1 is often
 * read and changed, so that requests race. The other six compete for the rest of the cache.
 */
export const prices: Workload = {
  ...defineWorkload({
    name: "prices",
    summary: "clients read and change the prices of products",
    requests: {
      getPrice: {
        weight: 3,
        isRead: true,
        argument: (draw) =>
          draw.chance(1, 2) ? HOT_PRODUCT : draw.chance(3, 5) ? 1 : draw.between(2, 7),
      },
      setPrice: (draw, count) => ({
        product: draw.chance(1, 50) ? HOT_PRODUCT : draw.chance(3, 5) ? 1 : draw.between(2, 7),
        // Unique, so that a read shows which write it saw.
        price: count,
      }),
    },
    finalRequests: ["audit"],
    checkers: (claimed, settings) => [cacheChecker(guaranteeOf(settings), claimed ?? [])],
  }),
  // The audit is long, so one client is enough.
  finalGenerator: () => onThreads((thread) => thread === 0, untilOk(emit({ f: "audit" }))),
};
