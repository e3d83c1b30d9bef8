import { assertNever } from "../../core/assert.ts";
import { messageOf } from "../../core/errors.ts";
import type { NodeFault } from "../../core/faults/fault-types.ts";
import type { FaultName } from "../../core/faults/faults.ts";
import { type NodeId, NS_PER_MS } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import type { JsonObject } from "../../core/values/json.ts";
import type { Body } from "../../node/message.ts";
import type { NodeSettings } from "../../node/node-settings.ts";
import { type ClockSkew, NO_SKEW, skewAfter } from "../../node/skewed-clock.ts";
import type { NodeFaults, Verification } from "../cluster.ts";
import type { TrafficNodeFaults } from "../network/traffic-faults.ts";
import { unable } from "./capabilities.ts";
import type { LocalNode } from "./local-node.ts";
import { probeNodeFault } from "./probes.ts";
import type { Router } from "./router.ts";

/** Long, because a paused node responds only after it resumes. Requests to a node that is down fail immediately. */
const RESPONSE_TIMEOUT_MS = 10_000;
/** The allowed error of a clock reading, in addition to the round-trip time. */
const CLOCK_TOLERANCE_MS = 20;

export interface LocalNodeFaultsOptions {
  readonly nodes: readonly NodeId[];
  readonly clock: Clock;
  readonly router: Router;
  readonly member: (id: NodeId) => LocalNode;
  /** Sends a request to a node's host. */
  readonly ask: (node: NodeId, request: Body, timeoutMs: number) => Promise<Body>;
  /** Returns null if the node's traffic goes through the router. */
  readonly trafficOf: (node: NodeId) => TrafficNodeFaults | null;
}

interface NodeState {
  skew: ClockSkew;
  skewSinceNs: number;
  diskFull: boolean;
}

/** The active faults of all nodes, which persist across restarts. */
export class LocalNodeFaults implements NodeFaults {
  readonly #options: LocalNodeFaultsOptions;
  readonly #states: ReadonlyMap<NodeId, NodeState>;

  constructor(options: LocalNodeFaultsOptions) {
    this.#options = options;
    this.#states = new Map(
      options.nodes.map((id) => [id, { skew: NO_SKEW, skewSinceNs: 0, diskFull: false }]),
    );
  }

  async inject(node: NodeId, nodeFault: NodeFault): Promise<Verification> {
    const traffic = this.#options.trafficOf(node);
    switch (nodeFault.kind) {
      case "packet":
        if (traffic) return traffic.inject(nodeFault);
        this.#options.router.applyNodeFault(node, nodeFault.conditions);
        return this.#probeLinks(node);
      case "bandwidth":
      case "reset":
        if (traffic) return traffic.inject(nodeFault);
        throw unable(nodeFault.kind);
      case "clock": {
        const { offsetMs, driftPpm } = nodeFault;
        return this.#skew(node, { offsetMs, driftPpm });
      }
      case "disk-full":
        this.#state(node).diskFull = true;
        return this.#setDiskFull(node, true);
      case "cpu":
      case "memory":
      case "disk-error":
      case "disk-slow":
      case "byzantine":
        throw unable(nodeFault.kind);
      default:
        return assertNever(nodeFault);
    }
  }

  async heal(node: NodeId, kind: NodeFault["kind"]): Promise<Verification> {
    const traffic = this.#options.trafficOf(node);
    switch (kind) {
      case "packet":
        if (traffic) return traffic.heal(kind);
        this.#options.router.applyNodeFault(node, null);
        return this.#probeLinks(node);
      case "clock":
        return this.#skew(node, NO_SKEW);
      case "disk-full":
        return this.#freeDisk(node);
      case "bandwidth":
      case "reset":
        if (traffic) return traffic.heal(kind);
        throw unable(kind);
      case "cpu":
      case "memory":
      case "disk-error":
      case "disk-slow":
      case "byzantine":
        throw unable(kind);
      default:
        return assertNever(kind);
    }
  }

  /** The settings that keep a node's faults active when it restarts. */
  settingsOf(node: NodeId): Pick<NodeSettings, "clock" | "diskFull"> {
    const { skew, skewSinceNs, diskFull } = this.#state(node);
    const elapsedMs = (this.#options.clock.now() - skewSinceNs) / NS_PER_MS;
    return { clock: skewAfter(skew, elapsedMs), diskFull };
  }

  /** The fault that crashed a node, inferred from its last output. */
  causeOf(node: NodeId, lastOutput: string): FaultName | null {
    return this.#state(node).diskFull && lastOutput.includes("ENOSPC") ? "disk-full" : null;
  }

  #probeLinks(node: NodeId): Promise<Verification> {
    const { router, clock, nodes } = this.#options;
    return probeNodeFault(router, clock, node, nodes);
  }

  async #skew(node: NodeId, skew: ClockSkew): Promise<Verification> {
    const state = this.#state(node);
    const before = await this.#readClock(node, {});
    state.skew = skew;
    state.skewSinceNs = this.#options.clock.now();
    if (this.#isDown(node)) return downProof(skew === NO_SKEW);
    const after = await this.#readClock(node, skew);
    const evidence = { ...skew, before: before.evidence, after: after.evidence };
    return { holds: after.errorMs !== null && isAbout(skew.offsetMs, after), evidence };
  }

  /** Reads a node's clock and compares it with the controller's clock at the midpoint of the request. */
  async #readClock(node: NodeId, skew: Partial<ClockSkew>): Promise<ClockReading> {
    const startMs = Date.now();
    const reply = await this.#ask(node, { type: "faultline.clock", ...skew });
    const endMs = Date.now();
    const tookMs = endMs - startMs;
    const { realtimeMs } = reply;
    if (typeof realtimeMs !== "number") return { errorMs: null, tookMs, evidence: reply };
    const errorMs = Math.round(realtimeMs - (startMs + endMs) / 2);
    return { errorMs, tookMs, evidence: { errorMs, tookMs } };
  }

  async #setDiskFull(node: NodeId, full: boolean): Promise<Verification> {
    if (this.#isDown(node)) return downProof(!full);
    const reply = await this.#ask(node, { type: "faultline.disk", full });
    const { writable = null, error = null } = reply;
    return { holds: writable === !full, evidence: { full, writable, error } };
  }

  async #freeDisk(node: NodeId): Promise<Verification> {
    this.#state(node).diskFull = false;
    const first = await this.#setDiskFull(node, false);
    const member = this.#options.member(node);
    await member.settled();
    if (member.endedBy !== "disk-full") return first;
    const restart = await member.restart();
    const { holds, evidence } = await this.#setDiskFull(node, false);
    const { evidence: restarted } = restart;
    return { holds: holds && !this.#isDown(node), evidence: { ...asObject(evidence), restarted } };
  }

  /** Never rejects. A missing response is recorded as evidence. */
  async #ask(node: NodeId, request: Body): Promise<JsonObject> {
    try {
      return await this.#options.ask(node, request, RESPONSE_TIMEOUT_MS);
    } catch (thrown) {
      return { error: messageOf(thrown) };
    }
  }

  #isDown(node: NodeId): boolean {
    return this.#options.member(node).state === "down";
  }

  #state(node: NodeId): NodeState {
    this.#options.member(node);
    return this.#states.get(node) as NodeState;
  }
}

interface ClockReading {
  /** How far the node's clock is ahead of the controller's. Null if the node did not report it. */
  readonly errorMs: number | null;
  readonly tookMs: number;
  readonly evidence: JsonObject;
}

function isAbout(offsetMs: number, { errorMs, tookMs }: ClockReading): boolean {
  return errorMs !== null && Math.abs(errorMs - offsetMs) <= tookMs + CLOCK_TOLERANCE_MS;
}

/** For a node that is down, healing counts as verified and injection does not. */
function downProof(healed: boolean): Verification {
  return { holds: healed, evidence: { state: "down" } };
}

function asObject(evidence: Verification["evidence"]): JsonObject {
  return evidence as JsonObject;
}
