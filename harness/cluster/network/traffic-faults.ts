import { assertNever } from "../../core/assert.ts";
import type { NodeFault } from "../../core/faults/fault-types.ts";
import type { Json } from "../../core/values/json.ts";
import type { LinkConditions, Verification } from "../cluster.ts";
import { meanMsOf } from "../common/message-outcome.ts";
import type { AgentClient } from "./agent/agent-client.ts";
import { evidenceOf, type Traffic } from "./traffic.ts";

/** The faults that affect a node's network traffic. */
export type TrafficNodeFault = Extract<
  NodeFault,
  { kind: "packet" } | { kind: "bandwidth" } | { kind: "reset" }
>;

export interface TrafficNodeFaultsOptions {
  readonly traffic: Traffic;
  readonly agent: AgentClient;
  /** The addresses of the other nodes. */
  readonly peers: readonly string[];
  /** The port on which they listen for their peers. */
  readonly peerPort: number;
}

type Change = Parameters<Traffic["change"]>[0];

const PROBE_TIMEOUT_MS = 300;
/** The number of connections opened to measure latency and loss. */
const CONNECTS = 10;

/** One node's traffic faults, verified by reading rules back and probing. Throws HarnessError if the agent fails. */
export class TrafficNodeFaults {
  readonly #options: TrafficNodeFaultsOptions;

  constructor(options: TrafficNodeFaultsOptions) {
    this.#options = options;
  }

  inject(nodeFault: TrafficNodeFault): Promise<Verification> {
    switch (nodeFault.kind) {
      case "packet":
        return this.#applyPacketFaults(nodeFault.conditions);
      case "bandwidth":
        return this.#set({ bandwidthKbit: nodeFault.kbitPerSecond }, { bandwidthKbit: null });
      case "reset":
        return this.#reset();
      default:
        return assertNever(nodeFault);
    }
  }

  heal(kind: TrafficNodeFault["kind"]): Promise<Verification> {
    switch (kind) {
      case "packet":
        return this.#applied({ packet: null });
      case "bandwidth":
        return this.#applied({ bandwidthKbit: null });
      case "reset":
        return this.#applied({ reset: false });
      default:
        return assertNever(kind);
    }
  }

  /** Reverts a change that the agent rejects. Otherwise every later change to this node would fail too. */
  async #set(change: Change, undo: Change): Promise<Verification> {
    try {
      return await this.#applied(change);
    } catch (thrown) {
      await this.#applied(undo).catch(() => {});
      throw thrown;
    }
  }

  async #applied(change: Change): Promise<Verification> {
    const applied = await this.#options.traffic.change(change);
    return { holds: applied.ok, evidence: evidenceOf(applied) };
  }

  /** Reads the rules back, and also verifies the delay by timing connections. */
  async #applyPacketFaults(conditions: LinkConditions): Promise<Verification> {
    const { agent, peers, peerPort } = this.#options;
    const { holds, evidence } = await this.#set({ packet: conditions }, { packet: null });
    const [address] = peers;
    if (address === undefined) return { holds, evidence };
    const meanMs = meanMsOf(conditions);
    const { connectUs, silent } = await agent.connects({
      address,
      port: peerPort,
      times: CONNECTS,
      timeoutMs: Math.round(PROBE_TIMEOUT_MS + 8 * meanMs),
    });
    const sumUs = connectUs.reduce((sum, us) => sum + us, 0);
    const averageMs = connectUs.length > 0 ? sumUs / connectUs.length / 1000 : null;
    const isSlow = averageMs === null || averageMs >= meanMs / 4;
    const measured = { connects: CONNECTS, silent, averageMs, expectedMeanMs: meanMs };
    return { holds: holds && isSlow, evidence: { rules: evidence, measured } };
  }

  async #reset(): Promise<Verification> {
    const { agent, peers, peerPort } = this.#options;
    const { holds, evidence } = await this.#set({ reset: true }, { reset: false });
    const targets = peers.map((address) => ({ node: address, address, port: peerPort }));
    const outcomes = await agent.probe(targets, PROBE_TIMEOUT_MS);
    const probes: Json = Object.fromEntries(outcomes.map(({ node, outcome }) => [node, outcome]));
    const isReset = outcomes.every(({ outcome }) => outcome !== "open");
    return { holds: holds && isReset, evidence: { rules: evidence, probes } };
  }
}
