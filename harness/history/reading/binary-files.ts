import { UsageError } from "../../core/errors.ts";
import { BINARY_SESSIONS, TEST_JEPSEN } from "../formats/jepsen/store-folder.ts";

/** Files that hold no text, by the bytes that they begin with, and what to do about it. */
const BINARY_FILES: readonly (readonly [what: string, mark: RegExp, hint: string])[] = [
  ["Jepsen's binary format", /^JEPSEN/, TEST_JEPSEN],
  ["a zip archive", /^PK\p{Cc}{2}/u, "Unpack it, and give the history in it."],
  ["packed by bzip2", /^BZh\d/, "Unpack it: `bunzip2`. What gzip packed is read as it is."],
  ["packed by xz", /^\xfd7zXZ/, "Unpack it: `unxz`. What gzip packed is read as it is."],
  [
    "packed by zstd",
    /^\x28\xb5\x2f\xfd/,
    "Unpack it: `unzstd`. What gzip packed is read as it is.",
  ],
  ["a tar archive", /^.{257}ustar/s, "Unpack it, and give the history in it."],
  ["a binary log of Cobra", /^S.{8}[RWC].{0,32}\0/s, BINARY_SESSIONS],
  ["a binary history of dbcop", /^.\0{7}/s, BINARY_SESSIONS],
  ["binary", /\0{3}/, "A history is text: JSON, EDN, or what Jepsen prints."],
];

/** @throws UsageError that says what a file is, where its first bytes tell that it holds no text. */
export function refuseBinary(first: Uint8Array, file: string): void {
  const beginning = Buffer.from(first.subarray(0, 512)).toString("latin1");
  const found = BINARY_FILES.find(([, mark]) => mark.test(beginning));
  if (found === undefined) return;
  const [what, , hint] = found;
  throw new UsageError(`${file} is no text: it is ${what}`, { hint });
}
