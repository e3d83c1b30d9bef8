import { messageIn } from "../../../core/history/log-record.ts";
import type { Plan } from "../../../core/plans/plan.ts";
import { oneLine } from "../../../core/text/visible.ts";
import { type RunFolder, readNodeLogTails } from "../../../run/folder/run-folder.ts";
import type { Finding } from "../finding.ts";

const NO_SPACE = /^.*no space left on device.*$/im;
const TAIL_BYTES = 256 * 1024;

/** The first node whose log says that its disk is full. Such a server may retry forever, without ever becoming ready. */
export function fullDiskIn(folder: RunFolder, { driver }: Plan): Finding | null {
  const [message] = readNodeLogTails(folder, TAIL_BYTES).flatMap(({ node, tail }) => {
    const line = NO_SPACE.exec(tail)?.[0];
    return line ? `${node} has no space left on device: ${oneLine(messageIn(line), 300)}` : [];
  });
  if (message === undefined) return null;
  const fix =
    driver === "docker"
      ? "Raise diskMegabytes in the definition (default: 64), or make the server preallocate less."
      : "Free some space, or make the server preallocate less. On Docker, diskMegabytes sets the size of a node's disk.";
  return { name: "disk", state: "missing", message, fix };
}
