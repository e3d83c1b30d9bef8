import { UsageError } from "../core/errors.ts";
import type { NodeId } from "../core/ids.ts";
import { random } from "../core/random.ts";
import { exitWith, type Init, note, readInit, startProgram } from "./host-process.ts";
import type { Message } from "./message.ts";
import type { NodeRuntime, Output } from "./node-runtime.ts";
import type { NodeSettings } from "./node-settings.ts";
import type { ProgramFactory } from "./program.ts";
import { ClientConnections } from "./tcp-clients.ts";
import { IncomingConnections } from "./tcp-incoming.ts";
import { PeerLink } from "./tcp-link.ts";
import { listen } from "./tcp-listen.ts";
import { unacknowledgedBytes } from "./tcp-unacknowledged.ts";

type TcpSettings = NonNullable<NodeSettings["tcp"]>;

/**
 * Runs a node program in this process, with JSON lines over TCP. Client requests, starting with `init`, arrive on the
 * client port on all addresses. Peer messages arrive on the peer port on the node's own address. Each direction between
 * two nodes has its own connection, opened by the sender. The log goes to stderr. Exit codes: 0 on SIGTERM, 1 if a
 * handler throws or the disk fails, 254 for invalid settings, and 255 if the node cannot listen.
 */
export function hostOnTcp(
  createProgram: ProgramFactory,
  settings: NodeSettings,
  tcp: TcpSettings,
): void {
  // PID 1 in a container ignores signals for which it has no handler.
  process.on("SIGTERM", () => process.exit(0));
  new TcpHost(createProgram, settings, tcp).open().catch(exitWith);
}

class TcpHost {
  readonly #createProgram: ProgramFactory;
  readonly #settings: NodeSettings;
  readonly #tcp: TcpSettings;
  readonly #clients = new ClientConnections((message) => this.#receive(message), note);
  readonly #links = new Map<NodeId, PeerLink>();
  readonly #unknownDestinations = new Set<string>();
  #init: Init | null = null;
  #runtime: NodeRuntime | null = null;

  constructor(createProgram: ProgramFactory, settings: NodeSettings, tcp: TcpSettings) {
    this.#createProgram = createProgram;
    this.#settings = settings;
    this.#tcp = tcp;
  }

  open(): Promise<void> {
    const spec = { port: this.#tcp.clientPort, host: null, purpose: "clients" };
    return listen(spec, this.#clients.accept);
  }

  #receive(message: Message): void {
    if (this.#runtime) this.#runtime.deliver(message);
    else if (this.#init)
      note("message-before-start", { type: message.body.type, src: message.src });
    else {
      this.#init = readInit(message);
      if (this.#init) this.#join(this.#init).catch(exitWith);
    }
  }

  async #join(init: Init): Promise<void> {
    const { self, nodes } = init;
    const { peerPort: port, hosts } = this.#tcp;
    const peers = nodes.filter((node) => node !== self);
    for (const peer of peers) {
      const stream = random(this.#settings.seed, "retry", self, peer);
      const host = hostOf(peer, hosts);
      this.#links.set(peer, new PeerLink({ self, peer, host, port, random: stream, note }));
    }
    watchForStalls(this.#links);
    const incoming = new IncomingConnections({
      peers,
      onMessage: (message) => this.#runtime?.deliver(message),
      note,
    });
    await listen({ port, host: hostOf(self, hosts), purpose: "peers" }, incoming.accept);
    const flush = (outputs: readonly Output[]): void => this.#flush(self, outputs);
    this.#runtime = startProgram(this.#createProgram, init, this.#settings, flush);
  }

  #flush(self: NodeId, outputs: readonly Output[]): void {
    const toPeers = new Map<PeerLink, string[]>();
    const toClients: Output[] = [];
    for (const output of outputs) {
      const { dest, line } = output;
      const link = this.#links.get(dest);
      if (link) push(toPeers, link, line);
      else if (dest === self) setImmediate(() => this.#runtime?.deliver(JSON.parse(line)));
      else toClients.push(output);
    }
    for (const [link, lines] of toPeers) link.send(lines);
    for (const dest of this.#clients.send(toClients)) this.#reportUnknown(self, dest);
  }

  /** Reports an unknown destination as an incident, once per destination. */
  #reportUnknown(self: NodeId, destination: string): void {
    if (this.#unknownDestinations.has(destination)) return;
    const kind = "unknown-destination";
    const body = { type: "faultline.incident", kind, destination };
    const reported = this.#clients.broadcast(
      JSON.stringify({ src: self, dest: "faultline", body }),
    );
    if (!reported) return;
    this.#unknownDestinations.add(destination);
    note(kind, { destination });
  }
}

function hostOf(node: NodeId, hosts: TcpSettings["hosts"]): string {
  const host = hosts[node];
  if (host !== undefined) return host;
  throw new UsageError(`FAULTLINE_NODE: tcp.hosts has no address for '${node}'.`, {
    hint: `Add '${node}', which the \`init\` message lists. Current entries: ${Object.keys(hosts).join(", ") || "none"}.`,
  });
}

function push<K>(lists: Map<K, string[]>, key: K, line: string): void {
  const list = lists.get(key);
  if (list) list.push(line);
  else lists.set(key, [line]);
}

const STALL_CHECK_MS = 1_000;

/**
 * Reconnects links whose data has gone unacknowledged for two to three seconds, or for longer if the link's last stall
 * turned out to be only slowness. The kernel doubles its retransmission timeout after each loss, up to two minutes, so
 * after an 8 s partition an established connection stays silent for another 5 s while a new one works immediately. This
 * checks TCP acknowledgments rather than replies from the peer, because a paused or slow peer is no reason to
 * reconnect, and its kernel keeps acknowledging.
 */
function watchForStalls(links: ReadonlyMap<NodeId, PeerLink>): void {
  setInterval(() => {
    const busy = [...links.values()].filter((link) => link.mayBeWaiting());
    if (busy.length === 0) return;
    const unacknowledged = unacknowledgedBytes();
    for (const link of busy) link.check(unacknowledged);
  }, STALL_CHECK_MS);
}
