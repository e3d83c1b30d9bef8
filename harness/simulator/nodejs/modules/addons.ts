import { copyFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { messageOf } from "../../../core/errors.ts";
import { drawBelow } from "../../../core/random.ts";
import { createRealClock } from "../../../core/time/real-clock.ts";
import { withDeadline } from "../../../core/time/waiting.ts";
import type { NodeDisk } from "../../engine/incarnation.ts";
import { scratchFolder } from "../../native/scratch-folder.ts";
import { nativeLibrary } from "../../servers/lockstep/native-libraries.ts";
import { outside, Refusal, running, type SimProcess, type Simulation } from "../sim-process.ts";
import { later } from "../thread-pool.ts";

export const ADDON_HINT =
  "Only addons that compute can be simulated. Pass buffers instead of paths, use a package that is written in JavaScript, or run this system with --on local.";
/** These measure the real process, which never repeats. Their packages work without them. */
const PROFILER = /node_modules[\\/](?:@datadog|@sentry|@newrelic|@pyroscope|pprof|gc-?stats)/;
const PROMISE_TIMEOUT_MS = 30_000;

/** The struct `shared` of addon-hooks.c: four words and the log. */
const WORD = { isSimulating: 0, seed: 1, isSeedNew: 2, logSize: 3 } as const;
const shared = Buffer.alloc(16 + 2 ** 16);
const words = new Uint32Array(shared.buffer, 0, 4);

const redirected = new Set<string>();
/** The addons that keep a random number generator, and each run's own copy of the file. */
const copies = new Map<string, WeakMap<Simulation, string>>();
/** The latest process of each run that has an addon. An addon's own threads act on its behalf. */
const latestUsers = new WeakMap<Simulation, SimProcess>();

function stateOf(): { disk?: NodeDisk; pendingWork: number } {
  return { pendingWork: 0 };
}

/** Loads a native addon, so that the results of its background work arrive as events. Returns its exports. */
export function loadAddon(process: SimProcess, disk: NodeDisk, file: string): unknown {
  const refuse = (hint: string) => process.refuse(`the native addon ${file}`, hint, "optional");
  if (PROFILER.test(file) || process.simulation.refusesAddons) refuse(ADDON_HINT);
  try {
    outside(() => nativeLibrary("addon-hooks"));
  } catch (thrown) {
    refuse(`Addons need Linux and a C compiler (${messageOf(thrown)}). Otherwise use --on local.`);
  }
  // Each process gets its own exports, because packages change them. Loading is the same whether or not it is the first.
  setSimulating(false);
  try {
    const own = outside(() => copyFor(process.simulation, file));
    const exports = exportsOf(own);
    if (!redirected.has(own)) {
      const redirect = exportsOf(nativeLibrary("addon-hooks")) as (...args: unknown[]) => void;
      redirect(Buffer.from(`${own}\0`), shared, HOOKS);
      redirected.add(own);
    }
    process.local(stateOf).disk = disk;
    latestUsers.set(process.simulation, process);
    reseed(process);
    return exports;
  } finally {
    setSimulating(true);
  }
}

function copyFor(simulation: Simulation, file: string): string {
  const byRun = copies.get(file);
  if (byRun?.has(simulation) === false) {
    const copy = join(scratchFolder("addon"), basename(file));
    copyFileSync(file, copy);
    byRun.set(simulation, copy);
  }
  return byRun?.get(simulation) ?? file;
}

function exportsOf(file: string): unknown {
  const module = { exports: {} };
  outside(() => process.dlopen(module, file));
  return module.exports;
}

/** Outside a run, addons behave as usual. */
export function setSimulating(isSimulating: boolean): void {
  words[WORD.isSimulating] = Number(isSimulating);
  if (!isSimulating && running === null) words[WORD.logSize] = 0;
}

function reseed({ seed, simulation }: SimProcess): void {
  words[WORD.seed] = drawBelow(seed, simulation.world.eventCount, 2 ** 32);
  words[WORD.isSeedNew] = 1;
}

/** Call this after each event. Ends the run if an addon has tried to use the network or the node's files. */
export function checkAddons(current: SimProcess): void {
  const latest = latestUsers.get(current.simulation);
  if (latest === undefined) return;
  const process = current.local(stateOf).disk ? current : latest;
  latestUsers.set(process.simulation, process);
  reseed(process);
  const size = Atomics.exchange(words, WORD.logSize, 0);
  if (size === 0) return;
  for (const entry of shared
    .toString("utf8", words.byteLength, words.byteLength + size)
    .split("\n")) {
    const [kind, library = "", target = ""] = entry.split("\t");
    const isOwnFile = () => process.local(stateOf).disk?.hasCreated(resolve(process.cwd, target));
    if (kind === "seed" && !copies.has(library))
      copies.set(library, new WeakMap([[process.simulation, library]]));
    else if (kind === "network") fail(process, library, `uses the real network (${target})`);
    else if (kind === "write" || (kind === "read" && isOwnFile()))
      fail(process, library, `${kind}s the node's files (${target})`);
  }
}

function fail({ machine, simulation }: SimProcess, library: string, why: string): void {
  const name = resolve(library).replace(/.*node_modules[\\/]/, "");
  const message = `${machine.node} used the native addon ${name}, which the simulator cannot run because it ${why}`;
  simulation.fail(new Refusal("unsupported", message, ADDON_HINT));
}

/** Called by addon-hooks.c, on the stack of the program's call. */
const HOOKS = {
  /** @param run does the work, and passes its result to the program. */
  onWork(run: () => void): void {
    if (running === null) return void setImmediate(run);
    const state = running.local(stateOf);
    state.pendingWork++;
    later(running, "addon", () => {
      state.pendingWork--;
      run();
    });
  },

  /** An addon's own thread may settle a promise at any real time, so the program gets another promise. */
  onPromise(real: Promise<unknown>, library: string): Promise<unknown> {
    const process = running;
    if (process === null) return real;
    return new Promise((settle) => {
      let isDelivered = false;
      const onSettled = (): void => {
        isDelivered = running === process;
        if (isDelivered) settle(real);
      };
      const settled = real.then(onSettled, onSettled);
      const awaitThread = (): void => {
        if (isDelivered) return;
        if (process.local(stateOf).pendingWork > 0)
          return void later(process, "addon", awaitThread);
        process.simulation.suspendFor(() =>
          withDeadline(createRealClock(), PROMISE_TIMEOUT_MS, settled, () =>
            fail(process, library, `left a promise pending for ${PROMISE_TIMEOUT_MS / 1_000} s`),
          ),
        );
        later(process, "addon", () => settle(real));
      };
      queueMicrotask(awaitThread);
    });
  },

  onThreadCallback(callback: unknown, library: string): unknown {
    const process = running;
    if (process === null) return callback;
    return () => fail(process, library, "calls JavaScript from its own thread");
  },
};
