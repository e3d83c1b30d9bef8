import { type ClockSkew, NO_SKEW, skewAfter } from "../../../node/skewed-clock.ts";
import { ENTRIES, TIME_CODE } from "./time-code.ts";
import { functionsIn, Vdso } from "./vdso.ts";

const NS_PER_MS = 1_000_000n;
const JUMP = 0xe9;
/** An aligned write of this many bytes is atomic for concurrently running threads. */
const ATOMIC_BYTES = 8;
/** Alignment of the injected code, which goes in the unused space at the end of the vDSO's last page. */
const ALIGNMENT = 64;

/**
 * Skews the wall clock of a running process in any language, including Go, which bypasses the C library. The monotonic
 * clock and kernel timers are unaffected.
 *
 * Each time function is patched with a jump in a single write, so the process keeps running. Chaos Mesh uses the same
 * technique.
 * @throws if the process is gone, its memory is not writable, or its vDSO has no free space.
 */
export function setSkew(pid: number, skew: ClockSkew): void {
  const vdso = Vdso.open(pid);
  try {
    const image = vdso.read();
    const place = freeOffsetIn(image);
    vdso.write(place, withSkew(skew));
    const functions = functionsIn(image);
    for (const [name, entry] of Object.entries(ENTRIES)) {
      const at = functions.get(name);
      if (at === undefined) throw new Error(`the process's vDSO has no function ${name}`);
      const start = vdso.read(at, ATOMIC_BYTES);
      if (start.readUInt8(0) === JUMP) continue;
      start.writeUInt8(JUMP, 0);
      start.writeInt32LE(place + entry - (at + 5), 1);
      vdso.write(at, start);
    }
  } finally {
    vdso.close();
  }
}

/** Reads the current clock skew of a process from its memory. @throws like {@link setSkew}. */
export function skewOf(pid: number): ClockSkew {
  const vdso = Vdso.open(pid);
  try {
    const image = vdso.read();
    const at = functionsIn(image).get("clock_gettime");
    if (at === undefined || image.readUInt8(at) !== JUMP) return NO_SKEW;
    const place = at + 5 + image.readInt32LE(at + 1) - ENTRIES.clock_gettime;
    const [anchorNs, drift, jumpNs] = [0, 8, 16].map((field) =>
      image.readBigInt64LE(place + field),
    ) as [bigint, bigint, bigint];
    const skew = { offsetMs: Number(jumpNs / NS_PER_MS), driftPpm: Number(drift) };
    return skewAfter(skew, Date.now() - Number(anchorNs / NS_PER_MS));
  } finally {
    vdso.close();
  }
}

function withSkew({ driftPpm, offsetMs }: ClockSkew): Buffer {
  const code = Buffer.from(TIME_CODE);
  code.writeBigInt64LE(BigInt(Date.now()) * NS_PER_MS, 0);
  code.writeBigInt64LE(BigInt(driftPpm), 8);
  code.writeBigInt64LE(BigInt(Math.round(offsetMs)) * NS_PER_MS, 16);
  return code;
}

/** Returns the same offset every time, and accepts code that an earlier call already put there. */
function freeOffsetIn(image: Buffer): number {
  const place = Math.floor((image.length - TIME_CODE.length) / ALIGNMENT) * ALIGNMENT;
  const isFree = image.subarray(place).every((byte) => byte === 0);
  const isOurs = image.subarray(place + 24, place + 32).equals(TIME_CODE.subarray(24, 32));
  if (isFree || isOurs) return place;
  throw new Error("the process's vDSO has no free space for the clock skew code");
}
