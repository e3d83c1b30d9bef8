import { basename } from "node:path";
import type { IoEvent, IoListener, IoTrap } from "../../cluster/cluster.ts";
import type { NodeId } from "../../core/ids.ts";
import type { IoHooks, Segment } from "../engine/incarnation.ts";
import type { Traffic } from "./text.ts";
import { TrafficReader } from "./traffic.ts";

const NAME_CHARS = 60;
const STATEMENT = /^(SELECT|INSERT|UPDATE|DELETE|WITH|CREATE|ALTER|DROP|LOCK|CALL|PREPARE)$/;
/** Bound values follow in brackets. */
const FIRST_STATEMENT = /^.*?(?= \[|;|$)/;
const FIRST_WORD = /\b(?!id\b)[a-z][\w:.-]*/i;
/** The type of an HTTP message says enough. */
const HTTP = /^\d{3}$| \//;

export interface IoHost {
  /** Whether the node runs a Node.js program that is ready. Other nodes are seen only when they write to one. */
  isWatched(node: NodeId): boolean;
  /** Ends the node's process in the middle of its event. */
  halt(node: NodeId, how: NonNullable<IoTrap["halt"]>): void;
  /** Runs `run` as the next event of the controller. */
  notify(run: () => void): void;
}

/** Names the socket writes and file changes of Node.js programs, and stops at those that a listener traps. */
export class IoEvents implements IoHooks {
  readonly listeners: IoListener[] = [];
  readonly #host: IoHost;
  readonly #reader = new TrafficReader();
  /** The traps whose write has not been sent yet, by connection and sender. */
  readonly #unsent = new Map<string, IoTrap>();
  /** The site of a program's latest write to each connection. */
  readonly #requests = new Map<number, string>();
  readonly #inFlight = new WeakMap<Segment, IoTrap>();

  constructor(host: IoHost) {
    this.#host = host;
  }

  get isActive(): boolean {
    return this.listeners.length > 0;
  }

  /** @param isFirst whether this is the event's first write to the connection. Later ones travel with it. */
  onWrite(segment: Segment, isFirst: boolean): void {
    const traffic = this.#reader.read(segment);
    const { connection, from } = segment;
    if (!isFirst) return;
    const event = this.#eventOf(segment, traffic);
    const trap = event && this.#trapAt(event);
    if (trap?.when === "before") this.#spring(from, trap);
    else if (trap) this.#unsent.set(`${connection} ${from}`, trap);
  }

  /** A fault after a write waits until the peer has read it. Otherwise the fault could discard the write. */
  onSent(segment: Segment): ReturnType<IoHooks["onSent"]> {
    if (this.#unsent.size === 0) return null;
    const key = `${segment.connection} ${segment.from}`;
    const trap = this.#unsent.get(key);
    if (!this.#unsent.delete(key) || !trap) return null;
    const { length } = segment.data;
    const bytes = Math.max(1, Math.floor((length * (trap.percent ?? 100)) / 100));
    if (bytes < length) return { bytes, onRead: () => this.#host.notify(trap.onReached) };
    this.#inFlight.set(segment, trap);
    return null;
  }

  onReceived(segment: Segment): void {
    const trap = this.#inFlight.get(segment);
    if (trap) this.#host.notify(trap.onReached);
  }

  /** Runs a system call that changes a file. @throws Error, without the change, if a trap halts the node before it. */
  onFile<T>(node: NodeId, call: string, path: string, change: () => T): T {
    if (!this.isActive || !this.#host.isWatched(node)) return change();
    const name = `disk: ${call} ${withoutValues(basename(path))}`;
    const trap = this.#trapAt({ node, name, peer: null });
    if (trap?.when === "before") {
      this.#spring(node, trap);
      if (trap.halt) throw new Error("the process has exited");
    }
    try {
      return change();
    } finally {
      if (trap?.when === "after") this.#spring(node, trap);
    }
  }

  #eventOf({ connection, from: node, to: peer }: Segment, traffic: Traffic): IoEvent | null {
    if (this.#host.isWatched(node)) {
      if (traffic.type === null) return null;
      const site = siteOf(traffic);
      this.#requests.set(connection, site);
      return { node, peer, name: `${roleOf(peer)}: ${site}` };
    }
    if (!this.#host.isWatched(peer)) return null;
    const request = this.#requests.get(connection);
    const name = `${roleOf(peer)}: ${request ? `response to ${request}` : "message"}`;
    return { node, peer, name, isFromServer: true };
  }

  /** The first trap wins, so that two faults never claim one event. */
  #trapAt(event: IoEvent): IoTrap | null {
    for (const listener of this.listeners) {
      const trap = listener(event);
      if (trap) return trap;
    }
    return null;
  }

  #spring(node: NodeId, { halt, onReached }: IoTrap): void {
    if (halt) this.#host.halt(node, halt);
    this.#host.notify(onReached);
  }
}

/** What the messages from one place in a program have in common. Unlike a stack trace, it survives edits that move lines. */
function siteOf({ detail, type }: Traffic): string {
  if (HTTP.test(`${type}`)) return `${type}`;
  // A script is sent once as text, and then by its hash.
  if (type?.startsWith("EVAL")) return `EVAL ${/^(?:"[^"]*"|\w{7})/.exec(detail)?.[0]}`;
  const part = STATEMENT.test(`${type}`) ? FIRST_STATEMENT : FIRST_WORD;
  const [, firstByte] = /^<(..)/.exec(detail) ?? [];
  const content = firstByte ?? withoutValues(part.exec(detail)?.[0] ?? "");
  return `${type} ${content}`.slice(0, NAME_CHARS).trim();
}

/** Replaces strings in single quotes, and words with digits, which are mostly ids. */
function withoutValues(text: string): string {
  return text.replace(/'[^']*'?|[\w$-]*\d[\w-]*/g, "*");
}

function roleOf(node: string): string {
  return node.replace(/\d+$/, "");
}
