import { appendFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { LOG_LIMIT_BYTES, limitLog } from "../../cluster/common/log-limit.ts";
import type { NodeId } from "../../core/ids.ts";

/** Returns a function that appends to a node's `stderr.log`, where the other drivers put it. */
export function stderrWriter(nodesPath: string): (node: NodeId, text: string) => void {
  /** The bytes since the last check of each file's size. */
  const unchecked = new Map<NodeId, number>();
  return (node, text) => {
    const file = join(nodesPath, node, "stderr.log");
    const bytes = (unchecked.get(node) ?? 0) + text.length;
    const isDue = bytes > LOG_LIMIT_BYTES / 8;
    try {
      if (!unchecked.has(node)) mkdirSync(join(nodesPath, node), { recursive: true });
      unchecked.set(node, isDue ? 0 : bytes);
      appendFileSync(file, text);
      if (isDue) limitLog(file);
    } catch {
      // The folder is gone or the disk is full. The history writer reports both.
    }
  };
}
