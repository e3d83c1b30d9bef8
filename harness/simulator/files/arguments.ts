import { constants } from "node:fs";
import { fileURLToPath } from "node:url";
import { invalidType, invalidValue, outOfRange } from "./system-error.ts";

const { O_APPEND, O_CREAT, O_EXCL, O_RDONLY, O_RDWR, O_SYNC, O_TRUNC, O_WRONLY } = constants;
const MAX_UINT32 = 2 ** 32 - 1;

/** Every option of `node:fs` that the simulator reads. */
export interface Options {
  readonly encoding?: BufferEncoding | "buffer" | null;
  readonly flag?: string | number;
  readonly mode?: string | number;
  readonly flush?: boolean;
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly withFileTypes?: boolean;
  readonly bigint?: boolean;
  readonly throwIfNoEntry?: boolean;
  readonly signal?: AbortSignal;
  readonly offset?: number;
  readonly length?: number;
  readonly position?: number | bigint | null;
}

/** A string in place of the options is the encoding. */
export function optionsOf(value: unknown): Options {
  if (typeof value === "string") return { encoding: value as BufferEncoding };
  return typeof value === "object" && value !== null ? value : {};
}

/** Like {@link optionsOf}, for the functions that reject other types and unknown encodings. */
export function checkedOptionsOf(value: unknown): Options {
  if (!["undefined", "object", "string", "function"].includes(typeof value))
    throw invalidType("options", "one of type string or object", value);
  const options = optionsOf(value);
  const { encoding } = options;
  if (encoding && encoding !== "buffer" && !Buffer.isEncoding(encoding))
    throw invalidValue("encoding", encoding, "is invalid encoding");
  return options;
}

export function integerOf(name: string, value: unknown, min: number, max: number): number {
  if (typeof value !== "number") throw invalidType(name, "of type number", value);
  if (!Number.isInteger(value)) throw outOfRange(name, "an integer", value);
  if (value < min || value > max) throw outOfRange(name, `>= ${min} && <= ${max}`, value);
  return value;
}

/** Owners are not simulated, so their ids are only checked. */
export function checkOwner(uid: unknown, gid: unknown): void {
  integerOf("uid", uid, -1, MAX_UINT32);
  integerOf("gid", gid, -1, MAX_UINT32);
}

export function buffersOf(value: unknown): Buffer[] {
  if (Array.isArray(value) && value.every(ArrayBuffer.isView))
    return value.map((it) => bytesOf(it));
  throw invalidType("buffers", "an ArrayBufferView[]", value);
}

export function pathOf(value: unknown): string {
  if (typeof value === "string") {
    if (!value.includes("\0")) return value;
    throw invalidValue("path", value, "must be a string, Uint8Array, or URL without null bytes");
  }
  if (value instanceof URL) return fileURLToPath(value);
  if (value instanceof Uint8Array) return Buffer.from(value).toString();
  throw invalidType("path", "of type string or an instance of Buffer or URL", value);
}

export function flagsOf(value: unknown, fallback: string): number {
  if (typeof value === "number") return value;
  const text = String(value ?? fallback);
  if (!/^(?:rs?|sr|wx?|xw|a[xs]?|[xs]a)\+?$/.test(text)) throw invalidValue("flags", value);
  const bits = (letter: string, flags: number): number => (text.includes(letter) ? flags : 0);
  const access = text.includes("+") ? O_RDWR : text.includes("r") ? O_RDONLY : O_WRONLY;
  const creation = bits("w", O_CREAT | O_TRUNC) | bits("a", O_CREAT | O_APPEND);
  return access | creation | bits("x", O_EXCL) | bits("s", O_SYNC);
}

export function modeOf(value: unknown, fallback: number): number {
  if (typeof value !== "string") return integerOf("mode", value ?? fallback, 0, MAX_UINT32);
  if (/^[0-7]+$/.test(value)) return Number.parseInt(value, 8);
  throw invalidValue("mode", value, "must be a 32-bit unsigned integer or an octal string");
}

/** The bytes of a string, or a view of the same memory as a typed array. */
export function bytesOf(value: unknown, encoding?: Options["encoding"]): Buffer {
  if (typeof value === "string") return Buffer.from(value, (encoding ?? "utf8") as BufferEncoding);
  if (ArrayBuffer.isView(value))
    return Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  const expected = "of type string or an instance of Buffer, TypedArray, or DataView";
  throw invalidType("data", expected, value);
}

/** Null means the descriptor's current position. */
export function positionOf(value: unknown): number | null {
  const isGiven = (typeof value === "number" || typeof value === "bigint") && value >= 0;
  return isGiven ? Number(value) : null;
}

/** The part of a buffer and the file position that the arguments of `read` or `write` select, in any of their forms. */
export function rangeOf(
  buffer: unknown,
  [first, second, third]: readonly unknown[],
): { readonly bytes: Buffer; readonly position: number | null } {
  if (!ArrayBuffer.isView(buffer))
    throw invalidType(
      "buffer",
      "of type string or an instance of Buffer, TypedArray, or DataView",
      buffer,
    );
  const all = bytesOf(buffer);
  const isNamed = typeof first === "object" && first !== null;
  const given = isNamed ? optionsOf(first) : { offset: first, length: second, position: third };
  const offset = integerOf("offset", given.offset ?? 0, 0, Number.MAX_SAFE_INTEGER);
  const length = Number(given.length ?? all.length - offset);
  if (length < 0 || offset + length > all.length)
    throw outOfRange("length", `>= 0 && <= ${all.length - offset}`, length);
  return { bytes: all.subarray(offset, offset + length), position: positionOf(given.position) };
}

/** A time for `utimes`: a date, or seconds. */
export function timeMsOf(value: unknown): number {
  return typeof value === "object" ? Number(value) : Number(value) * 1000;
}

/** A file name in the encoding that the caller asked for. */
export function encodeName(name: string, { encoding }: Options): string | Buffer {
  return encoding === "buffer" ? Buffer.from(name) : Buffer.from(name).toString(encoding ?? "utf8");
}

export function throwIfAborted({ signal }: Options): void {
  if (!signal?.aborted) return;
  const error = new Error("The operation was aborted", { cause: signal.reason });
  throw Object.assign(error, { name: "AbortError", code: "ABORT_ERR" });
}
