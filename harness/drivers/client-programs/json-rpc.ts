import { z } from "zod";
import { DefiniteFailure } from "../../cluster/server/server-client.ts";
import { oneLine } from "../../core/text/visible.ts";
import { type Json, membersOf, tryParseJson } from "../../core/values/json.ts";
import { hideLongIntegers, jsonWithBigints } from "../../core/values/long-integers.ts";
import { LINE_LIMIT_CHARS, LineSplitter } from "../../node/line-splitter.ts";

const SHOWN_CHARACTERS = 200;
const METHOD_NOT_FOUND = -32_601;
/** A program that never flushes still writes when its buffer is full, but then at least this many responses at once. */
const FULL_BUFFER_RESPONSES = 20;

const errorSchema = z.object({
  code: z.unknown().optional(),
  message: z.string(),
  data: z.preprocess(
    (it) => membersOf(it as Json),
    z.object({
      definite: z.boolean().nullish(),
      served: z.boolean().nullish(),
      leader: z.union([z.string(), z.number().transform(String)]).nullish(),
    }),
  ),
});

interface Pending {
  readonly line: string;
  resolve(result: Json): void;
  reject(error: Error): void;
}

export interface RpcPeer {
  write(text: string): void;
  /** Called whenever the program shows that it flushes its responses. */
  onFlush(): void;
  /** @param problem what the program did wrong and how to fix it, as a sentence without its subject. */
  onProblem(problem: string): void;
}

/** Faultline's side of the JSON-RPC conversation with one process. */
export class JsonRpc {
  readonly #peer: RpcPeer;
  readonly #pending = new Map<unknown, Pending>();
  readonly #lines = new LineSplitter((line, number) => this.#onLine(line, number));
  #lastId = 0;

  constructor(peer: RpcPeer) {
    this.#peer = peer;
  }

  /** Has no timeout, because the run has one for each operation, and a late response is still valid. */
  call(method: string, params: Json): Promise<Json> {
    const id = ++this.#lastId;
    const line = jsonWithBigints({ jsonrpc: "2.0", id, method, params });
    return new Promise((resolve, reject) => {
      this.#pending.set(id, { line, resolve, reject });
      this.#peer.write(`${line}\n`);
    });
  }

  notify(method: string, params: Json): void {
    this.#peer.write(`${JSON.stringify({ jsonrpc: "2.0", method, params })}\n`);
  }

  receive(chunk: string): void {
    const before = this.#pending.size;
    this.#lines.push(chunk);
    const count = before - this.#pending.size;
    if (count > 0 && count < FULL_BUFFER_RESPONSES) this.#peer.onFlush();
  }

  /** Reports the oldest request without a response, if there is one. */
  reportSilence(): void {
    const [oldest] = this.#pending.values();
    if (oldest === undefined) return;
    const { rest } = this.#lines;
    this.#peer.onProblem(
      rest === ""
        ? `does not respond to ${shown(oldest.line)}\nFlush stdout after each response, as with print(line, flush=True). If it does, check that it reaches its node`
        : `wrote a line that never ends: ${shown(rest)}\nEnd each response with a newline, and then flush stdout`,
    );
  }

  /** Gives all pending requests an unknown outcome. */
  abandon(why: string): void {
    for (const { reject } of this.#pending.values()) reject(new Error(why));
    this.#pending.clear();
  }

  #onLine(line: string, number: number): void {
    const complain = (what: string, fix: string): void =>
      this.#peer.onProblem(`wrote ${what} on line ${number} of stdout: ${shown(line)}\n${fix}`);
    // The splitter passes on the start of an overlong line before that line ends.
    if (number > this.#lines.lineCount || line.length > LINE_LIMIT_CHARS)
      complain(
        `more than the limit of ${LINE_LIMIT_CHARS / 1024 ** 2} MiB`,
        "End each response with a newline, and return less data",
      );
    else {
      const mistake = this.#settle(line);
      if (mistake) complain(...mistake);
    }
  }

  #settle(line: string): readonly [what: string, fix: string] | null {
    const {
      error = null,
      id,
      jsonrpc,
      result,
    } = membersOf(tryParseJson(hideLongIntegers(line, "")));
    if (id === undefined && jsonrpc === undefined)
      return ["stray output", "Write one JSON-RPC response on each line, and log to stderr"];
    const pending = this.#pending.get(id);
    if (pending === undefined)
      return [
        `the unknown id ${shown(JSON.stringify(id ?? null))}`,
        "Respond once to each request, with its id as a number. Do not respond to close, which has no id",
      ];
    if (error !== null) {
      const parsed = errorSchema.safeParse({ data: null, ...membersOf(error) }).data;
      if (parsed === undefined)
        return [
          "an invalid error",
          'Write "error":{"code":1,"message":"why"}. Add "data":{"definite":true} to it if the request had no effect',
        ];
      if (parsed.code === METHOD_NOT_FOUND)
        return [
          '"method not found"',
          `Implement the method of ${shown(pending.line)}, or remove it from methods`,
        ];
      pending.reject(errorOf(parsed));
    } else if (result !== undefined) pending.resolve(result);
    else
      return [
        "neither a result nor an error",
        'Always write "result", even if it is null, false or 0',
      ];
    this.#pending.delete(id);
    return null;
  }
}

function errorOf({ data, message }: z.output<typeof errorSchema>): Error {
  if (!data.definite) return new Error(message);
  return new DefiniteFailure(message, { served: data.served ?? undefined, leader: data.leader });
}

function shown(line: string): string {
  return oneLine(line.slice(0, 2 * SHOWN_CHARACTERS), SHOWN_CHARACTERS);
}
