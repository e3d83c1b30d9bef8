import type { ChildProcess } from "node:child_process";
import { within } from "../../common/within.ts";
import { podsPath, withQuery } from "../api.ts";
import type { WatchedPod } from "../containers.ts";

/** How long to wait for the remaining output of a container that has exited. */
const DRAIN_MS = 3_000;
const RECONNECT_MS = 1_000;

type Pod = Pick<WatchedPod, "kubectl" | "name" | "namespace">;

/**
 * Passes each line of a container's output to `write` once. A stream can end at any time, as when a proxy closes an
 * idle connection, so it is opened again from the last line's timestamp.
 * @param exited resolves when the container has exited, to a falsy value if its log is gone too.
 */
export async function followLog(
  pod: Pod,
  container: string,
  exited: Promise<unknown>,
  write: (line: string) => void,
): Promise<void> {
  const cursor: Cursor = { lastTime: "", unfinishedLine: "" };
  let phase: "running" | "draining" | "stopped" = "running";
  let stream: ChildProcess | undefined;
  const readUntilDrained = async (): Promise<void> => {
    while (phase !== "stopped") {
      // Only a stream that was opened after the exit is sure to have all output.
      const isLastStream = phase === "draining";
      stream = openStream(pod, container, cursor.lastTime);
      await copyNewLines(stream, cursor, write);
      if (isLastStream) return;
      await within(RECONNECT_MS, exited, () => {});
    }
  };
  const drained = readUntilDrained();

  const hasLog = await exited;
  phase = "draining";
  if (hasLog) await within(DRAIN_MS, drained, () => {});
  phase = "stopped";
  stream?.kill("SIGKILL");
  await drained;
  if (cursor.unfinishedLine) write(`${cursor.unfinishedLine}\n`);
}

/** How far the log has been read, over all streams. */
interface Cursor {
  /** The timestamp of the last complete line. Timestamps have a fixed width, so they compare as text. */
  lastTime: string;
  unfinishedLine: string;
}

function openStream(pod: Pod, container: string, sinceTime: string): ChildProcess {
  const path = `${podsPath(pod.namespace)}/${pod.name}/log`;
  const query = { container, follow: "true", timestamps: "true", ...(sinceTime && { sinceTime }) };
  return pod.kubectl.spawn(["get", "--raw", withQuery(path, query)]);
}

/** Reads lines of the form `TIMESTAMP TEXT` until the stream closes. */
function copyNewLines(stream: ChildProcess, cursor: Cursor, write: (line: string) => void) {
  // The server rounds `sinceTime` down to seconds, so a new stream repeats some lines.
  const writtenUntil = cursor.lastTime;
  let pending = "";
  stream.stderr?.resume();
  stream.stdout?.setEncoding("utf8").on("data", (chunk: string) => {
    const lines = `${pending}${chunk}`.split("\n");
    pending = lines.pop() ?? "";
    cursor.unfinishedLine = withoutTimestamp(pending);
    for (const line of lines) {
      const time = line.slice(0, line.indexOf(" "));
      if (time > writtenUntil) write(`${withoutTimestamp(line)}\n`);
      if (time > cursor.lastTime) cursor.lastTime = time;
    }
  });
  return new Promise((resolve) => stream.once("close", resolve));
}

function withoutTimestamp(line: string): string {
  return line.replace(/^[^ ]* ?/, "");
}
