import type { NodeId } from "../../core/ids.ts";
import type { Grudge, ProcessState, Verification } from "../cluster.ts";
import { type Probed, probeLinks } from "./link-probes.ts";
import type { Unheard } from "./traffic.ts";

export interface Partitionable extends Probed {
  readonly node: { readonly state: ProcessState };
}

/**
 * Replaces the current partition with `grudge`. All agents apply their rules concurrently and read them back. Then
 * every link between running nodes is probed.
 * @throws HarnessError if an agent has exited.
 */
export async function partitionLinks(
  members: readonly Partitionable[],
  grudge: Grudge,
  ports: readonly number[],
): Promise<Verification> {
  const addresses = new Map(members.map(({ id, address }) => [id, address]));
  const isCut = (from: NodeId, to: NodeId): boolean => grudge.get(to)?.has(from) ?? false;
  const unheardBy = (node: NodeId): readonly Unheard[] =>
    [...(grudge.get(node) ?? [])].flatMap((from) => {
      const address = addresses.get(from);
      return address === undefined ? [] : [{ address, hears: !isCut(node, from) }];
    });
  const startMs = performance.now();
  const applied = await Promise.all(
    members.map(({ id, traffic }) => traffic.change({ unheard: unheardBy(id) })),
  );
  const appliedMs = Math.round((performance.now() - startMs) * 10) / 10;
  const up = members.filter(({ node }) => node.state !== "down");
  const facts = {
    links: members.reduce((sum, { id }) => sum + unheardBy(id).length, 0),
    readBack: applied.every(({ ok }) => ok),
    appliedMs,
    // Packets dropped by the previous partition, which shows how much effect it had.
    droppedPackets: applied.reduce((sum, it) => sum + Number(it.evidence.droppedPackets ?? 0), 0),
    down: members.filter((member) => !up.includes(member)).map(({ id }) => id),
  };
  const leftOut = applied.find(({ evidence }) => evidence.leftOut)?.evidence.leftOut;
  if (leftOut) return { holds: false, evidence: facts, leftOut: String(leftOut) };
  const { holds, evidence } = await probeLinks({ nodes: up, isCut, ports, facts });
  return { holds: holds && facts.readBack, evidence };
}
