import { constants } from "node:os";
import { assert } from "../../core/assert.ts";
import { NO_CONNECTION } from "../engine/incarnation.ts";
import type { SocketOwner, Tcp } from "../tcp/tcp.ts";
import type { Datagram } from "../tcp/udp.ts";
import { type Frame, ipAt, type Report, wordOfIp, words } from "./protocol.ts";

/** The layout of `struct datagram`. */
const AT = { fromPort: 4, toIp: 8, toPort: 12, trafficClass: 16, hopLimit: 20, data: 24 } as const;
/** More than the largest receive buffer holds. Only a paused node falls this far behind. */
const MAX_WAITING = 16_384;

export interface SocketsOptions {
  readonly tcp: Tcp;
  readonly owner: SocketOwner;
  readonly post: (frame: Frame) => void;
  /** Called when the stepper has something to learn. */
  readonly onChange: () => void;
  /** Called when the program connects or sends to an address that is no node's. */
  readonly onOutsideHost: (address: string) => void;
}

/** Ties the UDP sockets of one start of a stepped program to the simulator's network. */
export class Datagrams {
  readonly #options: SocketsOptions;
  /** By the port that the program sees. */
  readonly #ports = new Map<number, { readonly outer: number; sockets: number }>();
  /** The frames for the next turn. */
  readonly #frames: Frame[] = [];
  /** The datagrams that have arrived, until the stepper says whether a socket took them. */
  readonly #undecided: Datagram[] = [];
  readonly #outsideAddresses = new Set<string>();

  constructor(options: SocketsOptions) {
    const { owner, tcp } = options;
    this.#options = options;
    owner.onExit(() => {
      for (const { outer } of this.#ports.values()) tcp.udp.close(owner.machine.node, outer);
      for (const it of this.#undecided) tcp.udp.lose(it, "receiver-down");
    });
  }

  /** Call this before each turn. */
  postChanges(): void {
    if (this.#frames.length > 0) for (const it of this.#frames.splice(0)) this.#options.post(it);
  }

  /** Returns whether the report is about UDP. */
  onReport({ data, id, type }: Report): boolean {
    if (type === "portOpened") this.#open(id);
    else if (type === "portClosed") this.#close(id);
    else if (type === "datagramSent") this.#send(data, id !== 0);
    else if (type === "datagramQueued") this.#decide(id);
    else return false;
    return true;
  }

  #open(port: number): void {
    const { owner, tcp } = this.#options;
    const entry = this.#ports.get(port) ?? {
      outer: tcp.udp.open(owner.machine.node, port, (it) => this.#receive(it, port)),
      sockets: 0,
    };
    entry.sockets++;
    this.#ports.set(port, entry);
  }

  #close(port: number): void {
    const { owner, tcp } = this.#options;
    const entry = this.#ports.get(port);
    assert(entry !== undefined, "a port is opened before it is closed");
    if (--entry.sockets > 0) return;
    tcp.udp.close(owner.machine.node, entry.outer);
    this.#ports.delete(port);
  }

  #send(data: Buffer, isConnected: boolean): void {
    const { onOutsideHost, owner, tcp } = this.#options;
    const [ip, port] = [ipAt(data, AT.toIp), data.readUInt32LE(AT.toPort)];
    const to = tcp.hostOf(ip);
    const source = this.#ports.get(data.readUInt32LE(AT.fromPort));
    assert(source !== undefined, "a port is opened before it sends");
    if (to === undefined) {
      if (!this.#outsideAddresses.has(ip)) onOutsideHost(`${ip}:${port}`);
      this.#outsideAddresses.add(ip);
      return;
    }
    const onRefused = (): void =>
      this.#add({ command: "datagramRefused", data: data.subarray(0, AT.data) });
    tcp.udp.send({
      connection: NO_CONNECTION,
      isFromOpener: false,
      from: owner.machine.node,
      fromPort: source.outer,
      to,
      port,
      trafficClass: data.readUInt32LE(AT.trafficClass),
      hopLimit: data.readUInt32LE(AT.hopLimit),
      data: data.subarray(AT.data),
      onRefused: isConnected ? onRefused : null,
    });
  }

  #receive(datagram: Datagram, port: number): void {
    const { data, from, fromPort, hopLimit, to, trafficClass } = datagram;
    if (this.#undecided.length >= MAX_WAITING) {
      this.#options.tcp.udp.lose(datagram, "clogged");
      return;
    }
    const wordOf = (host: string): number => wordOfIp(this.#options.tcp.ipOf(host));
    const header = words(wordOf(from), fromPort, wordOf(to), port, trafficClass, hopLimit);
    this.#undecided.push(datagram);
    this.#add({ command: "datagramArrived", data: Buffer.concat([header, data]) });
  }

  #add(frame: Frame): void {
    if (!this.#options.owner.isAlive) return;
    this.#frames.push(frame);
    this.#options.onChange();
  }

  #decide(errno: number): void {
    const { udp } = this.#options.tcp;
    const datagram = this.#undecided.shift();
    assert(datagram !== undefined, "the stepper answers each datagram once");
    if (errno === 0) udp.accept(datagram);
    else if (errno === constants.errno.ECONNREFUSED) udp.refuse(datagram);
    else udp.lose(datagram, "clogged");
  }
}
