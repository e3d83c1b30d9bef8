import { Readable } from "node:stream";
import { vi } from "vitest";
import yargs from "yargs";
import { FaultlineError } from "../../../core/errors.ts";
import { checkCommand } from "../../commands/check.ts";

export interface Outcome {
  readonly exitCode: number;
  readonly stdout: string;
  /** Warnings, or the error and its hint. */
  readonly stderr: string;
}

/** Runs `faultline check` without starting a process. A crash is thrown. */
export async function checkInProcess(args: readonly string[], stdin = ""): Promise<Outcome> {
  const output = { stdout: "", stderr: "" };
  const input = Readable.from([Buffer.from(stdin)]) as typeof process.stdin;
  const spies = [
    vi.spyOn(process, "stdin", "get").mockReturnValue(input),
    ...(["stdout", "stderr"] as const).map((name) =>
      vi.spyOn(process[name], "write").mockImplementation((text) => {
        output[name] += text;
        return true;
      }),
    ),
  ];
  try {
    const cli = yargs(["check", ...args]);
    // As in main.ts: formatting the help takes longer than most checks.
    Reflect.get(cli, "getInternalMethods").call(cli).getUsageInstance().cacheHelpMessage = () => {};
    await cli
      .command({ command: "check <history>", describe: "", ...checkCommand })
      .strict()
      .fail(false)
      .parseAsync();
    return { ...output, exitCode: Number(process.exitCode) };
  } catch (error) {
    if (!(error instanceof FaultlineError)) throw error;
    return { ...output, exitCode: error.exitCode, stderr: `${error.message}\n${error.hint}` };
  } finally {
    process.exitCode = undefined;
    for (const spy of spies) spy.mockRestore();
  }
}
