import { expect, it } from "vitest";
import { assertNever } from "../../core/assert.ts";
import { HarnessError } from "../../core/errors.ts";
import type { FaultName } from "../../core/faults/faults.ts";
import { type Cluster, PERFECT_LINKS, type Verification } from "../cluster.ts";
import type { ContractFixture } from "./testing/fixture.ts";

/** A driver rejects a fault that it does not support, and changes nothing. */
export function describeUnsupportedFaults(stage: ContractFixture): void {
  const { skip, start, play } = stage;

  if (skip.length === 0) return;
  stage.sharing("unsupported faults", () => {
    it.each(skip)("rejects: %s", (fault) =>
      play(async () => {
        await start(["n1"]);
        await expect(attempt(stage.cluster, fault)).rejects.toBeInstanceOf(HarnessError);
        expect(stage.cluster.processes.state("n1")).toBe("running");
      }),
    );
  });
}

/** Tries a fault on n1. */
function attempt(
  { processes, nodeFaults, network }: Cluster,
  fault: FaultName,
): Promise<Verification | null> {
  switch (fault) {
    case "partition":
      return network.partition(new Map());
    case "clog":
      return network.clog?.([]) ?? Promise.reject(new HarnessError("links cannot be clogged"));
    case "kill":
      return processes.kill("n1");
    case "terminate":
      return processes.terminate("n1");
    case "power-loss":
      return processes.losePower("n1");
    case "corruption":
      return processes.corrupt("n1", { kind: "truncate", bound: "none", seed: 1 });
    case "pause":
      return processes.pause("n1");
    case "freeze":
      return processes.freeze("n1");
    case "packet":
      return nodeFaults.inject("n1", { kind: fault, conditions: PERFECT_LINKS });
    case "bandwidth":
      return nodeFaults.inject("n1", { kind: fault, kbitPerSecond: 100 });
    case "cpu":
      return nodeFaults.inject("n1", { kind: fault, percent: 50 });
    case "memory":
      return nodeFaults.inject("n1", { kind: fault, megabytes: 100 });
    case "clock":
      return nodeFaults.inject("n1", { kind: fault, offsetMs: 1, driftPpm: 0 });
    case "disk-error":
      return nodeFaults.inject("n1", { kind: fault, call: "fsync" });
    case "disk-slow":
      return nodeFaults.inject("n1", { kind: fault, delayMs: 1 });
    case "crash-point":
      return processes.crashAt?.("n1", [], 1) ?? Promise.reject(new HarnessError("not a server"));
    case "stale-chunk":
      return (
        processes.restoreStaleChunk?.("n1", 1) ?? Promise.reject(new HarnessError("not a server"))
      );
    case "reset":
    case "disk-full":
    case "byzantine":
      return nodeFaults.inject("n1", { kind: fault });
    case "upgrade":
      return processes.upgrade?.("n1") ?? Promise.reject(new HarnessError("no other versions"));
    case "membership":
    case "hand-over":
    case "compaction":
    case "defragmentation":
      throw new Error(`'${fault}' is an admin operation of the system, not a driver fault`);
    default:
      return assertNever(fault);
  }
}
