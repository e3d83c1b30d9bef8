import { z } from "zod";
import type { Client, Session } from "../../harness/client/client.ts";
import {
  completionOfFailure,
  completionOfThrown,
  isUnusable,
} from "../../harness/client/outcomes.ts";
import { UsageError } from "../../harness/core/errors.ts";
import type { Completion, Invocation } from "../../harness/core/history/op.ts";
import type { NodeId } from "../../harness/core/ids.ts";
import type { Body } from "../../harness/node/message.ts";
import { orEmpty } from "../or-empty.ts";

export interface LogClientOptions {
  readonly session: Session;
  readonly home: NodeId;
  readonly keys: readonly string[];
  readonly callTimeoutMs: number;
}

/** Polls from offset 0 are split, because one reply could exceed the 64 KiB line limit of Maelstrom's Go library. */
const PARTS = 5;

/** The next offset to poll in each log. */
type Offsets = Readonly<Record<string, number>>;

const offset = z.number().int();
const sendOk = z.object({ type: z.literal("send_ok"), offset });
const pollOk = z.object({
  type: z.literal("poll_ok"),
  msgs: orEmpty(z.record(z.string(), orEmpty(z.array(z.tuple([offset, z.json()])), [])), {}),
});
const listOk = z.object({
  type: z.literal("list_committed_offsets_ok"),
  offsets: orEmpty(z.record(z.string(), offset), {}),
});

/**
 * A client for Maelstrom's `kafka` protocol. As in Maelstrom, it starts at the committed offsets, continues from its
 * own position, and commits what it has polled.
 */
export function openLogClient(options: LogClientOptions): Client {
  return new LogClient(options);
}

class LogClient implements Client {
  readonly #options: LogClientOptions;
  #offsets: Offsets | null = null;
  /** The group of logs to poll next. After the last group, each poll covers all logs. */
  #part = PARTS;

  constructor(options: LogClientOptions) {
    this.#options = options;
  }

  async invoke(op: Invocation): Promise<Completion> {
    const { home: node } = this.#options;
    try {
      return { ...(await this.#execute(op)), node };
    } catch (thrown) {
      return { ...completionOfThrown(thrown, op.f === "send"), node };
    }
  }

  close(): void {
    this.#options.session.close();
  }

  #execute(op: Invocation): Promise<Completion> {
    switch (op.f) {
      case "send":
        return this.#send(op);
      case "poll":
        return this.#poll();
      case "assign":
        return this.#assign(op.value === "start");
      default:
        throw new UsageError(`The kafka workload does not know the operation '${op.f}'`);
    }
  }

  async #send({ key, value: msg }: Invocation): Promise<Completion> {
    const reply = await this.#call({ type: "send", key: String(key), msg });
    const ok = sendOk.safeParse(reply);
    return ok.success
      ? { type: "ok", value: [ok.data.offset, msg] }
      : completionOfFailure(reply, true);
  }

  async #poll(): Promise<Completion> {
    if (this.#offsets === null) {
      const assigned = await this.#assign(false);
      if (assigned.type !== "ok") return assigned;
    }
    const offsets = this.#offsets ?? {};
    const from = this.#part < PARTS ? partOf(offsets, this.#part++) : offsets;
    const reply = await this.#call({ type: "poll", offsets: from });
    const ok = pollOk.safeParse(reply);
    if (!ok.success) return completionOfFailure(reply, false);
    const { msgs } = ok.data;
    const polled = Object.entries(msgs).flatMap(([key, pairs]) =>
      pairs.length === 0 ? [] : [[key, Math.max(...pairs.map(([at]) => at))] as const],
    );
    const next = polled.map(([key, last]) => [key, Math.max(from[key] ?? 0, last + 1)]);
    this.#offsets = { ...offsets, ...Object.fromEntries(next) };
    const failure = polled.length > 0 ? await this.#commit(Object.fromEntries(polled)) : null;
    if (failure && isUnusable(failure)) return failure;
    return { type: "ok", value: { from, msgs } };
  }

  /** A failed commit does not affect the result of the poll. */
  async #commit(offsets: Offsets): Promise<Completion | null> {
    try {
      const reply = await this.#call({ type: "commit_offsets", offsets });
      return reply.type === "commit_offsets_ok" ? null : completionOfFailure(reply, false);
    } catch (thrown) {
      return completionOfThrown(thrown, false);
    }
  }

  async #assign(fromStart: boolean): Promise<Completion> {
    const { keys } = this.#options;
    if (fromStart) {
      this.#offsets = Object.fromEntries(keys.map((key) => [key, 0]));
      this.#part = 0;
      return { type: "ok" };
    }
    const reply = await this.#call({ type: "list_committed_offsets", keys });
    const ok = listOk.safeParse(reply);
    if (!ok.success) return completionOfFailure(reply, false);
    const { offsets } = ok.data;
    const own = this.#offsets;
    this.#offsets = Object.fromEntries(keys.map((key) => [key, own?.[key] ?? offsets[key] ?? 0]));
    return { type: "ok" };
  }

  #call(request: Body): Promise<Body> {
    const { callTimeoutMs, home, session } = this.#options;
    return session.call(home, request, callTimeoutMs);
  }
}

function partOf(offsets: Offsets, part: number): Offsets {
  return Object.fromEntries(Object.entries(offsets).filter((_, at) => at % PARTS === part));
}
