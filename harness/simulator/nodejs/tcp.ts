import type { LinkConditions } from "../../cluster/cluster.ts";
import { deriveSeed, drawBelow, random, type Seed } from "../../core/random.ts";
import type { World } from "../engine/world.ts";
import type { Segment, ServiceObserver } from "./incarnation.ts";
import { isBetweenNodes, type Link, Links } from "./links.ts";
import type { SimProcess } from "./sim-process.ts";

/** A sender must wait once this many bytes are unread. */
const WINDOW_BYTES = 1 << 20;
/** The percentage of segments that arrive in two parts. The seed picks one for each run. */
const SPLIT_PERCENTS = [0, 0, 2, 10] as const;
const SPLIT_GAP_US = 20;
const FIRST_EPHEMERAL_PORT = 32_768;

/** The socket above an end. Each method is called in the end's process, as an event of its own. */
export interface EndListener {
  onConnect(): void;
  onData(data: Buffer): void;
  onEnd(): void;
  onError(code: "ECONNREFUSED" | "ECONNRESET" | "EPIPE"): void;
  /** The window has room again. */
  onDrain(): void;
}

/** A port, or the path of a Unix socket. */
export type Port = number | string;

export interface Listener {
  readonly process: SimProcess;
  accept(end: End): void;
}

type Packet = { dueUs: number } & (
  | { readonly kind: "syn" | "accept" | "fin" | "reset" }
  | { readonly kind: "data"; readonly data: Buffer; readonly segment: Segment | null }
);

export interface TcpOptions {
  readonly world: World;
  readonly seed: Seed;
  readonly conditions: LinkConditions;
  readonly observer: ServiceObserver;
  /** The declared ports of each host. */
  readonly hosts: ReadonlyMap<string, readonly number[]>;
}

/** The kernels of all hosts: their listening ports and their connections. */
export class Tcp {
  readonly options: TcpOptions;
  readonly links: Links;
  readonly counts = { sent: 0, delivered: 0, dropped: 0, betweenServers: 0 };
  readonly splitPercent: number;
  /** The nodes whose connections to other nodes are reset. */
  readonly resetting = new Set<string>();
  readonly open = new Set<End>();
  /** The ends that were written to in this event. */
  readonly unflushed: End[] = [];
  readonly #listeners = new Map<string, Listener>();
  readonly #lastPorts = new Map<string, number>();
  #connectionCount = 0;

  constructor(options: TcpOptions) {
    this.options = options;
    this.links = new Links(options);
    this.splitPercent = random(options.seed, "splits").pick(SPLIT_PERCENTS);
  }

  listenerAt(host: string, port: Port): Listener | undefined {
    return this.#listeners.get(`${host} ${port}`);
  }

  /** Returns a function that closes the port. */
  listen(port: Port, listener: Listener): () => void {
    const key = `${listener.process.machine.node} ${port}`;
    const close = (): void => {
      if (this.#listeners.get(key) === listener) this.#listeners.delete(key);
    };
    if (listener.process.isAlive) this.#listeners.set(key, listener);
    listener.process.onExit(close);
    return close;
  }

  freePort(host: string): number {
    const count = this.#lastPorts.get(host) ?? 0;
    this.#lastPorts.set(host, count + 1);
    return FIRST_EPHEMERAL_PORT + (count % FIRST_EPHEMERAL_PORT);
  }

  connect(process: SimProcess, host: string, port: Port): End {
    const from = process.machine.node;
    const link = this.links.between(from, host);
    const end = new End(this, ++this.#connectionCount, link, this.freePort(from), port, null);
    end.attach(process);
    end.send("syn");
    return end;
  }

  /** Sends what was written in this event. How a version of Node.js divides its writes then makes no difference. */
  flush(): void {
    if (this.unflushed.length > 0) for (const end of this.unflushed.splice(0)) end.flush();
  }

  /** Resets the node's connections to other nodes, and refuses new ones. Returns the number of connections. */
  reset(node: string): number {
    this.resetting.add(node);
    const ends = [...this.open].filter((end) => this.isRefused(end.link));
    for (const end of ends) end.abort();
    return new Set(ends.map(({ connection }) => connection)).size;
  }

  isRefused(link: Link): boolean {
    return isBetweenNodes(link) && (this.resetting.has(link.from) || this.resetting.has(link.to));
  }
}

function endsOf(process: SimProcess): Set<End> {
  const ends = new Set<End>();
  process.onExit(({ by }) => {
    for (const end of ends) end.release(by === "power");
  });
  return ends;
}

/** One end of a connection, with the ordered packets that it has sent and that have not arrived yet. */
export class End {
  readonly connection: number;
  readonly link: Link;
  readonly localPort: Port;
  readonly remotePort: Port;
  listener: EndListener | null = null;
  /** Called if the process exits while the end is open. */
  onRelease = (): void => {};
  readonly #tcp: Tcp;
  readonly #isOpener: boolean;
  #process: SimProcess | null = null;
  #peer: End | null;
  #packets: Packet[] = [];
  #written: Buffer[] = [];
  #unreadBytes = 0;
  #isConnected: boolean;
  #hasSentFin = false;
  #hasReceivedFin = false;
  /** False after `close`, a reset or the exit of the process. Data that arrives then causes a reset. */
  #isOpen = false;

  constructor(
    tcp: Tcp,
    connection: number,
    link: Link,
    local: Port,
    remote: Port,
    peer: End | null,
  ) {
    this.#tcp = tcp;
    this.connection = connection;
    this.link = link;
    this.localPort = local;
    this.remotePort = remote;
    this.#peer = peer;
    this.#isOpener = peer === null;
    this.#isConnected = peer !== null;
  }

  attach(process: SimProcess): void {
    if (!process.isAlive) return;
    this.#process = process;
    this.#isOpen = true;
    this.#tcp.open.add(this);
    process.local(endsOf).add(this);
  }

  /** Takes ownership of `data`. Returns false if the writer must wait for `onDrain`. */
  write(data: Buffer): boolean {
    if (!this.#isOpen || data.length === 0) return true;
    if (this.#written.push(data) === 1) this.#tcp.unflushed.push(this);
    this.#unreadBytes += data.length;
    return this.#unreadBytes <= WINDOW_BYTES;
  }

  /** Reports that the program has consumed received bytes, which lets the peer send more. */
  consumed(bytes: number): void {
    const peer = this.#peer;
    if (peer === null) return;
    const wasFull = peer.#unreadBytes > WINDOW_BYTES;
    peer.#unreadBytes -= bytes;
    if (wasFull && peer.#unreadBytes <= WINDOW_BYTES)
      peer.#process?.schedule(this.link.baseline.baseUs, "drain", () => peer.listener?.onDrain());
  }

  /** Sends the end of the stream. The end can still receive. */
  shutdown(): void {
    if (!this.#isOpen || this.#hasSentFin) return;
    this.#hasSentFin = true;
    this.send("fin");
  }

  /** Closing with unread data resets the connection, as in Linux. */
  close(withReset = false): void {
    if (!this.#isOpen) return;
    if (withReset || (this.#peer !== null && this.#peer.#unreadBytes > WINDOW_BYTES))
      this.send("reset");
    else this.shutdown();
    this.#detach();
  }

  /** After a kill, the kernel closes the connection. After a power loss, the peer learns of it when it next sends. */
  release(isPowerLost: boolean): void {
    this.listener = null;
    this.onRelease();
    if (!isPowerLost) {
      this.close();
      return;
    }
    this.#dropPackets();
    this.#detach();
  }

  /** Resets this end at once, as a firewall does. */
  abort(): void {
    this.#dropPackets();
    const code = this.#isConnected ? "ECONNRESET" : "ECONNREFUSED";
    this.#process?.schedule(1, "reset", () => this.listener?.onError(code));
    this.#detach();
  }

  send(kind: "syn" | "accept" | "fin" | "reset"): void {
    if (this.#process === null && kind !== "reset") return;
    this.flush();
    this.#enqueue({ kind, dueUs: this.#nextDueUs() });
  }

  flush(): void {
    if (this.#written.length === 0) return;
    const data =
      this.#written.length === 1 ? (this.#written[0] as Buffer) : Buffer.concat(this.#written);
    this.#written = [];
    const { connection, link } = this;
    const { counts, options, splitPercent } = this.#tcp;
    const port = Number(this.#isOpener ? this.remotePort : this.localPort) || 0;
    const segment = {
      connection,
      from: link.from,
      to: link.to,
      isFromOpener: this.#isOpener,
      port,
      data,
    };
    counts.sent++;
    if (isBetweenNodes(link)) counts.betweenServers++;
    options.observer.onSent?.(segment);
    const dueUs = this.#nextDueUs();
    if (data.length === 1 || drawBelow(link.seed, -link.count, 100) >= splitPercent) {
      this.#enqueue({ kind: "data", data, segment, dueUs });
      return;
    }
    const at = 1 + drawBelow(deriveSeed(link.seed, "split"), link.count, data.length - 1);
    this.#enqueue({ kind: "data", data: data.subarray(0, at), segment: null, dueUs });
    this.#enqueue({ kind: "data", data: data.subarray(at), segment, dueUs: dueUs + SPLIT_GAP_US });
  }

  #nextDueUs(): number {
    return this.#tcp.options.world.nowUs + this.#tcp.links.delayUs(this.link);
  }

  #enqueue(packet: Packet): void {
    if (this.#packets.push(packet) === 1) this.#post(packet, packet.dueUs);
  }

  /** Only the first packet has an event, which keeps the order whatever the delays of the others are. */
  #post(packet: Packet, dueUs: number): void {
    this.#tcp.options.world.post(dueUs, this.link.label, this.#arrive, packet);
  }

  readonly #arrive = (packet: Packet): void => {
    if (this.#packets[0] !== packet) return;
    if (this.link.isBlocked) {
      const { world } = this.#tcp.options;
      this.#tcp.links.heldPackets++;
      this.link.stalled.push((delayUs) => this.#post(packet, world.nowUs + delayUs));
      return;
    }
    this.#packets.shift();
    const [next] = this.#packets;
    if (next) this.#post(next, next.dueUs);
    if (packet.kind === "syn") this.#open();
    else if (this.#peer !== null) this.#peer.#receive(packet);
  };

  #open(): void {
    const { connection, link, localPort, remotePort } = this;
    const back = this.#tcp.links.between(link.to, link.from);
    const peer = new End(this.#tcp, connection, back, remotePort, localPort, this);
    this.#peer = peer;
    const listener = this.#tcp.listenerAt(link.to, remotePort);
    if (!listener || this.#tcp.isRefused(link)) {
      peer.send("reset");
      return;
    }
    peer.attach(listener.process);
    peer.send("accept");
    listener.process.handle(link.label, () => listener.accept(peer));
  }

  #receive(packet: Packet): void {
    const process = this.#process;
    if (!this.#isOpen || process === null) {
      this.#lose(packet);
      if (packet.kind === "data" || packet.kind === "accept") this.send("reset");
      return;
    }
    const { label } = (this.#peer as End).link;
    switch (packet.kind) {
      case "accept":
        this.#isConnected = true;
        process.handle(label, () => this.listener?.onConnect());
        return;
      case "data":
        process.handle(label, () => this.#read(packet));
        return;
      case "fin":
        this.#hasReceivedFin = true;
        process.handle(label, () => this.listener?.onEnd());
        return;
      default: {
        const broken = this.#hasReceivedFin ? "EPIPE" : "ECONNRESET";
        const code = this.#isConnected ? broken : "ECONNREFUSED";
        this.#dropPackets();
        this.#detach();
        process.handle(label, () => this.listener?.onError(code));
        return;
      }
    }
  }

  #read(packet: Packet & { readonly kind: "data" }): void {
    if (this.listener === null) {
      this.#lose(packet);
      return;
    }
    if (packet.segment) {
      this.#tcp.counts.delivered++;
      this.#tcp.options.observer.onReceived?.(packet.segment);
    }
    this.listener.onData(packet.data);
  }

  #dropPackets(): void {
    this.#written = [];
    for (const packet of this.#packets.splice(0)) this.#lose(packet);
  }

  #lose(packet: Packet): void {
    if (packet.kind !== "data" || packet.segment === null) return;
    this.#tcp.counts.dropped++;
    this.#tcp.options.observer.onLost?.(packet.segment);
  }

  #detach(): void {
    this.#isOpen = false;
    this.#tcp.open.delete(this);
    this.#process?.local(endsOf).delete(this);
  }
}
