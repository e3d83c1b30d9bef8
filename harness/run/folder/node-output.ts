import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "../../core/errors.ts";
import type { ProgramStacks, Trace } from "../../core/history/trace.ts";
import type { RunFolder } from "./run-folder.ts";

/**
 * Writes the console output of simulated nodes to their `stderr.log`, where the other drivers put it.
 * @returns the error for each file that could not be written.
 */
export function writeNodeOutput(folder: RunFolder, trace: Trace): readonly string[] {
  return writeForNodes(folder, "stderr.log", trace.output ?? outputIn(trace));
}

/** The same for the stacks of stuck nodes, as they were printed. */
export function writeStacks(folder: RunFolder, all: readonly ProgramStacks[]): readonly string[] {
  const texts: Record<string, string> = {};
  for (const { node, text } of all) texts[node] = (texts[node] ?? "") + text;
  return writeForNodes(folder, "stacks.txt", texts);
}

function writeForNodes(folder: RunFolder, file: string, texts: Readonly<Record<string, string>>) {
  return Object.entries(texts).flatMap(([node, text]) => {
    if (text === "") return [];
    try {
      mkdirSync(join(folder.nodesPath, node), { recursive: true });
      writeFileSync(join(folder.nodesPath, node, file), text);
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
