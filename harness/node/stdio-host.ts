import { note, readInit, startProgram } from "./host-process.ts";
import { eachLine } from "./line-splitter.ts";
import type { Message } from "./message.ts";
import type { NodeRuntime, Output } from "./node-runtime.ts";
import type { NodeSettings } from "./node-settings.ts";
import { parseMessage } from "./parse-message.ts";
import type { ProgramFactory } from "./program.ts";

/**
 * Runs a node program in this process as a Maelstrom node, with JSON lines on stdin and stdout and its log on stderr.
 * Exits with code 0 when stdin closes, and with 1 if a handler throws or the disk fails.
 */
export function hostOnStdio(createProgram: ProgramFactory, settings: NodeSettings): void {
  let runtime: NodeRuntime | undefined;
  const take = (message: Message): void => {
    const init = runtime ? null : readInit(message);
    if (init) runtime = startProgram(createProgram, init, settings, flush);
    else runtime?.deliver(message);
  };
  eachLine(process.stdin, (line) => {
    const parsed = parseMessage(line);
    if (parsed.kind === "garbage") note("bad-input", { problem: parsed.problem, line });
    else take(parsed.message);
  });
  process.stdin.on("end", () => process.stdout.write("", () => process.exit(0)));
  // The process that was reading stdout has exited, so there are no clients left.
  process.stdout.on("error", () => process.exit(0));
}

function flush(outputs: readonly Output[]): void {
  process.stdout.write(outputs.map(({ line }) => `${line}\n`).join(""));
}
