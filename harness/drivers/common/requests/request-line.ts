import type { Readable, Writable } from "node:stream";
import { finished } from "node:stream/promises";
import { z } from "zod";
import { HarnessError } from "../../../core/errors.ts";
import { type Json, tryParseJson } from "../../../core/values/json.ts";
import { eachLine } from "../../../node/line-splitter.ts";
import { within } from "../within.ts";
import { type Reply, replySchema } from "./reply.ts";

/** The standard streams of a helper process or container (see `docker/helper-container.ts`). */
export interface HelperStreams {
  readonly input: Writable;
  readonly output: Readable;
  readonly errors: Readable;
}

export interface HelperOptions {
  /** The helper's name in error messages, such as `The network agent of n1`. */
  readonly name: string;
  /** The response timeout. */
  readonly deadlineMs: number;
  /** What to do when the helper fails. Default: a hint about Docker. */
  readonly hint?: string;
}

interface Request {
  readonly id: number;
  readonly op: string;
  readonly node?: string;
}
type WithoutId<R> = R extends unknown ? Omit<R, "id"> : never;

interface Pending {
  readonly resolve: (result: Json) => void;
  readonly reject: (error: HarnessError) => void;
}

const STDERR_TAIL_CHARS = 4000;

/**
 * The controller's connection to a helper program. Each line is one JSON object. A reply carries the id of its request,
 * and replies can arrive out of order.
 */
export class RequestLine<R extends Request> {
  /** Resolves when the helper's output closes, for any reason. */
  readonly ended: Promise<void>;
  readonly #streams: HelperStreams;
  readonly #options: HelperOptions;
  readonly #pending = new Map<number, Pending>();
  #nextId = 1;
  #stderr = "";
  #end: string | null = null;

  constructor(streams: HelperStreams, options: HelperOptions) {
    const { errors, input, output } = streams;
    this.#streams = streams;
    this.#options = options;
    eachLine(output, (text) => this.#onLine(text));
    errors.setEncoding("utf8").on("data", (chunk: string) => {
      this.#stderr = (this.#stderr + chunk).slice(-STDERR_TAIL_CHARS);
    });
    const lose = (error: Error): void => this.#finish(`disconnected: ${error.message}`);
    this.ended = finished(output, { writable: false }).then(() => this.#finish("exited"), lose);
    input.on("error", lose);
    errors.on("error", () => {});
  }

  /*   * @param extraMs the time that the requested work may take, in addition to the response timeout.
   * @throws HarnessError if the helper has exited, times out or reports a failure.
   */
  async ask<T>(schema: z.ZodType<T>, request: WithoutId<R>, extraMs = 0): Promise<T> {
    if (this.#end !== null) throw this.#error(this.#end);
    const id = this.#nextId++;
    const reply = new Promise<Json>((resolve, reject) => {
      this.#pending.set(id, { resolve, reject });
    });
    this.#streams.input.write(`${JSON.stringify({ id, ...request })}\n`);
    const timeoutMs = extraMs + this.#options.deadlineMs;
    try {
      const result = await within(timeoutMs, reply, () => {
        const { op, node } = request as Omit<Request, "id">;
        const what = node === undefined ? `'${op}'` : `'${op}' for ${node}`;
        throw this.#error(`did not respond to ${what} within ${timeoutMs} ms`);
      });
      return this.#parseResult(schema, result);
    } finally {
      this.#pending.delete(id);
    }
  }

  /** Closes the helper's input, which makes it clean up and exit. Never throws. */
  close(): void {
    this.#streams.input.end();
  }

  #onLine(text: string): void {
    const reply = parseReply(text);
    if (reply?.ok) this.#pending.get(reply.id)?.resolve(reply.result);
    else if (reply && reply.id !== null)
      this.#pending.get(reply.id)?.reject(this.#error(`reported an error: ${reply.error}`));
    else this.#finish(`violated the protocol: ${reply?.error ?? text.slice(0, 200)}`);
  }

  #finish(how: string): void {
    this.#end ??= how;
    for (const { reject } of this.#pending.values()) reject(this.#error(this.#end));
  }

  #parseResult<T>(schema: z.ZodType<T>, result: Json): T {
    const parsed = schema.safeParse(result);
    if (parsed.success) return parsed.data;
    const problem = z.prettifyError(parsed.error);
    throw new HarnessError(`${this.#options.name} sent a malformed response: ${problem}`, {
      hint: "Its image may be from another version of Faultline. Run `faultline doctor --fix` to build the images.",
    });
  }

  #error(how: string): HarnessError {
    const stderr = this.#stderr.trim();
    const tail = stderr === "" ? "" : `\nThe end of its stderr:\n${stderr}`;
    return new HarnessError(`${this.#options.name} ${how}.${tail}`, {
      hint:
        this.#options.hint ??
        "Run `faultline doctor` to see what this Docker daemon and its kernel support.",
    });
  }
}

function parseReply(text: string): Reply | null {
  return replySchema.safeParse(tryParseJson(text)).data ?? null;
}
