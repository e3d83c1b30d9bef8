import { writeSync } from "node:fs";
import { constants } from "node:os";
import { LastOutput } from "../../common/last-output.ts";
import { addContainer, untilStarted, type WatchedPod } from "../containers.ts";
import { type ContainerStatus, isActive, statusOf } from "../pod.ts";
import { followLog } from "./follow-log.ts";

/** One start of a node: an ephemeral container in the node's pod. */
export interface NodeContainer {
  readonly name: string;
  /** The container runtime's id. */
  readonly id: string;
  /**
   * Resolves when the kubelet reports the exit and the output has been read, to a description such as `exited with
   * status 3`. Null if the pod itself is gone or the run is over.
   */
  readonly ended: Promise<string | null>;
  lastOutput(): string;
}

/** Starts the container, and streams its output to `logFile`. @throws HarnessError if it cannot start. */
export async function startNodeContainer(
  pod: WatchedPod,
  container: { readonly name: string },
  logFile: string,
): Promise<NodeContainer> {
  const { uid, watch } = pod;
  const { name } = container;
  await addContainer(pod, container);
  const { containerID = "" } = await untilStarted(pod, name);
  const output = new LastOutput(logFile);
  const exited = watch.until(() => {
    const current = watch.get(uid);
    return current && isActive(current) ? howEnded(statusOf(current, name)) : null;
  });
  const ended = followLog(pod, name, exited, (line) => {
    try {
      writeSync(output.stderrFd, line);
    } catch {
      // A full disk on this machine must not abort the run here. The history writer reports it.
    }
  }).then(async () => {
    output.close();
    return (await exited) ?? null;
  });
  const id = containerID.replace(/^.*\/\//, "");
  return { name, id, ended, lastOutput: () => output.log() };
}

function howEnded(status: ContainerStatus | undefined): string | undefined {
  const { exitCode, message, reason } = status?.state.terminated ?? {};
  if (exitCode === undefined) return undefined;
  if (reason === "OOMKilled") return "was killed by the kernel for using too much memory";
  if (reason === "StartError") return `could not be executed (${message})`;
  const signal = Object.entries(constants.signals).find(([, id]) => id === exitCode - 128)?.[0];
  return signal ? `was killed by ${signal}` : `exited with status ${exitCode}`;
}
