import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import { deriveSeed, drawBelow } from "../../core/random.ts";
import { type Patch, patchFunction } from "./patches.ts";
import type { SimProcess } from "./sim-process.ts";

const FRACTIONS = 2 ** 53;
const BYTES_PER_DRAW = 4;
const THREAD_POOL_US = 50;

function streamOf({ seed }: SimProcess) {
  return { seed: deriveSeed(seed, "randomness"), count: 0 };
}

/** Packages fill pools, and a client's pool outlives the run. When it runs empty must not affect other random values. */
function poolStreamOf({ seed }: SimProcess) {
  return { seed: deriveSeed(seed, "pools"), count: 0 };
}

function below(process: SimProcess, limit: number, source = streamOf): number {
  const stream = process.local(source);
  return drawBelow(stream.seed, stream.count++, limit);
}

/** `offset` and `size` count elements, as in `randomFillSync`. */
function fill<T extends ArrayBuffer | ArrayBufferView>(
  process: SimProcess,
  target: T,
  offset = 0,
  size?: number,
  source = streamOf,
): T {
  const unit = "BYTES_PER_ELEMENT" in target ? Number(target.BYTES_PER_ELEMENT) : 1;
  const bytes = ArrayBuffer.isView(target)
    ? new Uint8Array(target.buffer, target.byteOffset, target.byteLength)
    : new Uint8Array(target);
  const part = bytes.subarray(
    offset * unit,
    size === undefined ? undefined : (offset + size) * unit,
  );
  let bits = 0;
  for (let at = 0; at < part.length; at++) {
    bits = at % BYTES_PER_DRAW === 0 ? below(process, 2 ** 32, source) : bits >>> 8;
    part[at] = bits;
  }
  return target;
}

function uuid(process: SimProcess): string {
  const hex = fill(process, Buffer.alloc(16)).toString("hex");
  const variant = "89ab"[below(process, 4)];
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(13, 16)}-${variant}${hex.slice(17, 20)}-${hex.slice(20)}`;
}

/** Patches a function of `node:crypto` that returns its result, or passes it to a callback if it has one. */
function withCallback(
  name: string,
  compute: (process: SimProcess, args: never[]) => unknown,
): Patch {
  return patchFunction(crypto, name, (process, args) => {
    const callback = typeof args.at(-1) === "function" ? args.pop() : null;
    const result = compute(process, args as never[]);
    if (callback === null) return result;
    process.schedule(THREAD_POOL_US, name, () => callback(null, result));
    return undefined;
  });
}

const webCrypto: object = Object.getPrototypeOf(crypto.webcrypto);

const CRYPTO_PATCHES: readonly Patch[] = [
  ...["randomBytes", "pseudoRandomBytes"].map((name) =>
    withCallback(name, (process, [size]) => fill(process, Buffer.alloc(size as never))),
  ),
  ...["randomFill", "randomFillSync"].map((name) =>
    withCallback(name, (process, [target, offset, size]) =>
      fill(process, target as never, offset, size, poolStreamOf),
    ),
  ),
  withCallback("randomInt", (process, args) => {
    const [min = 0, max = 0]: number[] = args.length === 1 ? [0, ...args] : args;
    if (Number.isSafeInteger(min) && Number.isSafeInteger(max) && max > min)
      return min + below(process, max - min);
    throw new RangeError(`randomInt needs integers with min < max, but got ${min} and ${max}`);
  }),
  patchFunction(crypto, "randomUUID", uuid),
  patchFunction(webCrypto, "randomUUID", uuid),
  patchFunction(webCrypto, "getRandomValues", (process, [target]) => fill(process, target)),
];

export const RANDOMNESS_PATCHES: readonly Patch[] = [
  patchFunction(Math, "random", (process) => below(process, FRACTIONS) / FRACTIONS),
  ...CRYPTO_PATCHES,
];

/**
 * Installs the patches of `node:crypto` for good. A client's packages load before the run, and some of them, such as `ws`, keep
 * functions of `node:crypto` in variables. Outside a simulation, the patched functions behave as before.
 */
export function patchRandomnessEarly(): void {
  for (const patch of CRYPTO_PATCHES) patch();
  syncBuiltinESMExports();
}
