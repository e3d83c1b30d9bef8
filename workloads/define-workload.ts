import { type Exchange, homeClient } from "../harness/client/exchange.ts";
import {
  type OldRequestOptions,
  type OldWorkloadOptions,
  withCurrentNames,
} from "../harness/compat/old-names.ts";
import { UsageError } from "../harness/core/errors.ts";
import type { Invocation } from "../harness/core/history/op.ts";
import { type Random, random, type Seed } from "../harness/core/random.ts";
import { millisecondsOf } from "../harness/core/time/duration.ts";
import { meant, unknownName } from "../harness/core/unknown-name.ts";
import type { Json } from "../harness/core/values/json.ts";
import type { Checker } from "../harness/core/verdicts/checker.ts";
import type { Generator, OpTemplate } from "../harness/generator/generator.ts";
import {
  clients,
  concat,
  eachThread,
  emit,
  emitEach,
  untilOk,
} from "../harness/generator/index.ts";
import type { Body } from "../harness/node/message.ts";
import { awaitFinalState, type FinalCheck, finalChecker } from "./final-check.ts";
import { runningTest } from "./waiting.ts";
import type { Workload, WorkloadCalling } from "./workload.ts";

/** One type of request that clients send. */
export interface Request extends OldRequestOptions {
  /** Generates the argument of each request. `count` is the number of requests so far, and never repeats. Default: no argument. */
  readonly argument?: (draw: Random, count: number) => Json;
  /** Whether the request is read-only, so that a timeout is a `fail` and not an `info`. Default: false. */
  readonly isRead?: boolean;
  /** Relative frequency, as an integer. Default: 1. */
  readonly weight?: number;
  /** Builds the fields of the message from the argument. Default: `{ value: argument }`. */
  readonly fields?: (value: Json) => Readonly<Record<string, Json>>;
  /** Extracts the result from a reply, or returns undefined if it is malformed. Default: the field `value`. */
  readonly result?: (reply: Body) => Json | undefined;
}

/** A workload defined by the requests that its clients send. */
export interface WorkloadOfRequests<Method extends string = string, Final extends string = string>
  extends OldWorkloadOptions {
  readonly name: string;
  readonly summary?: string;
  /** By message type, which is also the method name of a server's client. A function is short for `{ argument }`. */
  readonly requests: Readonly<Record<Method, Request | NonNullable<Request["argument"]>>>;
  /** Requests that each client sends in order after all faults are healed. Each is retried until it succeeds. */
  readonly finalRequests?: readonly string[];
  /** Reads the system's state at the end, and checks it. */
  readonly finalCheck?: FinalCheck & { readonly request: Final };
  /** The checkers to run on the history. A run with neither checkers nor a final check is inconclusive. */
  readonly checkers?: readonly Checker[] | Workload["checkers"];
}

const OPTIONS = ["name", "summary", "requests", "finalRequests", "finalCheck", "checkers"];
const MAX_KEY_CHOICES = 1_000;
const FINAL_OPTIONS = ["request", "within", "check"];

/** Users take `count` for a unique id, so the requests that check recovery continue far beyond the workload's own. */
const FIRST_REQUIRED_COUNT = 10_000_000;

/**
 * Builds a workload from its requests. A full {@link Workload}, with its own generator and client, is returned as is.
 */
export function defineWorkload<Method extends string = string, Final extends string = never>(
  given: Workload | WorkloadOfRequests<Method, Final>,
): WorkloadCalling<NoInfer<Method | Final>> {
  if ("openClient" in given) return given;
  const definition: WorkloadOfRequests = withCurrentNames(given, "finalRequests");
  assertValid(definition);
  const { checkers = [], finalCheck, name, summary = "custom workload" } = definition;
  const finalRequest = finalCheck ? [finalCheck.request] : [];
  const finalRequests = [...new Set([...(definition.finalRequests ?? []), ...finalRequest])];
  const requests = new Map(
    Object.entries(definition.requests).map(([f, it]): [string, Request] => [
      f,
      typeof it === "function" ? { argument: it } : withCurrentNames(it, "result"),
    ]),
  );
  const weightedNames = [...requests].flatMap(([f, { weight = 1 }]) =>
    Array<string>(weight).fill(f),
  );
  const draw = (f: string, stream: Random, count: number): OpTemplate => ({
    f,
    value: requests.get(f)?.argument?.(stream, count) ?? null,
  });
  const awaited = finalCheck?.within === undefined ? null : finalCheck;
  const finalOperation = (f: string, seed: Seed): Generator => {
    const once = emit(draw(f, random(seed, "end", f), 0));
    return f === awaited?.request ? once : untilOk(once);
  };
  const exchangeOf = ({ f, value }: Invocation): Exchange => {
    const { fields = asValue, isRead = false, result = valueOfReply } = requests.get(f) ?? {};
    const changesState = !isRead && f !== finalCheck?.request;
    return { request: { type: f, ...fields(value) }, changesState, result };
  };
  const workload: Workload = {
    name,
    aliases: [],
    summary,
    requests: [...new Set([...requests.keys(), ...finalRequests])],
    generator: ({ burstSize = 1, seed }) =>
      clients(
        emitEach((count) => {
          const stream = random(seed, "request", count);
          const f = stream.pick(weightedNames);
          if (burstSize === 1) return draw(f, stream, count);
          const ofBurst = random(seed, "burst", Math.floor(count / burstSize));
          return draw(f, withFirstChoiceFrom(ofBurst, stream), count);
        }),
      ),
    finalGenerator: ({ seed }) =>
      finalRequests.length === 0
        ? null
        : clients(eachThread(concat(...finalRequests.map((f) => finalOperation(f, seed))))),
    waitingOperations: awaited ? [awaited.request] : [],
    requiredOperations(client, { concurrency, seed }, attempt) {
      const first = FIRST_REQUIRED_COUNT + (attempt * concurrency + client) * requests.size;
      return [...requests.keys()].map((f, at) =>
        draw(f, random(seed, "demand", client, attempt, f), first + at),
      );
    },
    openClient(session, home, options) {
      const client = homeClient(
        { session, home, callTimeoutMs: options.callTimeoutMs },
        exchangeOf,
      );
      return {
        ...client,
        invoke: (op) =>
          op.f === awaited?.request
            ? awaitFinalState(awaited, runningTest(options), () => client.invoke(op))
            : client.invoke(op),
      };
    },
    checkers: (claimed, settings) => [
      ...(typeof checkers === "function" ? checkers(claimed, settings) : checkers),
      ...(finalCheck ? [finalChecker(finalCheck)] : []),
    ],
  };
  // The earlier name is not enumerable, so that a copy can replace the member under either name.
  return Object.defineProperty(workload, "demands", { value: workload.requiredOperations });
}

/**
 * The first choice of an argument is usually its key, so all requests of a burst take that choice from one stream. A
 * choice among many values may be meant to be unique, and stays independent.
 */
function withFirstChoiceFrom(shared: Random, own: Random): Random {
  let isFirst = true;
  const among = (valueCount: number): Random => {
    if (!isFirst || valueCount > MAX_KEY_CHOICES) return own;
    isFirst = false;
    return shared;
  };
  return {
    below: (limit) => among(limit).below(limit),
    between: (low, high) => among(high - low + 1).between(low, high),
    pick: (list) => among(list.length).pick(list),
    chance: (numerator, denominator) => own.chance(numerator, denominator),
    shuffle: (list) => own.shuffle(list),
  };
}

function assertValid(definition: WorkloadOfRequests): void {
  const unknown = Object.keys(definition).find((option) => !OPTIONS.includes(option));
  if (unknown !== undefined) throw unknownName("workload option", unknown, OPTIONS);
  const { finalCheck, name, requests } = definition;
  if ("init" in requests)
    throw new UsageError(`Workload ${name}: Faultline uses the request 'init' to start a node`, {
      hint: "Give your request another name.",
    });
  if (finalCheck === undefined) return;
  if (typeof finalCheck.request !== "string" || typeof finalCheck.check !== "function")
    throw new UsageError(`Workload ${name}: finalCheck needs a request and a check`, {
      hint: 'For example: finalCheck: { request: "total", check: (total) => total === 100 }, where total is a method of your client.',
    });
  const stray = Object.keys(finalCheck).find((option) => !FINAL_OPTIONS.includes(option));
  if (stray !== undefined && meant(stray, ["within"]))
    throw unknownName("option of finalCheck", stray, FINAL_OPTIONS);
  millisecondsOf(`Workload ${name}: finalCheck.within`, finalCheck.within ?? 0);
  // The check would otherwise be applied to states from the middle of the run.
  if (finalCheck.request in requests)
    throw new UsageError(
      `Workload ${name}: '${finalCheck.request}' is both in requests and the request of finalCheck`,
      { hint: "Remove it from requests, or give the final request a name of its own." },
    );
}

function asValue(value: Json): Readonly<Record<string, Json>> {
  return { value };
}

function valueOfReply({ value = null }: Body): Json {
  return value;
}
