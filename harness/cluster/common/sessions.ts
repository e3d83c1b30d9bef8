import { CallTimeout, NodeUnreachable, type Session } from "../../client/client.ts";
import { type NodeId, NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { Alarm } from "../../core/time/alarm.ts";
import type { Clock } from "../../core/time/clock.ts";
import { exactBody } from "../../core/values/long-integers.ts";
import { copyJson } from "../../node/copy-json.ts";
import type { Body, Message } from "../../node/message.ts";

/** Sends a message to a node and takes ownership of it. Returns false if it definitely will not arrive. */
export type Submit = (node: NodeId, message: Message) => boolean;

interface OpenCall {
  readonly id: number;
  readonly node: NodeId;
  /** Whether only the called node may respond. */
  readonly own: boolean;
  readonly type: string;
  readonly startNs: TimeNs;
  readonly deadlineNs: TimeNs;
  readonly resolve: (reply: Body) => void;
  readonly reject: (failure: CallTimeout) => void;
}

/** How many calls are remembered after their timeout. */
const MAX_TIMED_OUT = 1_000;

type Writable<T> = { -readonly [K in keyof T]: T[K] };

export interface SessionsOptions {
  /** Called when a call to this node times out. */
  readonly onLate?: (node: NodeId) => void;
}

/** All clients of a cluster, by client id. */
export class Sessions {
  readonly #clock: Clock;
  readonly #submit: Submit;
  readonly #onLate: (node: NodeId) => void;
  readonly #open = new Map<string, CallTable>();
  /** By client and message id, oldest first. */
  readonly #timedOut = new Map<string, CallTimeout>();
  /** A single timer for the deadlines of all calls. */
  readonly #alarm: Alarm;
  #nextClient = 0;
  /** Counts late replies, replies to closed clients, and unsolicited messages. */
  unmatchedCount = 0;

  constructor(clock: Clock, submit: Submit, { onLate = () => {} }: SessionsOptions = {}) {
    this.#clock = clock;
    this.#submit = submit;
    this.#onLate = onLate;
    this.#alarm = new Alarm(clock, (now) => this.#endLate(now));
  }

  open(): Session {
    const id = `c${this.#nextClient++}`;
    const calls = new CallTable(id, this.#clock, this.#alarm, this.#submit);
    this.#open.set(id, calls);
    return {
      id,
      call: (node, body, timeoutMs, msgId, own) =>
        this.#open.has(id)
          ? calls.call(node, body, timeoutMs, msgId, own)
          : Promise.reject(new NodeUnreachable(node, "the session is closed")),
      close: () => {
        this.#open.delete(id);
        calls.abandon(() => true);
      },
    };
  }

  /** Delivers a message to a client. Returns false if that client never existed. `line` is the raw text, if any. */
  deliver(message: Message, line = ""): boolean {
    const calls = this.#open.get(message.dest);
    if (!calls?.settle(message, line)) {
      if (!calls && !this.#wasOpen(message.dest)) return false;
      this.unmatchedCount++;
      const key = `${message.dest} ${message.body.in_reply_to}`;
      this.#timedOut.get(key)?.onLateReply?.(message.body);
      this.#timedOut.delete(key);
    }
    return true;
  }

  /** Fails all pending calls to a node that can no longer respond. */
  nodeGone(node: NodeId): void {
    for (const calls of this.#open.values()) calls.abandon((call) => call.node === node);
  }

  /** The types of the requests that this node has not responded to yet. */
  openTypes(node: NodeId): ReadonlySet<string> {
    return new Set([...this.#open.values()].flatMap((calls) => calls.openTypes(node)));
  }

  closeAll(): void {
    for (const calls of this.#open.values()) calls.abandon(() => true);
    this.#open.clear();
    this.#timedOut.clear();
    this.#alarm.clear();
  }

  /** Fails expired calls. Returns the next deadline, or null if no call is pending. */
  #endLate(now: TimeNs): TimeNs | null {
    let next = Number.POSITIVE_INFINITY;
    for (const [client, calls] of this.#open) {
      for (const { id, node, timeout } of calls.abandon(({ deadlineNs }) => deadlineNs <= now)) {
        this.#onLate(node);
        this.#timedOut.set(`${client} ${id}`, timeout);
        const [oldest = ""] = this.#timedOut.keys();
        if (this.#timedOut.size > MAX_TIMED_OUT) this.#timedOut.delete(oldest);
      }
      next = Math.min(next, calls.nextDeadlineNs());
    }
    return next === Number.POSITIVE_INFINITY ? null : next;
  }

  #wasOpen(client: string): boolean {
    const number = /^c(0|[1-9]\d*)$/.exec(client)?.[1];
    return number !== undefined && Number(number) < this.#nextClient;
  }
}

/** One client's pending calls. There is usually just one, so a list is faster than a Map, which shrinks on delete. */
class CallTable {
  readonly #client: string;
  readonly #clock: Clock;
  readonly #alarm: Alarm;
  readonly #submit: Submit;
  #calls: OpenCall[] = [];
  #nextId = 1;

  constructor(client: string, clock: Clock, alarm: Alarm, submit: Submit) {
    this.#client = client;
    this.#clock = clock;
    this.#alarm = alarm;
    this.#submit = submit;
  }

  call(
    node: NodeId,
    body: Body,
    timeoutMs: number,
    id = this.#nextId++,
    own = false,
  ): Promise<Body> {
    const startNs = this.#clock.now();
    const copy: Writable<Body> = copyJson(body);
    copy.msg_id = id;
    if (!this.#submit(node, { src: this.#client, dest: node, body: copy })) {
      const why = "it is down or has stopped reading its input";
      return Promise.reject(new NodeUnreachable(node, why));
    }
    const deadlineNs = startNs + timeoutMs * NS_PER_MS;
    this.#alarm.setFor(deadlineNs);
    return new Promise((resolve, reject) => {
      this.#calls.push({ id, node, own, type: body.type, startNs, deadlineNs, resolve, reject });
    });
  }

  /** Returns false if the message matches no pending call. */
  settle({ body, src }: Message, line: string): boolean {
    const call = this.#calls.find(
      ({ id, node, own }) => id === body.in_reply_to && (!own || node === src),
    );
    if (call === undefined) return false;
    const last = this.#calls.pop() as OpenCall;
    if (last !== call) this.#calls[this.#calls.indexOf(call)] = last;
    call.resolve(exactBody(body, line));
    return true;
  }

  openTypes(node: NodeId): readonly string[] {
    return this.#calls.filter((call) => call.node === node).map(({ type }) => type);
  }

  abandon(
    which: (call: OpenCall) => boolean,
  ): readonly { id: number; node: NodeId; timeout: CallTimeout }[] {
    const ended = this.#calls.filter(which);
    if (ended.length === 0) return [];
    this.#calls = this.#calls.filter((call) => !ended.includes(call));
    const now = this.#clock.now();
    return ended.map(({ id, node, type, startNs, deadlineNs, reject }) => {
      const waitedMs = Math.round((Math.min(now, deadlineNs) - startNs) / NS_PER_MS);
      const timeout = new CallTimeout(node, type, waitedMs);
      reject(timeout);
      return { id, node, timeout };
    });
  }

  /** Infinite if no call is pending. */
  nextDeadlineNs(): TimeNs {
    return this.#calls.reduce(
      (next, { deadlineNs }) => Math.min(next, deadlineNs),
      Number.POSITIVE_INFINITY,
    );
  }
}
