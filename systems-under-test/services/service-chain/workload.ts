import { Agent } from "node:http";
import {
  type Checker,
  defineWorkload,
  type History,
  type ServerEndpoint,
  type Workload,
} from "faultline";
import { emit, type LoadPhase, loadPhases, NS_PER_MS, onThreads, untilOk } from "faultline/parts";
import { post } from "./http.mjs";

const CHAIN = ["gateway", "orders", "inventory"];
const TIMEOUT_MS = 1_000;

/** For each service of the chain, how many milliseconds ago it received each call. */
type AccessLogs = readonly (readonly number[])[];

export class ShopClient {
  readonly #node: ServerEndpoint;
  readonly #agent = new Agent({ keepAlive: true });

  constructor(node: ServerEndpoint) {
    this.#node = node;
  }

  quote(order: number): Promise<string> {
    return post(this.#agent, `${this.#node.url}/quote`, { order }, TIMEOUT_MS);
  }

  browse(): Promise<string> {
    return post(this.#agent, `${this.#node.url}/browse`, null, TIMEOUT_MS);
  }

  async accessLogs(): Promise<AccessLogs> {
    const logOf = async (service: string) => {
      const logs = (this.#node.roles[service] ?? []).map(({ url }) =>
        post(this.#agent, `${url}/accessLog`, null, TIMEOUT_MS),
      );
      return (await Promise.all(logs)).flat();
    };
    return Promise.all(CHAIN.map(logOf));
  }

  close(): void {
    this.#agent.destroy();
  }
}

/** Only measures. The system's `overload` adds the `recovery` checker, which decides the verdict. */
const amplification: Checker = {
  name: "amplification",
  async check(history) {
    const final = history.operations.findLast(({ invoke }) => invoke.f === "accessLogs");
    const { after, before, during } = loadPhases(history) ?? {};
    if (final?.completion?.type !== "ok" || !before || !during || !after)
      return { valid: true, reason: "Not measured: the access logs or the overload are missing." };
    const logs = final.completion.value;
    const time = (final.invoke.time + final.completion.time) / 2;
    const phases = Object.entries({ before, during, after });
    // Queued calls arrive after the overload, so the middle phase includes the recovery time.
    const between = { fromNs: before.toNs, toNs: after.fromNs };
    const calls = Object.entries({ before, between, after }).map(
      ([name, phase]) => [name, callsPerOrder(history, phase, logs as AccessLogs, time)] as const,
    );
    const figures = calls.map(
      ([name, it]) => `${name}: ${it.map((n) => n.toFixed(1)).join(" → ")}`,
    );
    const latencies = phases.map(([name, phase]) => `${name}: ${browsingMs(phase)} ms`);
    return {
      valid: true,
      measurements: [
        {
          name: "amplification",
          text: `calls per order at ${CHAIN.join(" → ")}, ${figures.join(", ")}`,
        },
        { name: "browsing", text: `median latency, ${latencies.join(", ")}` },
      ],
      details: { chain: CHAIN, callsPerOrder: Object.fromEntries(calls) },
    };
  },
};

/** The calls that each service received in a phase, divided by the orders that clients sent in it. */
function callsPerOrder(
  { operations }: History,
  { fromNs, toNs }: Pick<LoadPhase, "fromNs" | "toNs">,
  logs: AccessLogs,
  readAtNs: number,
): readonly number[] {
  const isWithin = (timeNs: number): boolean => fromNs <= timeNs && timeNs < toNs;
  const orders = operations.filter(({ invoke }) => invoke.f === "quote" && isWithin(invoke.time));
  return logs.map((ages) => {
    const calls = ages.filter((ageMs) => isWithin(readAtNs - ageMs * NS_PER_MS));
    return Math.round((10 * calls.length) / Math.max(1, orders.length)) / 10;
  });
}

function browsingMs({ operations, toNs }: LoadPhase): number {
  const latencies = operations
    .filter(({ invoke }) => invoke.f === "browse")
    .map(({ completion, invoke }) => (completion?.time ?? toNs) - invoke.time)
    .sort((a, b) => a - b);
  return Math.round((latencies[latencies.length >> 1] ?? 0) / NS_PER_MS);
}

export const quotes: Workload = {
  ...defineWorkload({
    name: "quotes",
    summary: "clients ask for quotes for orders, which pass through the whole chain, and browse",
    requests: {
      // Both only read, so they are safe to retry. See order-saga for requests that are not.
      quote: { weight: 4, isRead: true, argument: (_, count) => count },
      browse: { isRead: true },
    },
    finalRequests: ["accessLogs"],
    checkers: [amplification],
  }),
  // The logs are long, so one client is enough.
  finalGenerator: () => onThreads((thread) => thread === 0, untilOk(emit({ f: "accessLogs" }))),
};
