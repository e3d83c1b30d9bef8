import type { Grudge, ProcessState, Verification } from "../../cluster/cluster.ts";
import { withDroppedTraffic } from "../../cluster/common/dropped-traffic.ts";
import type { NodeId } from "../../core/ids.ts";
import { type Probed, probeLinks } from "./link-probes.ts";
import type { Unheard } from "./traffic.ts";

export interface Partitionable extends Probed {
  readonly node: { readonly state: ProcessState };
}

/**
 * Replaces the current partition with `grudge`. All agents apply their rules concurrently and read them back. The
 * probes of every link between running nodes are still running when this resolves.
 * @param ports the ports to probe. If empty, each node is probed on its peer port.
 * @throws HarnessError if an agent has exited.
 */
export async function partitionLinks(
  members: readonly Partitionable[],
  grudge: Grudge,
  ports: readonly number[],
): Promise<Verification> {
  const addresses = new Map(
    members.map(({ id, address, networks }) => [
      id,
      networks ? [...networks.values()].flat() : [address],
    ]),
  );
  const isFirst = grudge.size > 0 && !members.some(({ traffic }) => traffic.isPartitioned);
  const isBlocked = (from: NodeId, to: NodeId): boolean => grudge.get(to)?.has(from) ?? false;
  const linksOf = (node: NodeId, blocks: typeof isBlocked): readonly Unheard[] =>
    [...addresses].flatMap(([other, all]) =>
      blocks(other, node) ? all.map((address) => ({ address, hears: !blocks(node, other) })) : [],
    );
  const unheardBy = (node: NodeId) => linksOf(node, isBlocked);
  const unheardAt = (node: NodeId) => linksOf(node, (to, from) => isBlocked(from, to));
  const startMs = performance.now();
  const apply = (keepsOld: boolean) =>
    Promise.all(
      members.map(({ id, traffic }) =>
        traffic.change({
          unheard: [...unheardBy(id), ...(keepsOld ? traffic.faults.unheard : [])],
          unheardAt: [...unheardAt(id), ...(keepsOld ? traffic.faults.unheardAt : [])],
        }),
      ),
    );
  // Agents do not act at the same instant, so all block their new links before any reopens an old one.
  if (grudge.size > 0 && !isFirst) await apply(true);
  const applied = await apply(false);
  const appliedMs = Math.round((performance.now() - startMs) * 10) / 10;
  const droppedPackets = members.reduce(
    (sum, { traffic }) => sum + traffic.takeDroppedPackets(),
    0,
  );
  const up = members.filter(({ node }) => node.state !== "down");
  const facts = {
    links: members.reduce((sum, { id }) => sum + unheardBy(id).length, 0),
    readBack: applied.every(({ ok }) => ok),
    appliedMs,
    droppedPackets,
    down: members.filter((member) => !up.includes(member)).map(({ id }) => id),
  };
  const unsupported = applied.find(({ evidence }) => evidence.leftOut)?.evidence.leftOut;
  if (unsupported) return { holds: false, evidence: facts, unsupported: String(unsupported) };
  const probes = probeLinks({ nodes: up, isBlocked, ports });
  const verification = { holds: facts.readBack, evidence: facts, probes };
  return isFirst ? verification : withDroppedTraffic(verification, droppedPackets);
}
