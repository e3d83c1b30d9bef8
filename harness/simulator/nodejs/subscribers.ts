import asyncHooks, { type AsyncLocalStorage } from "node:async_hooks";
import channels, { type Channel } from "node:diagnostics_channel";
import perfHooks from "node:perf_hooks";
import { type Callable, type Patch, patchFunction, patchValue } from "./patches.ts";
import { running, type SimProcess } from "./sim-process.ts";

/** What a process has given to each channel, with the stand-ins that the channel holds and the way to remove them. */
function subscriptionsOf(process: SimProcess) {
  const byChannel = new Map<Channel, { readonly given: unknown; remove(): void }[]>();
  process.onExit(() => {
    for (const { remove } of [...byChannel.values()].flat()) remove();
  });
  return byChannel;
}

/** A channel gets another prototype with its first subscriber. */
function activePrototype(): Record<string, Callable> {
  const [channel, listener] = [channels.channel(Symbol()), () => {}];
  channel.subscribe(listener);
  const prototype = Object.getPrototypeOf(channel);
  channel.unsubscribe(listener);
  return prototype;
}

const active = activePrototype();

/** Channels belong to the realm, so they get a stand-in that acts only while its own process is running. */
function guarded(
  add: string,
  remove: string,
  guard: (owner: SimProcess, ...args: never[]) => unknown,
): Patch[] {
  const realRemove = active[remove] as Callable;
  return [
    patchFunction(active, add, (process, args, channel, original) => {
      const standIn = guard(process, ...(args as never[]));
      original.call(channel, standIn);
      const own = process.local(subscriptionsOf);
      const entry = { given: args[0], remove: () => realRemove.call(channel, standIn) };
      own.set(channel, [...(own.get(channel) ?? []), entry]);
    }),
    patchFunction(active, remove, (process, [given], channel) => {
      const own = process.local(subscriptionsOf).get(channel) ?? [];
      const at = own.findIndex((it) => it.given === given);
      if (at !== -1) own.splice(at, 1)[0]?.remove();
      return at !== -1;
    }),
  ];
}

function onlyIn(owner: SimProcess, callback: Callable): Callable {
  return function (...args) {
    return running === owner ? callback.apply(this, args) : undefined;
  };
}

function storeOf(
  owner: SimProcess,
  store: AsyncLocalStorage<unknown>,
  transform = (it: unknown) => it,
) {
  return {
    run: (data: unknown, next: () => unknown) =>
      running === owner ? store.run(transform(data), next) : next(),
    withScope: (data: unknown) =>
      running === owner
        ? Reflect.get(store, "withScope").call(store, transform(data))
        : { [Symbol.dispose]() {} },
  };
}

/** Keeps the subscribers of diagnostics channels and async hooks to their own process. */
export const SUBSCRIBER_PATCHES: readonly Patch[] = [
  ...guarded("subscribe", "unsubscribe", onlyIn),
  ...guarded("bindStore", "unbindStore", storeOf),
  patchValue(active, "hasSubscribers", (process, _, channel) =>
    Boolean(process.local(subscriptionsOf).get(channel as Channel)?.length),
  ),
  patchFunction(asyncHooks, "createHook", (process, [callbacks], _, original) => {
    // `destroy` follows the garbage collector and the real event loop.
    const names = ["init", "before", "after", "promiseResolve"].filter((name) => callbacks[name]);
    const hook = original(
      Object.fromEntries(names.map((name) => [name, onlyIn(process, callbacks[name])])),
    );
    process.onExit(() => (hook as asyncHooks.AsyncHook).disable());
    return hook;
  }),
  // Its entries measure the real machine, and arrive on the real event loop.
  patchFunction(perfHooks.PerformanceObserver.prototype, "observe", () => undefined),
  patchFunction(perfHooks, "monitorEventLoopDelay", () =>
    Object.assign(perfHooks.createHistogram(), { enable: () => true, disable: () => true }),
  ),
];
