import { text } from "node:stream/consumers";
import type Dockerode from "dockerode";
import { z } from "zod";
import type { Verification } from "../../../cluster/cluster.ts";
import { HarnessError } from "../../../core/errors.ts";
import { type ClockSkew, NO_SKEW, skewAfter } from "../../../node/skewed-clock.ts";
import { waitUntil } from "../../common/process-state.ts";
import { PTRACE_PRIVILEGES, sharingProcessesOf, startHelper } from "../helper-container.ts";
import { type Labels, labelsOf } from "../labels.ts";
import type { ClockFault, SkewableClock } from "./faulty-clock.ts";

const PROGRAM = "harness/drivers/docker/clock/clock-main.js";
const TOLERANCE_MS = 50;
/** Docker reports exits with a delay. */
const EXIT_REPORT_MS = 3_000;
const seenSchema = z.array(z.number());
const reasonSchema = z.string().nullable();

export interface ServerClockSpec {
  readonly docker: Dockerode;
  /** The image that contains Faultline's own programs. */
  readonly image: string;
  readonly name: string;
  readonly labels: Labels;
  /** The server's container, or null if the server is down. */
  readonly containerId: () => string | null;
}

/**
 * The wall clock of a third-party server. A short-lived container joins the server's PID namespace and patches the
 * memory of its processes. The skew is verified by reading that memory back, not by querying the server.
 */
export class ServerClock implements SkewableClock {
  readonly #spec: ServerClockSpec;
  #skew: ClockSkew = NO_SKEW;
  #sinceMs = 0;

  constructor(spec: ServerClockSpec) {
    this.#spec = spec;
  }

  skew({ driftPpm, offsetMs }: ClockFault): Promise<Verification> {
    return this.#apply({ offsetMs: this.#now().offsetMs + offsetMs, driftPpm });
  }

  reset(): Promise<Verification> {
    return this.#apply(NO_SKEW);
  }

  /** Reapplies the skew, because a newly started process has the correct time. */
  async onReady(): Promise<void> {
    const { driftPpm, offsetMs } = this.#now();
    if (driftPpm !== 0 || offsetMs !== 0) await this.#apply({ driftPpm, offsetMs });
  }

  #now(): ClockSkew {
    return skewAfter(this.#skew, performance.now() - this.#sinceMs);
  }

  async #apply(skew: ClockSkew): Promise<Verification> {
    this.#skew = skew;
    this.#sinceMs = performance.now();
    const containerId = this.#spec.containerId();
    const down = { holds: false, evidence: { ...skew, state: "down" } };
    if (containerId === null) return down;
    const seen = await output(this.#spec, [JSON.stringify(skew)], containerId).catch(
      async (thrown) => {
        // The helper dies with the node, which is no failure of the helper.
        if (await waitUntil(EXIT_REPORT_MS, () => this.#spec.containerId() !== containerId))
          return null;
        throw thrown;
      },
    );
    if (seen === null) return down;
    const aheadMs = seenSchema.parse(seen);
    // The clock keeps drifting while the result is in transit.
    const wantedMs = [skew.offsetMs, this.#now().offsetMs].toSorted((a, b) => a - b);
    const [low = 0, high = 0] = wantedMs;
    const isWanted = (ms: number) => ms >= low - TOLERANCE_MS && ms <= high + TOLERANCE_MS;
    return { holds: aheadMs.length > 0 && aheadMs.every(isWanted), evidence: { ...skew, aheadMs } };
  }
}

/** Tries to skew a test process in a container. Returns null on success, otherwise why that is impossible here. */
export async function whyNoServerClocks(
  daemon: { readonly docker: Dockerode },
  image: string,
  runId: string,
): Promise<string | null> {
  const name = `faultline-${runId}-clock`;
  const spec = { docker: daemon.docker, image, labels: labelsOf(runId), name };
  return reasonSchema.parse(await output(spec, ["probe"]));
}

/** Runs the program in a container that can write to the memory of other processes, and returns its output. */
async function output(
  { docker, image, labels, name }: Omit<ServerClockSpec, "containerId">,
  args: readonly string[],
  containerId?: string,
): Promise<unknown> {
  const { remove, streams } = await startHelper(docker, name, [PROGRAM, ...args], {
    Image: image,
    Labels: labels,
    User: "0:0",
    HostConfig: containerId === undefined ? PTRACE_PRIVILEGES : sharingProcessesOf(containerId),
  });
  try {
    const [stdout, stderr] = await Promise.all([text(streams.output), text(streams.errors)]);
    if (stderr === "") return JSON.parse(stdout);
    throw new HarnessError(`Could not change a server's clock: ${stderr.trim()}`, {
      hint: "Run `faultline doctor` to see what this Docker daemon and its kernel support.",
    });
  } finally {
    await remove();
  }
}
