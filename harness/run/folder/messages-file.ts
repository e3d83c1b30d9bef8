import { existsSync, readFileSync } from "node:fs";
import { gunzipSync, gzipSync } from "node:zlib";
import { messageOf, UsageError } from "../../core/errors.ts";
import type { Trace } from "../../core/history/trace.ts";
import type { RunFolder } from "./run-folder.ts";

/** Serializes the messages of a run for {@link readMessages}. They are stored because real runs cannot be replayed. */
export function packMessages({ output: _, ...messages }: Trace): Buffer {
  return gzipSync(JSON.stringify(messages), { level: 1 });
}

/** Null if the run has no messages file. @throws UsageError if the file is corrupt. */
export function readMessages(folder: RunFolder): Trace | null {
  const file = folder.file("messages.json.gz");
  if (!existsSync(file)) return null;
  try {
    return JSON.parse(gunzipSync(readFileSync(file)).toString());
  } catch (cause) {
    throw new UsageError(`${file} is corrupt: ${messageOf(cause)}`, {
      cause,
      hint: "Delete the file. Only the message diagram needs it.",
    });
  }
}
