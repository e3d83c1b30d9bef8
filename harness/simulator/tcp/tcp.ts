import type { SocketRemark } from "../../core/history/notes.ts";
import { random } from "../../core/random.ts";
import {
  CLIENT,
  type Ending,
  type IoHooks,
  type Machine,
  type ServiceObserver,
} from "../engine/incarnation.ts";
import type { World } from "../engine/world.ts";
import type { Chunking } from "./chunks.ts";
import { type Link, Links, type LinksOptions } from "./links.ts";
import { Udp } from "./udp.ts";

const FIRST_EPHEMERAL_PORT = 32_768;
const EPHEMERAL_PORTS = 28_232;
/** A long transfer has many short sends, and a story needs only one. */
const REMARK_GAP_NS = 1e9;

export const LOOPBACK = /^(localhost|127\.\d+\.\d+\.\d+|\[?::1\]?)$/;
export const ANY = /^(0\.0\.0\.0|\[?::\]?|)$/;

/** A port, or the path of a Unix socket. */
export type Port = number | string;

export interface Address {
  /** Empty for a Unix socket. */
  readonly ip: string;
  readonly port: Port;
}

/** A process with sockets: a simulated Node.js process, or a stepped program. */
export interface SocketOwner {
  readonly machine: Machine;
  readonly isAlive: boolean;
  onExit(release: (ending: Ending) => void): void;
}

/** What the kernel needs of an `End`. */
export interface Connected {
  readonly connection: number;
  readonly link: Link;
  readonly keepAlive: { watch(): void };
  flush(): void;
  abort(): void;
}

/** A send queue or a keep-alive timer that waits because of a fault. */
type Waiter = object & { release?(place: number): void };

export interface Listener {
  readonly process: SocketOwner;
  readonly address: Address;
  /** Receives each new connection, outside any process. */
  onConnection(end: Connected, causedIn: number): void;
}

export interface TcpOptions extends LinksOptions {
  readonly world: World;
  readonly observer: ServiceObserver;
  readonly io?: IoHooks;
  /** Whether partitions hold packets back until their heal. Default: they drop them. */
  readonly holdsPackets?: boolean | undefined;
  /** The declared ports of each host. */
  readonly hosts: ReadonlyMap<string, readonly number[]>;
}

/** The kernels of all hosts: their power, their listening ports and their connections. */
export class Tcp {
  readonly options: TcpOptions;
  readonly links: Links;
  readonly udp: Udp;
  readonly counts = { sent: 0, delivered: 0, dropped: 0, betweenServers: 0 };
  readonly chunking: Chunking;
  /** The send buffer with which the connections of stepped programs start. */
  readonly firstSendBytes: number;
  /** The nodes whose connections to other nodes are reset. */
  readonly resetting = new Set<string>();
  readonly open = new Set<Connected>();
  /** The ends that were written to in this event. */
  readonly unflushed: Connected[] = [];
  /** Each `host port` on which a process has tried to listen. */
  readonly usedPorts = new Set<string>();
  readonly remarks: SocketRemark[] = [];
  connectionCount = 0;
  readonly #listeners = new Map<string, readonly Listener[]>();
  readonly #lastPorts = new Map<string, number>();
  readonly #unpowered = new Set<string>();
  /** The number of the event in which each host last lost power. */
  readonly #powerLosses = new Map<string, number>();
  readonly #recovering = new Set<Waiter>();
  #settledUs = Number.NEGATIVE_INFINITY;
  readonly #explained = new WeakSet<Listener>();

  constructor(options: TcpOptions) {
    this.options = options;
    this.links = new Links(options);
    this.links.onPartition = () => {
      this.#watchAll();
      if (options.holdsPackets)
        for (const [place, waiter] of [...this.#recovering].entries()) waiter.release?.(place);
    };
    this.chunking = random(options.seed, "splits").pick(this.links.policy.chunkings);
    this.firstSendBytes = random(options.seed, "buffers").pick(this.links.policy.firstSendBytes);
    this.udp = new Udp(this);
  }

  /** For how long no connection between nodes has been recovering from a fault. */
  get settledForUs(): number {
    return this.#recovering.size > 0 ? 0 : this.options.world.nowUs - this.#settledUs;
  }

  setRecovering(waiter: Waiter, link: Link, isRecovering: boolean): void {
    if (isRecovering && link.isBetweenNodes) this.#recovering.add(waiter);
    else if (this.#recovering.delete(waiter)) this.#settledUs = this.options.world.nowUs;
  }

  /** Hosts are numbered in the order of the plan: 10.0.0.1, 10.0.0.2, and so on. */
  ipOf(host: string): string {
    return `10.0.0.${[...this.options.hosts.keys()].indexOf(host) + 1}`;
  }

  /** Records something that Linux may do, and that a program may not expect. */
  remark(node: string, text: string): void {
    const atNs = this.options.world.nowUs * 1_000;
    const latest = this.remarks.findLast((it) => it.node === node);
    if (!latest || atNs - latest.atNs >= REMARK_GAP_NS) this.remarks.push({ node, atNs, text });
  }

  hostOf(ip: string): string | undefined {
    return [...this.options.hosts.keys()].find((_, at) => ip === `10.0.0.${at + 1}`);
  }

  /** The address of each host, with this one first. */
  hostsSeenBy(host: string): ReadonlyMap<string, string> {
    return new Map([host, ...this.options.hosts.keys()].map((it) => [it, this.ipOf(it)]));
  }

  isInUse(host: string, { ip, port }: Address): boolean {
    const others = this.#listeners.get(`${host} ${port}`) ?? [];
    return others.some(({ address }) => ANY.test(ip) || ANY.test(address.ip) || address.ip === ip);
  }

  /** Returns a function that closes the port. */
  listen(listener: Listener): () => void {
    const key = `${listener.process.machine.node} ${listener.address.port}`;
    const others = () => (this.#listeners.get(key) ?? []).filter((it) => it !== listener);
    const close = (): void => void this.#listeners.set(key, others());
    if (listener.process.isAlive) this.#listeners.set(key, [...others(), listener]);
    this.usedPorts.add(key);
    listener.process.onExit(close);
    return close;
  }

  /** Other nodes cannot reach a loopback address. The clients can, as they can when they run on the nodes' machine. */
  listenerFor({ from, to }: Link, { ip, port }: Address): Listener | undefined {
    const listeners = this.#listeners.get(`${to} ${port}`) ?? [];
    const found = listeners.find(
      ({ address }) => ANY.test(address.ip) || asIpv4(address.ip) === asIpv4(ip),
    );
    if (found || from === to) return found;
    const [local] = listeners;
    if (local === undefined || from === CLIENT) return local;
    if (!this.#explained.has(local)) {
      this.#explained.add(local);
      const text = `Faultline: ${to} refused a connection from ${from}, because it listens only on ${local.address.ip}:${port}. Listen on 0.0.0.0.\n`;
      local.process.machine.observer.onOutput?.(to, "stderr", text);
    }
    return undefined;
  }

  freePort(host: string): number {
    for (;;) {
      const count = this.#lastPorts.get(host) ?? 0;
      this.#lastPorts.set(host, count + 1);
      const port = FIRST_EPHEMERAL_PORT + (count % EPHEMERAL_PORTS);
      if (!this.#listeners.get(`${host} ${port}`)?.length) return port;
    }
  }

  /** Sends what was written in this event. How a version of Node.js divides its writes then makes no difference. */
  flush(): void {
    if (this.unflushed.length > 0) for (const end of this.unflushed.splice(0)) end.flush();
  }

  /** The host answers nothing until {@link Tcp.powerOn}. */
  powerOff(host: string): void {
    this.#unpowered.add(host);
    this.#powerLosses.set(host, this.options.world.eventCount);
    this.#watchAll();
  }

  powerOn(host: string): void {
    this.#unpowered.delete(host);
  }

  hasPower(host: string): boolean {
    return !this.#unpowered.has(host);
  }

  hasLostPowerSince(host: string, event: number): boolean {
    return (this.#powerLosses.get(host) ?? -1) >= event;
  }

  /** Resets the node's connections to other nodes, and refuses new ones. Returns the number of connections. */
  reset(node: string): number {
    this.resetting.add(node);
    const ends = [...this.open].filter((end) => this.isRefused(end.link));
    for (const end of ends) end.abort();
    return new Set(ends.map(({ connection }) => connection)).size;
  }

  isRefused(link: Link): boolean {
    return link.isBetweenNodes && (this.resetting.has(link.from) || this.resetting.has(link.to));
  }

  #watchAll(): void {
    for (const end of this.open) end.keepAlive.watch();
  }
}

/** Hosts have only IPv4 addresses, so `::1` is another name of 127.0.0.1. */
function asIpv4(ip: string): string {
  return ip === "::1" || ANY.test(ip) ? "127.0.0.1" : ip;
}
