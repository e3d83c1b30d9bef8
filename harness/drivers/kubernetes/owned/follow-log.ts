import type { ChildProcess } from "node:child_process";
import { within } from "../../common/within.ts";
import { podsPath, withQuery } from "../api.ts";
import type { WatchedPod } from "../containers.ts";

/** How long to wait for the remaining output of a container that has exited. */
const DRAIN_MS = 3_000;
const RECONNECT_MS = 1_000;

/**
 * Passes each line of a container's output to `write` once. A stream can end at any time, as when a proxy closes an
 * idle connection, so it is opened again from the last line's timestamp.
 * @param exited resolves when the container has exited, to a falsy value if its log is gone too.
 */
export async function followLog(
  { kubectl, name, namespace }: Pick<WatchedPod, "kubectl" | "name" | "namespace">,
  container: string,
  exited: Promise<unknown>,
  write: (line: string) => void,
): Promise<void> {
  let [newest, rest, isOver, isStopped] = ["", "", false, false];
  let child: ChildProcess | undefined;
  const read = (): Promise<unknown> => {
    const query = {
      container,
      follow: "true",
      timestamps: "true",
      ...(newest && { sinceTime: newest }),
    };
    child = kubectl.spawn(["get", "--raw", withQuery(`${podsPath(namespace)}/${name}/log`, query)]);
    // The server rounds `sinceTime` down to seconds. Its timestamps have a fixed width, so they compare as text.
    const written = newest;
    let pending = "";
    child.stderr?.resume();
    child.stdout?.setEncoding("utf8").on("data", (chunk: string) => {
      const lines = `${pending}${chunk}`.split("\n");
      pending = lines.pop() ?? "";
      rest = pending.slice(pending.indexOf(" ") + 1 || pending.length);
      for (const line of lines) {
        const time = line.slice(0, line.indexOf(" "));
        if (time > written) write(`${line.slice(time.length + 1)}\n`);
        if (time > newest) newest = time;
      }
    });
    return new Promise((resolve) => child?.once("close", resolve));
  };
  const drained = (async () => {
    for (let isLast = false; !isLast && !isStopped; ) {
      isLast = isOver;
      await read();
      await within(RECONNECT_MS, exited, () => {});
    }
  })();
  const hasLog = await exited;
  isOver = true;
  if (hasLog) await within(DRAIN_MS, drained, () => {});
  isStopped = true;
  child?.kill("SIGKILL");
  await drained;
  if (rest) write(`${rest}\n`);
}
