import crypto from "node:crypto";
import { deriveSeed, drawBelow } from "../../core/random.ts";
import { compressionPatches } from "./internals.ts";
import { type Callable, type Patch, patchFunction } from "./patches.ts";
import { outside, type SimProcess } from "./sim-process.ts";

const WORK_US = { least: 20, spread: 300 } as const;

function jobsOf({ seed }: SimProcess) {
  return { seed: deriveSeed(seed, "thread pool"), count: 0 };
}

/** The result of work in the thread pool arrives as an event, after a delay that the seed decides. */
export function later(process: SimProcess, what: string, run: () => void): void {
  const jobs = process.local(jobsOf);
  process.schedule(WORK_US.least + drawBelow(jobs.seed, jobs.count++, WORK_US.spread), what, run);
}

/** Computes the result at once with the synchronous version. */
function viaSync(name: string, syncName: string): Patch {
  return patchFunction(crypto, name, (process, args, _, original) => {
    if (typeof args.at(-1) !== "function") return outside(() => original(...args));
    const callback = args.pop();
    const sync: Callable = syncName === name ? original : Reflect.get(crypto, syncName);
    const result = outside(() => sync(...args));
    later(process, name, () => callback(null, result));
    return undefined;
  });
}

/** For work without a synchronous version, such as Web Crypto's: the simulation waits for the real result. */
export function viaSuspension(owner: object, name: string): Patch {
  return patchFunction(owner, name, (process, args, self, original) => {
    return new Promise((resolve, reject) => {
      let settle = (): void => {};
      process.simulation.suspendFor(async () => {
        try {
          const result = await original.apply(self, args);
          settle = () => resolve(result);
        } catch (thrown) {
          settle = () => reject(thrown);
        }
      });
      later(process, name, () => settle());
    });
  });
}

const compiled = new Map<string, WebAssembly.Module>();

/** Compiling is slow, and each start of a node would compile the same bytes again. */
function moduleOf(source: ArrayBuffer | Uint8Array): WebAssembly.Module {
  const bytes = new Uint8Array(source);
  const key = crypto.createHash("sha1").update(bytes).digest("hex");
  const module = compiled.get(key) ?? new WebAssembly.Module(bytes);
  compiled.set(key, module);
  return module;
}

const SUBTLE = [
  ...["digest", "sign", "verify", "encrypt", "decrypt", "deriveBits", "deriveKey"],
  ...["importKey", "exportKey", "wrapKey", "unwrapKey"],
];

export const THREAD_POOL_PATCHES: readonly Patch[] = [
  ...["pbkdf2", "scrypt", "hkdf", "checkPrime"].map((name) => viaSync(name, `${name}Sync`)),
  // Node.js creates the same kind of request for synchronous work, which must not count as an escape.
  ...[
    "sign",
    "verify",
    "diffieHellman",
    "pbkdf2Sync",
    "scryptSync",
    "hkdfSync",
    "checkPrimeSync",
  ].map((name) => viaSync(name, name)),
  ...SUBTLE.map((name) => viaSuspension(Object.getPrototypeOf(crypto.subtle), name)),
  ...compressionPatches((process, run) => later(process, "zlib", run)),
  patchFunction(WebAssembly, "compile", async (_, [source]) => moduleOf(source)),
  patchFunction(WebAssembly, "instantiate", async (_, [source, imports]) => {
    if (source instanceof WebAssembly.Module) return new WebAssembly.Instance(source, imports);
    const module = moduleOf(source);
    return { module, instance: new WebAssembly.Instance(module, imports) };
  }),
];
