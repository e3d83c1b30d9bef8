import type { Loss } from "../../cluster/cluster.ts";
import { logUniform, random, type Seed } from "../../core/random.ts";
import type { Segment, ServiceObserver } from "../engine/incarnation.ts";
import type { World } from "../engine/world.ts";
import type { Link, Links } from "./links.ts";

export interface Datagram extends Segment {
  readonly fromPort: number;
  /** The fields of the IP header that a receiver can ask for. */
  readonly trafficClass: number;
  readonly hopLimit: number;
  /** Called when the sender learns that the port is closed. Null if its socket would ignore that. */
  readonly onRefused: (() => void) | null;
}

/** What UDP shares with TCP. */
interface Hosts {
  readonly options: {
    readonly seed: Seed;
    readonly world: World;
    readonly observer: ServiceObserver;
  };
  readonly links: Links;
  readonly counts: { sent: number; delivered: number; dropped: number; betweenServers: number };
  hasPower(host: string): boolean;
  freePort(host: string): number;
  remark(node: string, text: string): void;
}

/** Carries datagrams between hosts. Unlike TCP, it shows a program what the links lose, duplicate and reorder. */
export class Udp {
  readonly #hosts: Hosts;
  /** Whether datagrams overtake each other without a fault too, as they do on a network with several paths. */
  readonly #reorders: boolean;
  /** By host and port. */
  readonly #receivers = new Map<string, (datagram: Datagram) => void>();
  readonly #lastDueUs = new Map<Link, number>();

  constructor(hosts: Hosts) {
    this.#hosts = hosts;
    this.#reorders = random(hosts.options.seed, "datagrams").pick(
      hosts.links.policy.reordersDatagrams,
    );
  }

  /**
   * Returns the port that other hosts see. Client programs share a host but choose their ports alone, so the second
   * that chooses a port gets another, as behind NAT.
   * @param receive must pass each datagram on to {@link Udp.accept}, {@link Udp.lose} or {@link Udp.refuse}.
   */
  open(host: string, wanted: number, receive: (datagram: Datagram) => void): number {
    let port = wanted;
    while (this.#receivers.has(`${host} ${port}`)) port = this.#hosts.freePort(host);
    this.#receivers.set(`${host} ${port}`, receive);
    return port;
  }

  close(host: string, port: number): void {
    this.#receivers.delete(`${host} ${port}`);
  }

  send(datagram: Datagram): void {
    const { counts, links, options } = this.#hosts;
    const { observer, world } = options;
    const link = links.between(datagram.from, datagram.to);
    counts.sent++;
    if (link.isBetweenNodes) counts.betweenServers++;
    observer.onSent?.(datagram);
    const { delayUs, overtaken, secondUs } = links.nextOutcome(link);
    if (delayUs === null) {
      this.lose(datagram, "loss");
      return;
    }
    const lastDueUs = this.#lastDueUs.get(link) ?? 0;
    const dueUs = Math.max(world.nowUs + delayUs, overtaken || this.#reorders ? 0 : lastDueUs);
    if (!overtaken) this.#lastDueUs.set(link, Math.max(dueUs, lastDueUs));
    if (dueUs < lastDueUs)
      this.#hosts.remark(link.from, `a datagram for ${link.to} overtook an earlier one`);
    world.post(dueUs, link.label, this.#arrive, datagram);
    if (secondUs === null) return;
    const { fastestUs, latestDuplicateUs } = links.policy;
    const stream = random(link.seed, "duplicate", link.count);
    const lateUs = secondUs - delayUs + logUniform(stream, fastestUs, latestDuplicateUs);
    world.post(dueUs + lateUs, link.label, this.#arrive, datagram);
  }

  accept(datagram: Datagram): void {
    this.#hosts.counts.delivered++;
    this.#hosts.options.observer.onReceived?.(datagram);
  }

  lose(datagram: Datagram, why: Loss): void {
    this.#hosts.counts.dropped++;
    this.#hosts.options.observer.onLost?.(datagram, why);
  }

  /** Answers with ICMP's "port unreachable", which can get lost too. */
  refuse(datagram: Datagram): void {
    const { links, options } = this.#hosts;
    const back = links.between(datagram.to, datagram.from);
    this.lose(datagram, "receiver-down");
    if (datagram.onRefused === null || back.isBlocked) return;
    const { delayUs } = links.nextOutcome(back);
    if (delayUs !== null) options.world.after(delayUs, back.label, datagram.onRefused);
  }

  readonly #arrive = (datagram: Datagram): void => {
    const { from, port, to } = datagram;
    const { links } = this.#hosts;
    const receive = this.#receivers.get(`${to} ${port}`);
    if (links.isBlocked(from, to)) {
      links.heldPackets++;
      this.lose(datagram, "cut");
    } else if (!this.#hosts.hasPower(to)) this.lose(datagram, "receiver-down");
    else if (receive) receive(datagram);
    else this.refuse(datagram);
  };
}
