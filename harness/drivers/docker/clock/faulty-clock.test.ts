import { beforeEach, describe, expect, it, vi } from "vitest";
import { type ClockFile, createFaultyClock, type FaultyClock } from "./faulty-clock.ts";

const LIBRARY = "/usr/lib/libfaketime.so.1";

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["Date", "performance"] });
  return () => vi.useRealTimers();
});

describe("a clock file", () => {
  it("makes a clock jump from its current value, and resets it", async () => {
    const node = new NodeUnderLibfaketime();
    const clock = clockOf(node);
    await clock.beforeStart();
    node.start();
    expect(node.lines).toEqual(["+0.000000 x1.000000"]);

    expect(await clock.skew({ offsetMs: 3_600_000, driftPpm: 0 })).toMatchObject({ holds: true });
    expect(node.lines.at(-1)).toBe("+3600.000000 x1.000000");
    expect(await clock.skew({ offsetMs: -30_500, driftPpm: 0 })).toMatchObject({ holds: true });
    expect(node.lines.at(-1)).toBe("+3569.500000 x1.000000");

    expect(await clock.reset()).toMatchObject({ holds: true });
    expect(node.lines.at(-1)).toBe("+0.000000 x1.000000");
  });

  it("drifts from the time of the jump, although libfaketime counts drift from the process start", async () => {
    const node = new NodeUnderLibfaketime(-20_000);
    const clock = clockOf(node);
    const proof = await clock.skew({ offsetMs: 1000, driftPpm: 100_000 });
    expect(proof.holds).toBe(true);
    const { driftedMs } = proof.evidence as { driftedMs: number };
    expect(driftedMs).toBe(25);
    expect(node.wrongByMs()).toBeCloseTo(1025);
  });

  it("keeps the same skew across a restart", async () => {
    const node = new NodeUnderLibfaketime(-20_000);
    const clock = clockOf(node);
    await clock.skew({ offsetMs: 0, driftPpm: -100_000 });
    const before = node.wrongByMs();
    await clock.beforeStart();
    node.start();
    expect(node.wrongByMs()).toBeCloseTo(before);
    expect(await clock.reset()).toMatchObject({ holds: true });
    expect(node.wrongByMs()).toBeCloseTo(0);
  });

  it("accounts for a Docker host whose clock differs from the controller's", async () => {
    const node = new NodeUnderLibfaketime(0, 5000);
    const clock = clockOf(node);
    expect(await clock.skew({ offsetMs: 1000, driftPpm: 0 })).toMatchObject({
      holds: true,
      evidence: { wrongByMs: { before: 0, after: 1000 } },
    });
    expect(await clock.reset()).toMatchObject({ holds: true });
  });

  it("fails verification if the clock does not change or the node does not respond", async () => {
    const deaf = new NodeUnderLibfaketime();
    deaf.isDeaf = true;
    expect(await clockOf(deaf).skew({ offsetMs: 1000, driftPpm: 0 })).toMatchObject({
      holds: false,
      evidence: { inaccuracyMs: expect.any(Number) },
    });
    const silent = createFaultyClock({
      file: new NodeUnderLibfaketime(),
      library: LIBRARY,
      askRealtime: () => Promise.reject(new Error("n1 is down")),
    });
    expect(await silent.skew({ offsetMs: 1000, driftPpm: 0 })).toMatchObject({
      holds: false,
      evidence: { unproven: "n1 is down" },
    });
  });
});

function clockOf(node: NodeUnderLibfaketime): FaultyClock {
  return createFaultyClock({
    file: node,
    library: LIBRARY,
    askRealtime: () => Promise.resolve(node.realtimeMs()),
    sleep: async (ms) => void vi.advanceTimersByTime(ms),
  });
}

/** Interprets its file as libfaketime does, from the process start time, the offset and the rate. */
class NodeUnderLibfaketime implements ClockFile {
  readonly mount = { Type: "volume", Source: "clocks", Target: "/clocks" } as const;
  readonly path = "/clocks/n1";
  readonly lines: string[] = [];
  isDeaf = false;
  readonly #machineMs: number;
  #startMs: number;

  constructor(startedMs = 0, machineMs = 0) {
    this.#machineMs = machineMs;
    this.#startMs = this.#hostMs() + startedMs;
  }

  start(): void {
    this.#startMs = this.#hostMs();
  }

  async write(line: string): Promise<void> {
    this.lines.push(line);
  }

  realtimeMs(): number {
    const [, offset, rate] = /^([+-][\d.]+) x([\d.]+)$/.exec(this.lines.at(-1) ?? "") ?? [];
    if (this.isDeaf || offset === undefined || rate === undefined) return this.#hostMs();
    const sinceStartMs = this.#hostMs() - this.#startMs;
    return this.#startMs + Number(offset) * 1000 + sinceStartMs * Number(rate);
  }

  wrongByMs(): number {
    return this.realtimeMs() - this.#hostMs();
  }

  #hostMs(): number {
    return Date.now() + this.#machineMs;
  }
}
