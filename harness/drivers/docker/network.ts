import { BlockList } from "node:net";
import { networkInterfaces } from "node:os";
import { HarnessError, messageOf } from "../../core/errors.ts";
import type { NodeId } from "../../core/ids.ts";
import { random } from "../../core/random.ts";
import type { Daemon } from "./daemon.ts";
import { dockerRequest } from "./docker-request.ts";
import type { Labels } from "./labels.ts";
import { type Route, routeTo } from "./route.ts";

/** The bridge network of one run. Each node has a fixed address, which it keeps while it is down. */
export interface PrivateNetwork {
  readonly id: string;
  /** `10.81.7.0/24` */
  readonly subnet: string;
  readonly route: Route;
  readonly addresses: ReadonlyMap<NodeId, string>;
}

export interface NetworkSpec {
  readonly daemon: Daemon;
  readonly name: string;
  readonly labels: Labels;
  readonly nodes: readonly NodeId[];
  /** The first three octets of each subnet to try, in order. */
  readonly prefixes?: readonly string[];
}

const TRIES = 200;
const FIRST_HOST = 10;
const MAX_NODES = 200;

/** @throws HarnessError if every address range tried is in use, or Docker cannot create networks. */
export async function createNetwork(spec: NetworkSpec): Promise<PrivateNetwork> {
  const { nodes, name, prefixes = prefixesFor(name) } = spec;
  if (nodes.length > MAX_NODES)
    throw new HarnessError(`A network of ${nodes.length} nodes is too large.`, {
      hint: `The docker driver runs up to ${MAX_NODES} nodes.`,
    });
  const taken = spec.daemon.isLocal ? localRanges() : new BlockList();
  let lastRefusal = "this machine's own interfaces use them";
  for (const prefix of prefixes) {
    if (taken.check(`${prefix}.1`)) continue;
    const subnet = `${prefix}.0/24`;
    try {
      const id = await create(spec, subnet);
      const route = await routeTo(spec.daemon, `${prefix}.1`);
      return { id, subnet, route, addresses: addressesIn(prefix, nodes) };
    } catch (thrown) {
      if (!isOverlap(thrown)) throw thrown;
      lastRefusal = messageOf(thrown);
    }
  }
  throw new HarnessError(
    `All ${prefixes.length} private address ranges that were tried are in use (${prefixes[0]}.0/24, ...): ${lastRefusal}`,
    {
      hint: "Run `faultline heal` and `docker network prune` to remove unused networks.",
    },
  );
}

async function create({ daemon, name, labels }: NetworkSpec, subnet: string): Promise<string> {
  const request = daemon.docker.createNetwork({
    Name: name,
    CheckDuplicate: true,
    Driver: "bridge",
    IPAM: { Config: [{ Subnet: subnet }] },
    Labels: labels,
  });
  return (await dockerRequest(`create network ${name} (${subnet})`, request)).id;
}

/** Each run tries ranges in a different order, so concurrent runs rarely collide. */
function prefixesFor(name: string): readonly string[] {
  const stream = random(0, "subnets", name);
  return Array.from({ length: TRIES }, () => `10.${stream.between(16, 254)}.${stream.below(256)}`);
}

/** Docker checks only its own networks for overlap. Reusing a local range would make that range unreachable. */
function localRanges(): BlockList {
  const ranges = new BlockList();
  for (const { family, cidr } of Object.values(networkInterfaces()).flatMap((list) => list ?? [])) {
    const [address, bits] = (cidr ?? "").split("/");
    if (family === "IPv4" && address) ranges.addSubnet(address, Number(bits));
  }
  return ranges;
}

function isOverlap(thrown: unknown): boolean {
  return /overlap|conflicts with network|same IPv4|subnet .* is already used/i.test(
    messageOf(thrown),
  );
}

function addressesIn(prefix: string, nodes: readonly NodeId[]): ReadonlyMap<NodeId, string> {
  return new Map(nodes.map((node, index) => [node, `${prefix}.${FIRST_HOST + index}`]));
}
