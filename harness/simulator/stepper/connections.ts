import { isIPv4 } from "node:net";
import { constants } from "node:os";
import { End } from "../tcp/end.ts";
import { type Address, LOOPBACK, type Tcp } from "../tcp/tcp.ts";
import { Datagrams, type SocketsOptions } from "./datagrams.ts";
import { ipAt, type Report, wordOfIp, words } from "./protocol.ts";

/** The idle time of a connection that has a user timeout, but no keep-alive probes. */
const NO_PROBES_MS = 2 ** 31;

/** A connection, and what the stepper knows about it. */
interface Connection {
  readonly id: number;
  readonly end: End;
  isConnected: boolean;
  hasEnded: boolean;
  isBroken: boolean;
  receiveBytes: number;
  /** What the stepper holds for the program. The rest stays in the connection. */
  unreadBytes: number;
  unacknowledged: number;
  /** The program waits until at most this many bytes are unacknowledged. -1: it does not wait. */
  awaitedBytes: number;
}

/** Ties the TCP sockets of one start of a stepped program to the simulator's connections, and passes on what concerns UDP. */
export class Connections {
  readonly #options: SocketsOptions;
  readonly #datagrams: Datagrams;
  readonly #open = new Map<number, Connection>();
  readonly #listeners = new Map<number, () => void>();
  readonly #changed = new Set<Connection>();

  constructor(options: SocketsOptions) {
    this.#options = options;
    this.#datagrams = new Datagrams(options);
  }

  /** Tells the stepper what has happened. Call this before each turn. */
  postChanges(): void {
    // Within a node, the change of one end changes the other again.
    for (const connection of this.#changed) {
      this.#changed.delete(connection);
      this.#postChange(connection);
    }
    this.#datagrams.postChanges();
  }

  onReport(report: Report): void {
    if (this.#datagrams.onReport(report)) return;
    const { data, id, type } = report;
    const connection = this.#open.get(id);
    if (type === "listen") this.#listen(id, addressAt(data, 0));
    else if (type === "connect") this.#connect(id, addressAt(data, 0), addressAt(data, 8));
    else if (type === "closed") this.#close(id, data.readUInt32LE() !== 0);
    else if (type === "shortSend" || type === "inTimeWait")
      this.#options.tcp.remark(this.#options.owner.machine.node, remarkOn(report));
    else if (connection === undefined) return;
    else if (type === "accepted") connection.end.isAccepted = true;
    else if (type === "keepAlive") setKeepAlive(connection.end, data);
    else if (type === "consumed" || type === "receiveBuffer") {
      const bytes = data.readUInt32LE();
      if (type === "receiveBuffer") connection.receiveBytes = bytes;
      setUnread(connection, connection.unreadBytes - (type === "consumed" ? bytes : 0));
      if (connection.end.hasData) this.#onChange(connection);
    } else if (type === "full") {
      connection.awaitedBytes = data.readUInt32LE();
      this.#onAcknowledged(connection);
    } else if (data.length === 0) connection.end.shutdown();
    else {
      connection.unacknowledged += data.length;
      connection.end.write(data);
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
    const host = LOOPBACK.test(remote.ip) ? node : tcp.hostOf(remote.ip);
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
    const { isConnected, receiveRoom } = end;
    const connection = {
      id,
      end,
      isConnected,
      hasEnded: false,
      isBroken: false,
      unreadBytes: 0,
      receiveBytes: receiveRoom,
      unacknowledged: 0,
      awaitedBytes: -1,
    };
    end.onChange = () => this.#onChange(connection);
    end.onAcknowledged = () => this.#onAcknowledged(connection);
    this.#open.set(id, connection);
    return connection;
  }

  #close(id: number, withReset: boolean): void {
    const connection = this.#open.get(id);
    this.#listeners.get(id)?.();
    this.#listeners.delete(id);
    if (connection === undefined) return;
    connection.end.report("close");
    if (withReset) connection.end.discardUnsent();
    connection.end.close(withReset);
    this.#open.delete(id);
    this.#changed.delete(connection);
  }

  #onChange(connection: Connection): void {
    this.#changed.add(connection);
    this.#options.onChange();
  }

  /** Only a program that waits for room needs a turn for this. */
  #onAcknowledged(connection: Connection): void {
    const { awaitedBytes, end } = connection;
    this.#changed.add(connection);
    if (awaitedBytes < 0 || end.unacknowledged > awaitedBytes) return;
    connection.awaitedBytes = -1;
    this.#options.onChange();
  }

  #postChange(connection: Connection): void {
    const { post } = this.#options;
    const { end, id } = connection;
    if (connection.isBroken) return;
    if (end.isConnected && !connection.isConnected) post({ command: "connected", id });
    connection.isConnected = end.isConnected;
    const limit = end.error ? Number.POSITIVE_INFINITY : end.receiveRoom;
    const size = Math.min(end.available, limit);
    if (size > 0) {
      const data = Buffer.allocUnsafe(size);
      setUnread(connection, connection.unreadBytes + size);
      end.read(data);
      post({ command: "received", id, data });
    }
    if (end.hasReceivedFin && !end.hasData && !connection.hasEnded) {
      connection.hasEnded = true;
      end.report("closed");
      post({ command: "received", id });
    }
    const freed = end.error ? 0 : Math.max(0, connection.unacknowledged - end.unacknowledged);
    connection.unacknowledged -= freed;
    if (freed > 0) post({ command: "acknowledged", id, data: words(freed) });
    connection.isBroken = end.error !== null;
    if (end.error) end.report(end.error);
    if (end.error) post({ command: "broken", id, data: words(constants.errno[end.error]) });
  }
}

function remarkOn({ data, type }: Report): string {
  return type === "shortSend"
    ? `a send took only ${data.readUInt32LE()} of ${data.readUInt32LE(4)} bytes, because the socket's buffer was full`
    : `port ${data.readUInt32LE()} was in TIME_WAIT, and the server does not set SO_REUSEADDR`;
}

function setUnread(connection: Connection, bytes: number): void {
  connection.unreadBytes = bytes;
  connection.end.receiveRoom = Math.max(0, connection.receiveBytes - bytes);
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
