import { z } from "zod";
import type { Client, Session } from "../../harness/client/client.ts";
import {
  completionOfErrorReply,
  completionOfThrown,
  errorMeaning,
  UnusableResult,
} from "../../harness/client/outcomes.ts";
import type { Completion, Invocation } from "../../harness/core/history/op.ts";
import type { NodeId } from "../../harness/core/ids.ts";
import type { JsonObject } from "../../harness/core/values/json.ts";
import type { Body } from "../../harness/node/message.ts";
import { orEmpty } from "../or-empty.ts";

/** The errors that recipes expect and handle. */
const EXPECTED = ["key-does-not-exist", "precondition-failed", "key-already-exists"];

const pathsSchema = orEmpty(
  z.array(z.string()).refine((it) => new Set(it).size === it.length),
  [],
);
/** The fields that recipes read from the reply to each request. */
const REPLIES: Readonly<Record<string, z.ZodObject>> = {
  connect: z.object({ session: z.number() }),
  create: z.object({ path: z.string() }),
  children: z.object({ children: pathsSchema }),
  get: z.object({ version: z.number() }),
};
const changedSchema = z.array(z.string()).nullish();

/** An unexpected error reply, which aborts the recipe. */
export class Refused extends Error {
  readonly reply: Body;

  constructor(reply: Body) {
    super(String(reply.text));
    this.reply = reply;
  }
}

/** A client of a znode service. Its session stays alive as long as it sends requests. */
export class ZnodeClient {
  readonly #connection: Session;
  readonly #home: NodeId;
  readonly #timeoutMs: number;
  #session: number | null = null;
  /** Watched znodes that have changed since they were read. */
  readonly changed = new Set<string>();

  constructor(connection: Session, home: NodeId, timeoutMs: number) {
    this.#connection = connection;
    this.#home = home;
    this.#timeoutMs = timeoutMs;
  }

  /** `refusal` is the name of an expected error, or null. @throws Refused for any other error, and UnusableResult. */
  async try(request: Body): Promise<{ readonly reply: Body; readonly refusal: string | null }> {
    const session = this.#session === null ? {} : { session: this.#session };
    const reply = await this.#connection.call(
      this.#home,
      { ...request, ...session },
      this.#timeoutMs,
    );
    const changed = changedSchema.safeParse(reply.changed);
    const fields = (reply.type !== "error" && REPLIES[request.type]?.safeParse(reply)) || null;
    if (!changed.success || fields?.success === false)
      throw new UnusableResult(`the reply to '${request.type}' is ${JSON.stringify(reply)}`);
    for (const path of changed.data ?? []) this.changed.add(path);
    if (reply.type !== "error")
      return { reply: { ...reply, ...(fields?.data as JsonObject) }, refusal: null };
    const { name } = errorMeaning(reply.code);
    if (EXPECTED.includes(name)) return { reply, refusal: name };
    throw new Refused(reply);
  }

  /** Like `try`, but throws on every error. */
  async ask(request: Body): Promise<Body> {
    const { refusal, reply } = await this.try(request);
    if (refusal !== null) throw new Refused(reply);
    return reply;
  }

  /** Creates an ephemeral, sequential znode under `parent`, and returns its path. */
  async createOwn(parent: string): Promise<string> {
    // The first client to get here creates the parent.
    await this.try({ type: "create", path: parent });
    for (let hasTried = false; ; hasTried = true) {
      this.#session ??= Number((await this.ask({ type: "connect" })).session);
      const path = `${parent}/n-`;
      const own = { type: "create", path, ephemeral: true, sequential: true };
      const { refusal, reply } = await this.try(own);
      if (refusal === null) return String(reply.path);
      // The session expired because the client was idle for too long.
      this.#session = null;
      if (hasTried) throw new Refused(reply);
    }
  }

  /** Stops using the session, so that it expires along with its ephemeral znodes. */
  abandon(): void {
    this.#session = null;
  }
}

/** @param changesState whether an operation may have taken effect although it did not complete. */
export function recipeClient(
  { close }: Pick<Session, "close">,
  home: NodeId,
  changesState: (f: string) => boolean,
  invoke: (op: Invocation) => Promise<Completion>,
): Client {
  return {
    async invoke(op) {
      try {
        return { ...(await invoke(op)), node: home };
      } catch (thrown) {
        const end =
          thrown instanceof Refused
            ? completionOfErrorReply(thrown.reply, changesState(op.f))
            : completionOfThrown(thrown, changesState(op.f));
        return { ...end, node: home };
      }
    },
    close,
  };
}
