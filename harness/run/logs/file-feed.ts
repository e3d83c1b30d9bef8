import { basename, join } from "node:path";
import { z } from "zod";
import { LOG_LIMIT_BYTES } from "../../cluster/common/log-limit.ts";
import type { ClusterSetup } from "../../cluster/driver.ts";
import { logFilesOf } from "../../cluster/server/definition.ts";
import { roleOf } from "../../cluster/server/roles.ts";
import { type LogFeed, type LogListener, noteLine } from "../../core/history/log-lines.ts";
import type { NodeId } from "../../core/ids.ts";
import { tryParseJson } from "../../core/values/json.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { Case } from "../case.ts";
import type { RunFolder } from "../folder/run-folder.ts";
import { FollowedFile } from "./follow-files.ts";

/** Short against the delay of a trigger, which is up to 50 ms. */
const POLL_MS = 10;
/** Docker puts this before each line of a Compose service. */
const DOCKER_TIMESTAMP = /^\d{4}-\d\d-\d\dT[\d:]{8}\.\d{9}Z /;

const noteSchema = z.object({ event: z.string(), detail: z.json() });

/** The logs of a cluster's nodes. Without a run folder, real nodes have none. */
export function logsOf(testCase: Case, { logs }: ClusterSetup, folder?: RunFolder): LogFeed {
  return logs ?? (folder ? fileFeed(folder, testCase) : { onLine: () => {} });
}

/**
 * The logs of real nodes, read from the run folder: each node's `stderr.log`, and the files that its definition lists
 * under `logs`. A container's files are copied there only when it stops. Nothing is read until there is a listener.
 */
function fileFeed({ nodesPath }: RunFolder, { plan, system }: Case): LogFeed {
  const { asserts: isBuiltIn, server } = traitsOf(system);
  const listeners: LogListener[] = [];
  const follow = (node: NodeId, file: string): FollowedFile =>
    new FollowedFile(file, (given) => {
      const line = isBuiltIn ? withoutEnvelope(given) : given.replace(DOCKER_TIMESTAMP, "");
      for (const listener of listeners) listener(node, line);
    });
  const isLocal = plan.driver === "local";
  const declared = plan.nodes.flatMap((node) => {
    const own = join(nodesPath, node);
    const files = server ? logFilesOf(roleOf(server, node), join(own, "data")) : [];
    return files.map((file) => follow(node, isLocal ? file : join(own, basename(file))));
  });
  const streams = plan.nodes.map((node) => follow(node, join(nodesPath, node, "stderr.log")));
  const live = isLocal ? [...streams, ...declared] : streams;
  let timer: NodeJS.Timeout | undefined;
  const flush = (): void => {
    if (timer) for (const file of live) file.poll();
  };
  return {
    onLine(listener) {
      listeners.push(listener);
      timer ??= setInterval(flush, POLL_MS).unref();
    },
    flush,
    close() {
      if (timer === undefined) return 0;
      clearInterval(timer);
      timer = undefined;
      // What nodes log while Faultline stops them is not part of the run.
      const late = server?.existing ? streams.filter(({ hasContent }) => !hasContent) : [];
      for (const file of [...late, ...(isLocal ? [] : declared)]) file.finish(LOG_LIMIT_BYTES);
      return [...streams, ...declared].reduce((sum, it) => sum + it.skippedBytes, 0);
    },
  };
}

/** The host of a built-in node wraps each note in JSON with timestamps, which the simulator does not have. */
function withoutEnvelope(line: string): string {
  const note = noteSchema.safeParse(tryParseJson(line)).data;
  return note ? noteLine(note.event, note.detail) : line;
}
