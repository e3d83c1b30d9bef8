import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";

/** Starting a process blocks the agent, so the reply and the probes of a change go first. */
const REFILL_MS = 30;

/** A program that is started ahead of each use, and waits for its input. It exits when this process does. */
export function standby(file: string, args: readonly string[]) {
  let next: ChildProcessWithoutNullStreams | null = null;
  const start = (): ChildProcessWithoutNullStreams => {
    const child = spawn(file, args).on("error", () => {});
    child.stdin.on("error", () => {});
    child.stderr.resume();
    return child;
  };
  /** Resolves to the output as soon as it matches `end`, without waiting for the exit. Null if it never matches. */
  return async (input: string, end: RegExp): Promise<string | null> => {
    const { stdin, stdout } = next?.stdout.readable ? next : start();
    next = null;
    stdin.end(input);
    let output = "";
    for await (const chunk of stdout) {
      output += chunk;
      if (!end.test(output)) continue;
      setTimeout(() => {
        next ??= start();
      }, REFILL_MS);
      return output;
    }
    return null;
  };
}
