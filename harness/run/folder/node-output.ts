import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "../../core/errors.ts";
import type { Trace } from "../../core/history/trace.ts";
import type { RunFolder } from "./run-folder.ts";

/**
 * Writes the console output of simulated nodes to their `stderr.log`, where the other drivers put it.
 * @returns the error for each file that could not be written.
 */
export function writeNodeOutput(folder: RunFolder, trace: Trace): readonly string[] {
  return Object.entries(trace.output ?? outputIn(trace)).flatMap(([node, text]) => {
    if (text === "") return [];
    try {
      mkdirSync(join(folder.nodesPath, node), { recursive: true });
      writeFileSync(join(folder.nodesPath, node, "stderr.log"), text);
      return [];
    } catch (thrown) {
      return [messageOf(thrown)];
    }
  });
}

function outputIn({ events, nodes }: Trace): Readonly<Record<string, string>> {
  const output = events.filter((event) => event.kind === "output");
  const linesOf = (node: string) =>
    output.flatMap(({ lane, text }) => (lane === node ? `${text}\n` : []));
  return Object.fromEntries(nodes.map((node) => [node, linesOf(node).join("")]));
}
