import { isIPv4 } from "node:net";
import { constants } from "node:os";
import { End } from "../tcp/end.ts";
import { type Address, LOOPBACK, type SocketOwner, type Tcp } from "../tcp/tcp.ts";
import { type Frame, ipAt, type Report, wordOfIp, words } from "./protocol.ts";

/** The most that the stepper holds for a program that does not read. The rest stays in the connection's window. */
const RECEIVE_BYTES = 1 << 18;
/** The stepper learns of new room only when it has less than this left. */
const LOW_ROOM_BYTES = 1 << 18;
/** The idle time of a connection that has a user timeout, but no keep-alive probes. */
const NO_PROBES_MS = 2 ** 31;

/** A connection, and what the stepper knows about it. */
interface Connection {
  readonly id: number;
  readonly end: End;
  isConnected: boolean;
  hasEnded: boolean;
  isBroken: boolean;
  unreadBytes: number;
  room: number;
}

export interface ConnectionsOptions {
  readonly tcp: Tcp;
  readonly owner: SocketOwner;
  readonly post: (frame: Frame) => void;
  /** Called when the stepper has something to learn. */
  readonly onChange: () => void;
  /** Called when the program connects to an address that is no node's. */
  readonly onOutsideHost: (address: string) => void;
}

/** Ties the TCP sockets of one start of a stepped program to the simulator's connections. */
export class Connections {
  readonly #options: ConnectionsOptions;
  readonly #open = new Map<number, Connection>();
  readonly #listeners = new Map<number, () => void>();
  readonly #changed = new Set<Connection>();

  constructor(options: ConnectionsOptions) {
    this.#options = options;
  }

  /** Tells the stepper what has happened. Call this before each turn. */
  postChanges(): void {
    for (const connection of this.#changed) this.#postChange(connection);
    this.#changed.clear();
  }

  onReport({ data, id, type }: Report): void {
    const connection = this.#open.get(id);
    if (type === "listen") this.#listen(id, addressAt(data, 0));
    else if (type === "connect") this.#connect(id, addressAt(data, 0), addressAt(data, 8));
    else if (type === "closed") this.#close(id, data.readUInt32LE() !== 0);
    else if (connection === undefined) return;
    else if (type === "accepted") connection.end.isAccepted = true;
    else if (type === "keepAlive") setKeepAlive(connection.end, data);
    else if (type === "consumed") {
      connection.unreadBytes -= data.readUInt32LE();
      if (connection.end.hasData) this.#onChange(connection);
    } else if (data.length === 0) connection.end.shutdown();
    else {
      connection.room -= data.length;
      connection.end.write(data);
      if (newRoomOf(connection) > 0) this.#onChange(connection);
    }
  }

  #listen(id: number, address: Address): void {
    const { owner, post, tcp } = this.#options;
    const onConnection = (end: End): void => {
      // A connection has one number at both its ends, which can be in the same program.
      const own = 2 * end.connection;
      const route = [end.local, end.remote].flatMap((it) => [wordOfIp(ipIn(tcp, it)), +it.port]);
      post({ command: "incoming", id: own, data: words(...route, id) });
      this.#onChange(this.#add(own, end));
    };
    this.#listeners.set(id, tcp.listen({ process: owner, address, onConnection }));
  }

  #connect(id: number, local: Address, remote: Address): void {
    const { onChange, onOutsideHost, owner, post, tcp } = this.#options;
    const { node } = owner.machine;
    const hosts = [...tcp.options.hosts.keys()];
    const host = LOOPBACK.test(remote.ip) ? node : hosts.find((it) => tcp.ipOf(it) === remote.ip);
    if (host === undefined) {
      onOutsideHost(`${remote.ip}:${remote.port}`);
      post({ command: "broken", id, data: words(constants.errno.ENETUNREACH) });
      onChange();
      return;
    }
    const end = new End(tcp, { link: tcp.links.between(node, host), local, remote });
    this.#add(id, end);
    end.connect(owner);
  }

  #add(id: number, end: End): Connection {
    const { isConnected, room } = end;
    const connection = {
      id,
      end,
      isConnected,
      hasEnded: false,
      isBroken: false,
      unreadBytes: 0,
      room,
    };
    end.onChange = () => this.#onChange(connection);
    this.#open.set(id, connection);
    return connection;
  }

  #close(id: number, withReset: boolean): void {
    const connection = this.#open.get(id);
    this.#listeners.get(id)?.();
    this.#listeners.delete(id);
    if (connection === undefined) return;
    connection.end.report("close");
    connection.end.close(withReset);
    this.#open.delete(id);
    this.#changed.delete(connection);
  }

  #onChange(connection: Connection): void {
    this.#changed.add(connection);
    this.#options.onChange();
  }

  #postChange(connection: Connection): void {
    const { post } = this.#options;
    const { end, id } = connection;
    if (connection.isBroken) return;
    if (end.isConnected && !connection.isConnected) post({ command: "connected", id });
    connection.isConnected = end.isConnected;
    const limit = end.error ? Number.POSITIVE_INFINITY : RECEIVE_BYTES - connection.unreadBytes;
    const size = Math.min(end.available, limit);
    if (size > 0) {
      const data = Buffer.allocUnsafe(size);
      connection.unreadBytes += end.read(data);
      post({ command: "received", id, data });
    }
    if (end.hasReceivedFin && !end.hasData && !connection.hasEnded) {
      connection.hasEnded = true;
      end.report("closed");
      post({ command: "received", id });
    }
    const room = newRoomOf(connection);
    connection.room += room;
    if (room > 0) post({ command: "room", id, data: words(room) });
    connection.isBroken = end.error !== null;
    if (end.error) end.report(end.error);
    if (end.error) post({ command: "broken", id, data: words(constants.errno[end.error]) });
  }
}

function newRoomOf({ end, room }: Connection): number {
  return room < LOW_ROOM_BYTES && end.error === null ? Math.max(0, end.room - room) : 0;
}

function addressAt(data: Buffer, offset: number): Address {
  return { ip: ipAt(data, offset), port: data.readUInt32LE(offset + 4) };
}

/** A Node.js process can connect to a node's name, or to ::1. */
function ipIn(tcp: Tcp, { ip }: Address): string {
  if (isIPv4(ip)) return ip;
  return tcp.options.hosts.has(ip) ? tcp.ipOf(ip) : "127.0.0.1";
}

function setKeepAlive(end: End, data: Buffer): void {
  const [idleSeconds = 0, intervalSeconds = 0, probes = 0, userTimeoutMs = 0] = [0, 4, 8, 12].map(
    (at) => data.readUInt32LE(at),
  );
  const idleMs = idleSeconds * 1_000 || NO_PROBES_MS;
  const isOn = (idleSeconds > 0 || userTimeoutMs > 0) && end.error === null;
  const intervalMs = intervalSeconds * 1_000;
  end.keepAlive.set(isOn ? { idleMs, intervalMs, probes, userTimeoutMs } : null);
}
