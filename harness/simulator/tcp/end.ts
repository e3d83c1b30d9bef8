import type { Segment, SocketCall } from "../engine/incarnation.ts";
import { chunksOf } from "./chunks.ts";
import { KeepAlive } from "./keep-alive.ts";
import { type Link, RETRANSMIT_US } from "./links.ts";
import { type Chunk, type Control, countWithin, type Packet, SendQueue } from "./send-queue.ts";
import type { Address, SocketOwner, Tcp } from "./tcp.ts";

/** A Node.js program must wait once this many of its bytes are unread. A stepper sizes its own buffers. */
const WINDOW_BYTES = 1 << 20;
const DEFAULT_RECEIVE_BYTES = 1 << 17;

export type TcpError = "ECONNREFUSED" | "ECONNRESET" | "EPIPE" | "ETIMEDOUT";

export interface Route {
  readonly link: Link;
  readonly local: Address;
  readonly remote: Address;
}

const owned = new WeakMap<SocketOwner, Set<End>>();

function endsOf(process: SocketOwner): Set<End> {
  const known = owned.get(process);
  if (known) return known;
  const ends = new Set<End>();
  owned.set(process, ends);
  process.onExit(({ by }) => {
    for (const end of ends) end.release(by === "power");
  });
  return ends;
}

/** One end of a connection, as the kernel sees it. Like a non-blocking socket, it has a state and reports changes. */
export class End {
  readonly connection: number;
  readonly link: Link;
  readonly local: Address;
  readonly remote: Address;
  readonly keepAlive: KeepAlive;
  isConnected: boolean;
  /** Set once the connection is broken. Data that arrived earlier can still be read. */
  error: TcpError | null = null;
  hasReceivedFin = false;
  /** False while the connection waits for its server to take it. */
  isAccepted: boolean;
  /** Called after a change of the state, as the last step of an event. `causedIn` is the event that led to it. */
  onChange = (_causedIn: number): void => {};
  /** How many of the bytes that {@link End.read} has not taken fit into the receive buffer. */
  receiveRoom = DEFAULT_RECEIVE_BYTES;
  /** Called when {@link End.unacknowledged} may have fallen. */
  onAcknowledged = (): void => {};
  /** Called if the process exits while the end is open. */
  onRelease = (): void => {};
  readonly #tcp: Tcp;
  readonly #isOpener: boolean;
  readonly #queue: SendQueue;
  /** Null once the end is closed. */
  #process: SocketOwner | null = null;
  #peer: End | null;
  #written: Buffer[] = [];
  #received: Chunk[] = [];
  /** The bytes that this end has written and the peer has not read. */
  #unreadBytes = 0;
  #isWaitingForRoom = false;
  #hasSentFin = false;

  constructor(tcp: Tcp, { link, local, remote }: Route, peer: End | null = null) {
    this.#tcp = tcp;
    this.connection = peer?.connection ?? ++tcp.connectionCount;
    this.link = link;
    this.local = local;
    this.remote = remote;
    this.#peer = peer;
    this.#isOpener = this.isAccepted = peer === null;
    this.isConnected = peer !== null;
    this.#queue = new SendQueue(tcp, link, {
      onArrived: (packets) => this.#deliver(packets),
      onDiscarded: (packets) => this.#onDiscarded(packets),
      onTimeout: () => this.#onTimeout(),
      isOpen: () => this.#isOpen,
      userTimeoutMs: () => this.keepAlive.userTimeoutMs,
    });
    this.keepAlive = new KeepAlive(tcp, link, {
      isSending: () => !this.#queue.isEmpty,
      isForgotten: () =>
        this.#peer !== null &&
        !this.#peer.#isOpen &&
        this.#peer.#queue.isEmpty &&
        !this.hasReceivedFin,
      onDead: (code) => this.#break(code),
    });
  }

  get hasData(): boolean {
    return this.#received.length > 0;
  }

  get available(): number {
    return this.#received.reduce((sum, { data }) => sum + data.length, 0);
  }

  /** How many bytes a write can take now. If that is none, {@link End.onChange} reports when there is room again. */
  get room(): number {
    return this.#isWaitingForRoom ? 0 : WINDOW_BYTES - this.#unreadBytes;
  }

  /** The written bytes that have not reached the peer's receive buffer. */
  get unacknowledged(): number {
    const peer = this.#peer;
    return this.#unreadBytes - (peer ? Math.min(peer.available, peer.receiveRoom) : 0);
  }

  get #isOpen(): boolean {
    return this.#process !== null && this.error === null;
  }

  connect(process: SocketOwner): void {
    this.report("connect");
    this.#attach(process);
    if (this.#isOpen) this.#send("syn");
  }

  /** Takes ownership of `data`. A Node.js program's must fit into {@link End.room}. */
  write(data: Buffer): void {
    const { io } = this.#tcp.options;
    if (io?.isActive && this.#isOpen && data.length > 0)
      io.onWrite(this.#segmentOf(data), this.#written.length === 0);
    if (!this.#isOpen || data.length === 0) return;
    this.report("write");
    if (this.#written.push(data) === 1) this.#tcp.unflushed.push(this);
    this.#unreadBytes += data.length;
    this.#isWaitingForRoom = this.#unreadBytes === WINDOW_BYTES;
  }

  /** Moves received bytes into `target`. Returns their number. */
  read(target: Uint8Array): number {
    this.report("read");
    let length = 0;
    for (
      let chunk = this.#received[0];
      chunk && length < target.length;
      chunk = this.#received[0]
    ) {
      const { data, segment } = chunk;
      const copied = data.copy(target, length);
      length += copied;
      if (copied < data.length) this.#received[0] = { ...chunk, data: data.subarray(copied) };
      else this.#received.shift();
      if (copied === data.length) chunk.onRead?.();
      if (copied < data.length || segment === null) continue;
      this.#tcp.counts.delivered++;
      this.#tcp.options.observer.onReceived?.(segment);
      this.#tcp.options.io?.onReceived(segment);
    }
    if (this.#peer) this.#peer.#free(length);
    return length;
  }

  report(call: SocketCall["call"]): void {
    const { connection, link } = this;
    const { observer } = this.#tcp.options;
    observer.onSocket?.(link.from, { call, connection, isOpener: this.#isOpener, peer: link.to });
  }

  /** Sends the end of the stream. The end can still receive. */
  shutdown(): void {
    if (!this.#isOpen || this.#hasSentFin) return;
    this.#hasSentFin = true;
    this.#send("fin");
  }

  /** Closing with unread data resets the connection, as in Linux. */
  close(withReset = false): void {
    if (this.#isOpen && (withReset || this.hasData || !this.isAccepted)) this.#send("reset");
    else this.shutdown();
    this.#detach();
  }

  /** Call this before a reset, which loses the bytes for which the peer has no room yet. */
  discardUnsent(): void {
    const peer = this.#peer;
    this.flush();
    if (peer === null || this.#unreadBytes <= peer.receiveRoom) return;
    this.#queue.truncate(peer.receiveRoom - peer.available);
    for (const chunk of peer.#received.splice(countWithin(peer.#received, peer.receiveRoom))) {
      this.#lose(chunk);
      peer.hasReceivedFin = false;
    }
  }

  /** After a kill, the kernel closes the connection. After a power loss, the peer hears nothing. */
  release(isPowerLost: boolean): void {
    this.onRelease();
    if (isPowerLost) this.#detach();
    else this.close();
  }

  /** Resets this end at once, as a firewall does. */
  abort(): void {
    this.#break(this.isConnected ? "ECONNRESET" : "ECONNREFUSED");
  }

  flush(): void {
    if (this.#written.length === 0) return;
    const data =
      this.#written.length === 1 ? (this.#written[0] as Buffer) : Buffer.concat(this.#written);
    this.#written = [];
    const { link } = this;
    const { chunking, counts, links, options } = this.#tcp;
    const segment = this.#segmentOf(data);
    counts.sent++;
    if (link.isBetweenNodes) counts.betweenServers++;
    options.observer.onSent?.(segment);
    const head = options.io?.onSent(segment);
    this.#process?.machine.contentHash?.addSent(segment);
    const { eventCount: sentIn, nowUs } = options.world;
    let dueUs = links.arrivalUs(link, nowUs);
    if (head) {
      const first = { data: data.subarray(0, head.bytes), segment: null, onRead: head.onRead };
      this.#queue.push({ kind: "data", ...first, dueUs, sentIn });
      // The rest is as late as a lost packet, so the fault comes first.
      dueUs += RETRANSMIT_US;
    }
    const chunks = chunksOf(head ? data.subarray(head.bytes) : data, link, chunking);
    for (const chunk of chunks) {
      const last = chunk === chunks.at(-1) ? segment : null;
      this.#queue.push({ kind: "data", data: chunk, segment: last, dueUs, sentIn });
      dueUs += this.#tcp.links.policy.chunkGapUs;
    }
  }

  #segmentOf(data: Buffer): Segment {
    const { from, to } = this.link;
    const port = Number((this.#isOpener ? this.remote : this.local).port) || 0;
    return { connection: this.connection, from, to, isFromOpener: this.#isOpener, port, data };
  }

  #attach(process: SocketOwner): void {
    if (!process.isAlive) return;
    this.#process = process;
    this.#tcp.open.add(this);
    endsOf(process).add(this);
  }

  #send(kind: Control): void {
    this.flush();
    const { eventCount: sentIn, nowUs } = this.#tcp.options.world;
    this.#queue.push({ kind, dueUs: nowUs + this.#tcp.links.delayUs(this.link), sentIn });
  }

  #deliver(packets: readonly Packet[]): void {
    const { sentIn } = packets.at(-1) as Packet;
    const isNew = this.#peer === null;
    this.#peer ??= this.#createPeer();
    const peer = this.#peer;
    const isListening = isNew && !this.#tcp.isRefused(this.link);
    const listener = isListening ? this.#tcp.listenerFor(this.link, this.remote) : undefined;
    if (listener) peer.#attach(listener.process);
    for (const packet of packets) peer.#receive(packet);
    this.onAcknowledged();
    if (listener) listener.onConnection(peer, sentIn);
    else peer.onChange(sentIn);
  }

  #createPeer(): End {
    const link = this.#tcp.links.between(this.link.to, this.link.from);
    return new End(this.#tcp, { link, local: this.remote, remote: this.local }, this);
  }

  #receive(packet: Packet): void {
    this.keepAlive.heardUs = this.#tcp.options.world.nowUs;
    if (!this.#isOpen) {
      if (packet.kind === "data") this.#lose(packet);
      if (packet.kind === "data" || packet.kind === "syn") this.#send("refusal");
    } else if (packet.kind === "data") this.#received.push(packet);
    else if (packet.kind === "syn") this.#send("accept");
    else if (packet.kind === "accept") this.isConnected = true;
    else if (packet.kind === "fin") this.hasReceivedFin = true;
    else if (this.isConnected) this.#fail(this.hasReceivedFin ? "EPIPE" : "ECONNRESET");
    else this.#fail("ECONNREFUSED");
  }

  /** As in Linux, a blocked writer continues when a third of the buffer is free. */
  #free(bytes: number): void {
    this.#unreadBytes -= bytes;
    this.onAcknowledged();
    if (!this.#isWaitingForRoom || this.#unreadBytes > (WINDOW_BYTES * 2) / 3) return;
    this.#isWaitingForRoom = false;
    this.#notifyAfter(this.link.baseline.baseUs);
  }

  #onTimeout(): void {
    this.#break("ETIMEDOUT");
    if (this.#peer && !this.#peer.isConnected) this.#peer.#break("ETIMEDOUT");
  }

  #break(code: TcpError): void {
    this.#fail(code);
    this.#notifyAfter(1);
  }

  #fail(code: TcpError): void {
    this.error ??= code;
    this.#written = [];
    this.#tcp.open.delete(this);
    this.keepAlive.set(null);
    this.#queue.discard();
  }

  #notifyAfter(delayUs: number): void {
    const { world } = this.#tcp.options;
    const causedIn = world.eventCount;
    world.after(delayUs, this.link.label, () => this.onChange(causedIn));
  }

  #onDiscarded(packets: readonly Packet[]): void {
    for (const packet of packets) if (packet.kind === "data") this.#lose(packet);
    this.#peer?.keepAlive.watch();
  }

  /** Freeing the window makes a blocked peer send again, which is how it learns that this end is gone. */
  #detach(): void {
    if (this.#process) endsOf(this.#process).delete(this);
    this.#process = null;
    this.#written = [];
    this.onChange = this.onRelease = this.onAcknowledged = () => {};
    this.#tcp.open.delete(this);
    this.keepAlive.set(null);
    for (const chunk of this.#received.splice(0)) {
      this.#lose(chunk);
      if (this.#peer) this.#peer.#free(chunk.data.length);
    }
  }

  #lose({ segment }: Chunk): void {
    if (segment === null) return;
    this.#tcp.counts.dropped++;
    this.#tcp.options.observer.onLost?.(segment);
  }
}
