import { UsageError } from "../../core/errors.ts";
import { BINARY_SESSIONS, TEST_JEPSEN } from "../formats/jepsen/store-folder.ts";

/** Binary formats, each with its magic bytes and a hint. */
const BINARY_FILES: readonly (readonly [what: string, mark: RegExp, hint: string])[] = [
  ["Jepsen's binary format", /^JEPSEN/, TEST_JEPSEN],
  ["a zip archive", /^PK\p{Cc}{2}/u, "Extract the history from the archive."],
  ["compressed with bzip2", /^BZh\d/, "Run `bunzip2` first. Only gzip is read directly."],
  ["compressed with xz", /^\xfd7zXZ/, "Run `unxz` first. Only gzip is read directly."],
  ["compressed with zstd", /^\x28\xb5\x2f\xfd/, "Run `unzstd` first. Only gzip is read directly."],
  ["a tar archive", /^.{257}ustar/s, "Extract the history from the archive."],
  ["a binary log of Cobra", /^S.{8}[RWC].{0,32}\0/s, BINARY_SESSIONS],
  ["a binary history of dbcop", /^.\0{7}/s, BINARY_SESSIONS],
  ["binary", /\0{3}/, "Give a text history: JSON, EDN, CSV or a Jepsen log."],
];

/** @throws UsageError that names the file type, if the first bytes show a binary file. */
export function refuseBinary(first: Uint8Array, file: string): void {
  const beginning = Buffer.from(first.subarray(0, 512)).toString("latin1");
  const found = BINARY_FILES.find(([, mark]) => mark.test(beginning));
  if (found === undefined) return;
  const [what, , hint] = found;
  throw new UsageError(`${file} is not a text file: it is ${what}`, { hint });
}
