import type { Session } from "../../client/client.ts";
import type { Verification } from "../../cluster/cluster.ts";
import { messageOf } from "../../core/errors.ts";
import type { FaultName } from "../../core/faults/faults.ts";
import { type NodeId, NS_PER_MS } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import type { JsonObject } from "../../core/values/json.ts";
import type { Body } from "../../node/message.ts";
import type { NodeSettings } from "../../node/node-settings.ts";
import { type ClockSkew, NO_SKEW, skewAfter } from "../../node/skewed-clock.ts";
import type { LocalNode } from "./local-node.ts";

/** Long, because a paused node responds only after it resumes. Requests to a node that is down fail immediately. */
const RESPONSE_TIMEOUT_MS = 10_000;
/** The allowed error of a clock reading, in addition to the round-trip time. */
const CLOCK_TOLERANCE_MS = 20;

interface ClockReading {
  /** How far the node's clock is ahead of the controller's. Null if the node did not report it. */
  readonly errorMs: number | null;
  readonly tookMs: number;
  readonly evidence: JsonObject;
}

/** The faults that a node's host applies on request. For a node that is down, only healing counts as verified. */
export class HostFaults {
  readonly #id: NodeId;
  readonly #node: LocalNode;
  readonly #control: Session;
  readonly #clock: Clock;
  #skew = NO_SKEW;
  #skewSinceNs = 0;
  #isDiskFull = false;

  constructor(id: NodeId, node: LocalNode, control: Session, clock: Clock) {
    this.#id = id;
    this.#node = node;
    this.#control = control;
    this.#clock = clock;
  }

  /** The settings that keep the faults active when the node restarts. */
  settings(): Pick<NodeSettings, "clock" | "diskFull"> {
    const elapsedMs = (this.#clock.now() - this.#skewSinceNs) / NS_PER_MS;
    return { clock: skewAfter(this.#skew, elapsedMs), diskFull: this.#isDiskFull };
  }

  /** The fault that crashed the node, inferred from its last output. */
  causeOf(lastOutput: string): FaultName | null {
    return this.#isDiskFull && lastOutput.includes("ENOSPC") ? "disk-full" : null;
  }

  async skew(skew: ClockSkew): Promise<Verification> {
    const before = await this.#readClock({});
    this.#skew = skew;
    this.#skewSinceNs = this.#clock.now();
    if (this.#node.state === "down")
      return { holds: skew === NO_SKEW, evidence: { state: "down" } };
    const { errorMs, evidence: after, tookMs } = await this.#readClock(skew);
    const holds =
      errorMs !== null && Math.abs(errorMs - skew.offsetMs) <= tookMs + CLOCK_TOLERANCE_MS;
    return { holds, evidence: { ...skew, before: before.evidence, after } };
  }

  async setDiskFull(full: boolean): Promise<{ holds: boolean; evidence: JsonObject }> {
    this.#isDiskFull = full;
    if (this.#node.state === "down") return { holds: !full, evidence: { state: "down" } };
    const { writable = null, error = null } = await this.#ask({ type: "faultline.disk", full });
    return { holds: writable === !full, evidence: { full, writable, error } };
  }

  /** Restarts the node if the full disk crashed it. */
  async freeDisk(): Promise<Verification> {
    const first = await this.setDiskFull(false);
    await this.#node.settled();
    if (this.#node.endedBy !== "disk-full") return first;
    const { evidence: restarted } = await this.#node.restart();
    const { holds, evidence } = await this.setDiskFull(false);
    return { holds: holds && this.#node.state !== "down", evidence: { ...evidence, restarted } };
  }

  /** Reads the node's clock and compares it with the controller's clock at the midpoint of the request. */
  async #readClock(skew: Partial<ClockSkew>): Promise<ClockReading> {
    const startMs = Date.now();
    const reply = await this.#ask({ type: "faultline.clock", ...skew });
    const endMs = Date.now();
    const tookMs = endMs - startMs;
    const { realtimeMs } = reply;
    if (typeof realtimeMs !== "number") return { errorMs: null, tookMs, evidence: reply };
    const errorMs = Math.round(realtimeMs - (startMs + endMs) / 2);
    return { errorMs, tookMs, evidence: { errorMs, tookMs } };
  }

  /** Never rejects. A missing response is recorded as evidence. */
  async #ask(request: Body): Promise<JsonObject> {
    try {
      return await this.#control.call(this.#id, request, RESPONSE_TIMEOUT_MS);
    } catch (thrown) {
      return { error: messageOf(thrown) };
    }
  }
}
