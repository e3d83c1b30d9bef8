import { HarnessError } from "../../core/errors.ts";

/** APIs that a simulated node must not use, because their results or timing do not follow from the seed. */
const FORBIDDEN: readonly (readonly [object, string, string])[] = [
  [globalThis, "setTimeout", "setTimeout"],
  [globalThis, "setInterval", "setInterval"],
  [globalThis, "setImmediate", "setImmediate"],
  [globalThis, "queueMicrotask", "queueMicrotask"],
  [globalThis, "fetch", "fetch"],
  [process, "nextTick", "process.nextTick"],
  [process, "hrtime", "process.hrtime"],
  [performance, "now", "performance.now"],
  [Date, "now", "Date.now"],
  [Math, "random", "Math.random"],
  [crypto, "getRandomValues", "crypto.getRandomValues"],
  [crypto, "randomUUID", "crypto.randomUUID"],
];

/** The node whose handler is running. Handlers are synchronous, so there is at most one. */
let inNode: string | null = null;

/** Runs a handler of `node`. While the guards are installed, any use of a forbidden API in it throws. */
export function asNode<A>(node: string, handler: (argument: A) => void, argument: A): void {
  const outer = inNode;
  inNode = node;
  try {
    handler(argument);
  } finally {
    inNode = outer;
  }
}

/**
 * Makes real time, randomness and I/O throw inside {@link asNode}, with an error that names the node and the API. They
 * keep working everywhere else. Returns a function that removes the guards.
 */
export function guardRealWorld(): () => void {
  const removals = FORBIDDEN.map(([owner, key, name]) => guard(owner, key, name));
  removals.push(guardDate());
  return () => {
    for (const remove of removals) remove();
  };
}

type Callable = (...args: unknown[]) => unknown;

function guard(owner: object, key: string, name: string): () => void {
  const own = Object.getOwnPropertyDescriptor(owner, key);
  const original = Reflect.get(owner, key) as Callable;
  const guarded = function (this: unknown, ...args: unknown[]): unknown {
    refuseInNode(name);
    return Reflect.apply(original, this, args);
  };
  Object.assign(guarded, original);
  Object.defineProperty(owner, key, { value: guarded, configurable: true, writable: true });
  return () => {
    if (own) Object.defineProperty(owner, key, own);
    else Reflect.deleteProperty(owner, key);
  };
}

/** `new Date()` reads the clock, but `new Date(0)` does not. */
function guardDate(): () => void {
  const original = globalThis.Date;
  globalThis.Date = new Proxy(original, {
    construct(target, args, newTarget) {
      if (args.length === 0) refuseInNode("new Date()");
      return Reflect.construct(target, args, newTarget) as object;
    },
  });
  return () => {
    globalThis.Date = original;
  };
}

function refuseInNode(name: string): void {
  if (inNode === null) return;
  const node = inNode;
  // Formatting the error may itself use a forbidden API.
  inNode = null;
  throw new HarnessError(`${node} used ${name} inside the simulator`, {
    hint: "A node program may use only its Env: clock, random, setTimer, send and disk. The stack trace shows the caller.",
  });
}
