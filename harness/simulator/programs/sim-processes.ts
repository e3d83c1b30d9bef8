import type { FileCorruption, Processes, Verification, WriteWait } from "../../cluster/cluster.ts";
import { HarnessError } from "../../core/errors.ts";
import { type NodeId, NS_PER_MS } from "../../core/ids.ts";
import { deriveSeed, type Seed } from "../../core/random.ts";
import type { Clock } from "../../core/time/clock.ts";
import { isOfLine } from "./lined-file.ts";
import type { SimNode } from "./sim-node.ts";

export interface SimProcessesOptions {
  readonly seed: Seed;
  readonly clock: Clock;
  readonly member: (id: NodeId) => SimNode;
  /** A node has exited, so its pending requests will get no response. */
  readonly onGone: (id: NodeId) => void;
  /** Reports how many unsynced writes a power loss discarded and kept. */
  readonly onPowerLost: (id: NodeId, lost: number, kept: number) => void;
}

/** Process faults for simulated nodes. Each takes effect immediately and is verified by the resulting state. */
export function simProcesses(options: SimProcessesOptions): Processes {
  const { clock, seed, member, onGone, onPowerLost } = options;
  const end = (id: NodeId): void => {
    member(id).end();
    onGone(id);
  };
  const unsupported = async (): Promise<Verification> => {
    throw new HarnessError("Simulated nodes cannot be frozen", {
      hint: "Use the 'pause' fault instead.",
    });
  };
  return {
    kill: async (id) => {
      end(id);
      return stateProof(member(id), "down");
    },
    terminate: async (id) => {
      end(id);
      return stateProof(member(id), "down");
    },
    losePower: async (id) => {
      const node = member(id);
      const { incarnation } = node;
      end(id);
      const { lost, kept } = node.disk.losePower(deriveSeed(seed, "power", id, incarnation));
      onPowerLost(id, lost, kept);
      return { holds: true, evidence: { state: node.state, lostWrites: lost, keptWrites: kept } };
    },
    stallDisk: async (id, afterSyncs) => {
      member(id).stallDisk(afterSyncs);
      return stateProof(member(id), "running");
    },
    corrupt: async (id, corruption: FileCorruption) => {
      const node = member(id);
      if (!node.disk.canCorrupt(corruption)) return null;
      end(id);
      const { kind } = corruption;
      const done = isOfLine(corruption) ? node.disk.corruption(corruption) : node.disk.wipe();
      return { holds: true, evidence: { kind, ...done } };
    },
    isCorrupted: (id) => member(id).disk.refusal !== null,
    restart: async (id) => {
      const node = member(id);
      if (node.state !== "down")
        return { holds: false, evidence: { error: "the node was not down" } };
      node.start();
      return stateProof(node, "running");
    },
    pause: async (id) => {
      member(id).pause();
      return stateProof(member(id), "paused");
    },
    resume: async (id) => {
      const node = member(id);
      node.resume();
      return { holds: node.state !== "paused", evidence: { state: node.state } };
    },
    freeze: unsupported,
    thaw: unsupported,
    state: (id) => member(id).state,
    untilWriting: (ids, wait) =>
      untilWriting(
        clock,
        ids.map((id) => member(id).disk),
        wait,
      ),
  };
}

/** The minimum delay after a write. In a replayed schedule, an event at the same instant could precede the write. */
const MIN_LAG_NS = 1_000;

/** Implements {@link Processes.untilWriting} for these disks. */
export function untilWriting(
  clock: Clock,
  disks: readonly Pick<SimNode["disk"], "onWritten">[],
  { withinMs, writes, kind, lagMs }: WriteWait,
): Promise<void> {
  const lagNs = Math.max(MIN_LAG_NS, Math.round(lagMs * NS_PER_MS));
  return new Promise((resolve) => {
    const endAt = (atNs: number): void => {
      cancel();
      for (const stopListening of listeners) stopListening();
      clock.schedule(atNs, resolve);
    };
    let left = writes;
    const onWritten = ({ replaces }: { readonly replaces: boolean }): void => {
      if (kind === "overwrite" && !replaces) return;
      if (--left === 0) endAt(clock.now() + lagNs);
    };
    const listeners = disks.map((disk) => disk.onWritten(onWritten));
    const cancel = clock.schedule(clock.now() + withinMs * NS_PER_MS, () => endAt(clock.now()));
  });
}

function stateProof(node: SimNode, wanted: SimNode["state"]): Verification {
  return { holds: node.state === wanted, evidence: { state: node.state } };
}
