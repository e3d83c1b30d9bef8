import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "../../core/errors.ts";
import type { Trace } from "../../core/history/trace.ts";
import type { RunFolder } from "./run-folder.ts";

/**
 * Writes the console output of simulated nodes to their `stderr.log`, where the other drivers put it.
 * @returns the error for each file that could not be written.
 */
export function writeNodeOutput(folder: RunFolder, { events, nodes }: Trace): readonly string[] {
  const output = events.filter((event) => event.kind === "output");
  return nodes.flatMap((node) => {
    const lines = output.filter(({ lane }) => lane === node).map(({ text }) => `${text}\n`);
    if (lines.length === 0) return [];
    try {
      mkdirSync(join(folder.nodesPath, node), { recursive: true });
      writeFileSync(join(folder.nodesPath, node, "stderr.log"), lines.join(""));
      return [];
    } catch (thrown) {
      return [messageOf(thrown)];
    }
  });
}
