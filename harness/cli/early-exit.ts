import { printStatus, statusWritten } from "./output.ts";

/** The time that clients get to close their connections after the command has ended. */
const CLOSE_MS = 1_000;

let isExpected = false;

/**
 * Makes an exit before the end of the command an error with exit code 255. Otherwise a promise that never settles would
 * exit silently with 13, and `process.exit(0)` in a client or hook would look like VALID.
 * @returns a function to call when the command has ended.
 */
export function forbidEarlyExit(): () => void {
  let isStalled = false;
  process.once("beforeExit", () => {
    isStalled = true;
  });
  process.once("exit", (code) => {
    if (isExpected) return;
    if (isStalled) {
      printStatus(
        "faultline: The command ended without a result, because it was waiting for a promise that can never settle.",
      );
      printStatus(
        "Hint: Check that your configuration, clients and hooks resolve or reject every promise. If they do, this is a bug in Faultline.",
      );
    } else {
      printStatus(
        `faultline: The command ended without a result, because process.exit(${code}) was called.`,
      );
      printStatus(
        "Hint: Throw an error instead of calling process.exit in your configuration, clients and hooks.",
      );
    }
    process.exitCode = 255;
  });
  return () => {
    isExpected = true;
  };
}

/** Makes sure that the process exits, even if a client has left a socket or timer open. Flush stdout first. */
export async function exitSoon(): Promise<void> {
  await statusWritten();
  setTimeout(() => process.exit(), CLOSE_MS).unref();
}

/** Exits immediately with this code, even if the command has not ended. */
export function exitNow(code: number): never {
  isExpected = true;
  process.exit(code);
}
