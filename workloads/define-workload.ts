import type { Checker } from "../harness/checkers/checker.ts";
import type { Client } from "../harness/client/client.ts";
import {
  completionOfErrorReply,
  completionOfMalformedReply,
  completionOfThrown,
} from "../harness/client/outcomes.ts";
import type { PromisedModel } from "../harness/core/consistency.ts";
import type { Json } from "../harness/core/json.ts";
import { type Random, random } from "../harness/core/random.ts";
import type { OpTemplate } from "../harness/generator/generator.ts";
import {
  clients,
  concat,
  eachThread,
  emit,
  emitEach,
  untilOk,
} from "../harness/generator/index.ts";
import type { Body } from "../harness/node/message.ts";
import type { Workload } from "./workload.ts";

/** One type of request that clients send. */
export interface Request {
  /** Generates the argument of each request. `count` is the number of requests so far. Default: no argument. */
  readonly argument?: (draw: Random, count: number) => Json;
  /** Whether the request is read-only, so that a timeout is a `fail` and not an `info`. Default: false. */
  readonly isRead?: boolean;
  /** Relative frequency, as an integer. Default: 1. */
  readonly weight?: number;
  /** Builds the fields of the message from the argument. Default: `{ value: argument }`. */
  readonly fields?: (value: Json) => Readonly<Record<string, Json>>;
  /** Extracts the result from a reply, or returns undefined if it is malformed. Default: the field `value`. */
  readonly answer?: (reply: Body) => Json | undefined;
}

/** A workload defined by the requests that its clients send. */
export interface WorkloadOfRequests {
  readonly name: string;
  readonly summary?: string;
  /** By message type, which is also the method name of a server's client. A function is short for `{ argument }`. */
  readonly requests: Readonly<Record<string, Request | NonNullable<Request["argument"]>>>;
  /** Requests that each client sends in order after all faults are healed. Each is retried until it succeeds. */
  readonly atTheEnd?: readonly string[];
  /** The checkers to run on the history. */
  readonly checkers:
    | readonly Checker[]
    | ((claimed: readonly PromisedModel[] | null) => readonly Checker[]);
}

/**
 * Builds a workload from its requests. A full {@link Workload}, with its own generator and client, is returned as is.
 */
export function defineWorkload(definition: Workload | WorkloadOfRequests): Workload {
  if ("openClient" in definition) return definition;
  const { atTheEnd = [], checkers, name, summary = "custom workload" } = definition;
  const requests = new Map(
    Object.entries(definition.requests).map(([f, it]): [string, Request] => [
      f,
      typeof it === "function" ? { argument: it } : it,
    ]),
  );
  const weightedNames = [...requests].flatMap(([f, { weight = 1 }]) =>
    Array<string>(weight).fill(f),
  );
  const draw = (f: string, stream: Random, count: number): OpTemplate => ({
    f,
    value: requests.get(f)?.argument?.(stream, count) ?? null,
  });
  return {
    name,
    aliases: [],
    summary,
    requests: [...requests.keys()],
    generator: ({ seed }) =>
      clients(
        emitEach((count) => {
          const stream = random(seed, "request", count);
          return draw(weightedNames[stream.below(weightedNames.length)] as string, stream, count);
        }),
      ),
    finalGenerator: ({ seed }) =>
      atTheEnd.length === 0
        ? null
        : clients(
            eachThread(
              concat(...atTheEnd.map((f) => untilOk(emit(draw(f, random(seed, "end", f), 0))))),
            ),
          ),
    demands: (client, { seed }, attempt) =>
      [...requests.keys()].map((f) => draw(f, random(seed, "demand", client, attempt, f), attempt)),
    openClient: (session, node, { callTimeoutMs }): Client => ({
      async invoke({ f, value }) {
        const { answer = valueOfReply, fields = asValue, isRead = false } = requests.get(f) ?? {};
        const changesState = !isRead;
        try {
          const reply = await session.call(node, { type: f, ...fields(value) }, callTimeoutMs);
          if (reply.type === "error")
            return { ...completionOfErrorReply(reply, changesState), node };
          const result = reply.type === `${f}_ok` ? answer(reply) : undefined;
          if (result === undefined)
            return { ...completionOfMalformedReply(reply, changesState), node };
          return { type: "ok", value: result, node };
        } catch (thrown) {
          return { ...completionOfThrown(thrown, changesState), node };
        }
      },
      close: () => session.close(),
    }),
    checkers: (claimed) => (typeof checkers === "function" ? checkers(claimed) : checkers),
  };
}

function asValue(value: Json): Readonly<Record<string, Json>> {
  return { value };
}

function valueOfReply({ value = null }: Body): Json {
  return value;
}
