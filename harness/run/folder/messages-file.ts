import { existsSync, readFileSync } from "node:fs";
import { gunzipSync, gzipSync } from "node:zlib";
import { messageOf, UsageError } from "../../core/errors.ts";
import type { Trace } from "../../core/trace.ts";
import type { RunFolder } from "./run-folder.ts";

/** The messages of a run, as {@link readMessages} takes them: real nodes cannot say them again. */
export function packMessages(messages: Trace): Buffer {
  return gzipSync(JSON.stringify(messages), { level: 1 });
}

/** Null: the run has none. @throws UsageError when their file is damaged. */
export function readMessages(folder: RunFolder): Trace | null {
  const file = folder.file("messages.json.gz");
  if (!existsSync(file)) return null;
  try {
    return JSON.parse(gunzipSync(readFileSync(file)).toString());
  } catch (cause) {
    throw new UsageError(`${file} is damaged: ${messageOf(cause)}`, {
      cause,
      hint: "Remove it: only the picture of messages is made from it.",
    });
  }
}
