import { setTimeout as sleep } from "node:timers/promises";
import type Dockerode from "dockerode";
import type { Verification } from "../../../cluster/cluster.ts";
import { messageOf } from "../../../core/errors.ts";
import type { NodeFault } from "../../../core/faults/fault-types.ts";
import type { JsonObject } from "../../../core/values/json.ts";

/** The one-line file that a node's libfaketime rereads on every call. */
export interface ClockFile {
  /** For `HostConfig.Mounts` of the node's container. */
  readonly mount: Dockerode.MountSettings;
  /** The file's path inside the node's container. */
  readonly path: string;
  write(line: string): Promise<void>;
}

/** A node's wall clock that can be skewed. The node's monotonic clock and the host's clocks are unaffected. */
export interface SkewableClock {
  /** Makes the clock jump from its current value and then drift. Verified by an independent measurement. */
  skew(fault: ClockFault): Promise<Verification>;
  /** Resets the clock to the correct time. Idempotent. */
  reset(): Promise<Verification>;
  /** Call this whenever the node becomes ready after a start. Absent if the skew survives restarts anyway. */
  onReady?(): Promise<void>;
}

/** A clock skewed by libfaketime, and verified by asking the node for its time. */
export interface FaultyClock extends SkewableClock {
  /** Environment for every start of the node, because libfaketime cannot be loaded into a running program. */
  readonly env: readonly string[];
  readonly mount: Dockerode.MountSettings;
  /** Call this before each start of the node, so that a restart leaves the skew unchanged. */
  beforeStart(): Promise<void>;
}

export type ClockFault = Pick<Extract<NodeFault, { kind: "clock" }>, "offsetMs" | "driftPpm">;

export interface FaultyClockSpec {
  readonly file: ClockFile;
  /** The path of libfaketime in the image. */
  readonly library: string;
  /** Reads the node's wall clock, in milliseconds since 1970. Rejects if the node does not respond. */
  readonly askRealtime: () => Promise<number>;
  /** Default: a real timer. */
  readonly sleep?: (ms: number) => Promise<void>;
}

/** The clock's offset at one moment, and its drift rate since then. */
interface Skew {
  readonly atMs: number;
  readonly byMs: number;
  readonly driftPpm: number;
}

const NO_SKEW: Skew = { atMs: 0, byMs: 0, driftPpm: 0 };
/** How long drift is measured. */
const WATCH_MS = 250;
/** Tolerance for drift, in addition to the round-trip times. */
const TOLERANCE_MS = 5;
/** Tolerance for the offset, which a delayed response makes less precise. The smallest jump is twice this. */
const OFFSET_TOLERANCE_MS = 50;

export function createFaultyClock(spec: FaultyClockSpec): FaultyClock {
  const clock = new NodeClock(spec);
  return {
    env: [
      `LD_PRELOAD=${spec.library}`,
      `FAKETIME_TIMESTAMP_FILE=${spec.file.path}`,
      // With the cache, an idle program would see a jump seconds late.
      "FAKETIME_NO_CACHE=1",
      // Faking the monotonic clock would break timers.
      "FAKETIME_DONT_FAKE_MONOTONIC=1",
    ],
    mount: spec.file.mount,
    beforeStart: () => clock.beforeStart(),
    skew: (fault) => clock.apply(fault),
    reset: () => clock.apply(null),
  };
}

class NodeClock {
  readonly #spec: FaultyClockSpec;
  #skew = NO_SKEW;
  /** The approximate start time of the node's process. */
  #startMs = Date.now();
  /** The difference between the Docker host's clock and the controller's. */
  #constantMs = 0;

  constructor(spec: FaultyClockSpec) {
    this.#spec = spec;
  }

  async beforeStart(): Promise<void> {
    this.#startMs = Date.now();
    await this.#write(0);
  }

  /** Applies a fault, or resets the clock if `fault` is null. */
  async apply(fault: ClockFault | null): Promise<Verification> {
    const seen = await this.#measure().catch(messageOf);
    const atMs = typeof seen === "string" ? Date.now() : seen.atMs;
    const currentMs = typeof seen === "string" ? skewAt(this.#skew, atMs) : this.#offsetOf(seen);
    this.#skew = fault
      ? { atMs, byMs: currentMs + fault.offsetMs, driftPpm: fault.driftPpm }
      : NO_SKEW;
    await this.#write(0);
    const { byMs, driftPpm } = this.#skew;
    const facts = { wrongByMs: { before: round(currentMs), after: round(byMs) }, driftPpm };
    if (typeof seen === "string") return { holds: false, evidence: { ...facts, unproven: seen } };
    try {
      const { holds, evidence } = await this.#verify();
      return { holds, evidence: { ...facts, ...evidence } };
    } catch (thrown) {
      return { holds: false, evidence: { ...facts, unproven: messageOf(thrown) } };
    }
  }

  /** The node's current clock offset. After a restart during drift, only a measurement can determine it. */
  #offsetOf({ atMs, errorMs, roundTripMs }: Sample): number {
    const modelMs = skewAt(this.#skew, atMs);
    if (this.#skew.driftPpm === 0) this.#constantMs = errorMs - modelMs;
    const seenMs = errorMs - this.#constantMs;
    return Math.abs(seenMs - modelMs) <= roundTripMs ? modelMs : seenMs;
  }

  async #verify(): Promise<Verified> {
    const error = await this.#settle();
    const drift = this.#skew.driftPpm === 0 ? null : await this.#watchDrift();
    return {
      holds: Math.abs(error.ms) <= error.toleranceMs && (drift?.holds ?? true),
      evidence: { inaccuracyMs: round(error.ms), ...(drift?.evidence ?? {}) },
    };
  }

  /**
   * Checks that the clock has the intended offset, and corrects it once if not. Drift accumulates from the start of the
   * process, whose exact time is unknown.
   */
  async #settle(): Promise<{ ms: number; toleranceMs: number }> {
    const errorOf = ({ errorMs, atMs }: Sample): number =>
      errorMs - this.#constantMs - skewAt(this.#skew, atMs);
    let seen = await this.#measure();
    if (this.#skew.driftPpm !== 0 && Math.abs(errorOf(seen)) > seen.roundTripMs) {
      await this.#write(-errorOf(seen));
      seen = await this.#measure();
    }
    return { ms: errorOf(seen), toleranceMs: OFFSET_TOLERANCE_MS + seen.roundTripMs };
  }

  async #watchDrift(): Promise<Verified> {
    const first = await this.#measure();
    await (this.#spec.sleep ?? sleep)(WATCH_MS);
    const second = await this.#measure();
    const seenMs = second.errorMs - first.errorMs;
    const wantedMs = skewAt(this.#skew, second.atMs) - skewAt(this.#skew, first.atMs);
    const toleranceMs = TOLERANCE_MS + first.roundTripMs + second.roundTripMs;
    const evidence = { driftedMs: round(seenMs), expectedMs: round(wantedMs) };
    return { holds: Math.abs(seenMs - wantedMs) <= toleranceMs, evidence };
  }

  /** Takes three samples and keeps the one with the shortest round trip, whose timestamp is the most precise. */
  async #measure(): Promise<Sample> {
    const samples: Sample[] = [];
    for (let i = 0; i < 3; i++) {
      const fromMs = performance.now();
      const realtimeMs = await this.#spec.askRealtime();
      const roundTripMs = performance.now() - fromMs;
      const atMs = Date.now() - roundTripMs / 2;
      samples.push({ atMs, errorMs: realtimeMs - atMs, roundTripMs });
    }
    return samples.reduce((best, sample) =>
      sample.roundTripMs < best.roundTripMs ? sample : best,
    );
  }

  /**
   * libfaketime reports `start + offset + (now - start) * rate`, where `start` is the process start time. The offset is
   * chosen so that this matches the intended skew.
   */
  async #write(correctionMs: number): Promise<void> {
    const { driftPpm } = this.#skew;
    const offsetMs = skewAt(this.#skew, this.#startMs) + correctionMs;
    const rate = 1 + driftPpm / 1_000_000;
    const sign = offsetMs < 0 ? "-" : "+";
    // Always write the rate, because libfaketime keeps the previous one if the line has none.
    const line = `${sign}${(Math.abs(offsetMs) / 1000).toFixed(6)} x${rate.toFixed(6)}`;
    await this.#spec.file.write(line);
  }
}

interface Verified {
  readonly holds: boolean;
  readonly evidence: JsonObject;
}

/** One reading of the node's clock, compared with the controller's clock. */
interface Sample {
  readonly atMs: number;
  readonly errorMs: number;
  readonly roundTripMs: number;
}

function skewAt({ atMs, byMs, driftPpm }: Skew, momentMs: number): number {
  return byMs + ((momentMs - atMs) * driftPpm) / 1_000_000;
}

function round(ms: number): number {
  return Math.round(ms * 10) / 10;
}
