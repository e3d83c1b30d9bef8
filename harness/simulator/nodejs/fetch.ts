import http from "node:http";
import { createRequire, isBuiltin } from "node:module";
import { dirname, join } from "node:path";
import { performance } from "node:perf_hooks";
import { assertReachable } from "./hosts.ts";
import { redirectGlobalAgent } from "./internals.ts";
import { Loader } from "./modules/loader.ts";
import { type Patch, patchFunction, patchValue } from "./patches.ts";
import { outside, type SimProcess } from "./sim-process.ts";
import type { SimTimer } from "./timers.ts";

/** The global in which `fetch` looks for its connection pool. */
export const DISPATCHER = Symbol.for("undici.globalDispatcher.1");

const DEFAULT_TIMING_ENTRIES = 250;

type Expire = (argument: unknown) => void;

/** Undici's coarse timers share one real timer, which would belong to whichever node used it first. */
const UNDICI_TIMERS = {
  setTimeout: (run: Expire, ms: number, argument: unknown) => setTimeout(run, ms, argument),
  setFastTimeout: (run: Expire, ms: number, argument: unknown) =>
    setTimeout(run, ms, argument).unref(),
  clearTimeout: (timer: SimTimer) => timer.close(),
  clearFastTimeout: (timer: SimTimer) => timer.close(),
};

let Agent: (new () => object) | undefined;

/**
 * Creates the connection pool of one process. It comes from a pinned version of undici, so that connections behave the
 * same on every version of Node.js. The module is evaluated once, which lets V8 optimize it across runs.
 */
export function createDispatcher(): object {
  if (Agent === undefined) {
    const require = createRequire(import.meta.url);
    const root = outside(() => dirname(require.resolve("undici")));
    const modules = new Loader({
      project: { conditions: [], tsconfig: undefined },
      provided: (name) => (isBuiltin(name) ? outside(() => require(name)) : undefined),
    });
    modules.define(join(root, "lib/util/timers.js"), UNDICI_TIMERS);
    Agent = modules.Module._load(join(root, "lib/dispatcher/agent.js")) as new () => object;
  }
  return new Agent();
}

function createAgent(): http.Agent {
  return new http.Agent({ keepAlive: true, scheduling: "lifo", timeout: 5_000 });
}

function agentSlot(): { agent: unknown } {
  return { agent: createAgent() };
}

/** A connection starts after the caller's frame has left the stack, so check the address while it is still there. */
function assertUrl(process: SimProcess, input: unknown): void {
  const url = URL.parse(input instanceof Request ? input.url : String(input));
  if (url?.protocol === "http:") assertReachable(process, url.hostname, Number(url.port || 80));
  if (url?.protocol === "https:") assertReachable(process, url.hostname, Number(url.port || 443));
}

/** `fetch` records each request in a buffer of the real process, which starts a real timer when it is full. */
const unlimitedTimings: Patch = () => {
  performance.setResourceTimingBufferSize(2 ** 30);
  return () => performance.setResourceTimingBufferSize(DEFAULT_TIMING_ENTRIES);
};

export const FETCH_PATCHES: readonly Patch[] = [
  unlimitedTimings,
  redirectGlobalAgent(http, (process) => process.local(agentSlot).agent),
  patchFunction(globalThis, "fetch", (process, args, _, original) => {
    try {
      assertUrl(process, args[0]);
    } catch (thrown) {
      return Promise.reject(thrown);
    }
    return original(...args);
  }),
  patchValue(
    http,
    "globalAgent",
    (process) => process.local(agentSlot).agent,
    (process, agent) => {
      process.local(agentSlot).agent = agent;
    },
  ),
];
