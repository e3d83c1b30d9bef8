/** 254: usage error. 255: the harness or its environment failed. */
export type FailureExitCode = 254 | 255;

export interface ErrorFacts {
  /** How to fix the problem, in one or two sentences. */
  readonly hint?: string;
  readonly cause?: unknown;
}

/** An error for the user: what failed, with the value, and a hint. The CLI prints it without a stack trace. */
export class FaultlineError extends Error {
  readonly exitCode: FailureExitCode;
  readonly hint: string | undefined;

  constructor(exitCode: FailureExitCode, message: string, facts: ErrorFacts = {}) {
    super(message, { cause: facts.cause });
    this.name = new.target.name;
    this.exitCode = exitCode;
    this.hint = facts.hint;
  }
}

/** Bad flags, unknown names, malformed files: exit code 254. */
export class UsageError extends FaultlineError {
  constructor(message: string, facts: ErrorFacts = {}) {
    super(254, message, facts);
  }
}

/** A simulated thread looped without making a call, so no other thread could run. Another seed may avoid that loop. */
export class SpinError extends UsageError {}

/** The harness, the machine or the system under test failed to start: exit code 255. */
export class HarnessError extends FaultlineError {
  constructor(message: string, facts: ErrorFacts = {}) {
    super(255, message, facts);
  }
}

export function messageOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown);
}

/** The code of a system error, such as `ENOENT`. */
export function errorCodeOf(thrown: unknown): string | undefined {
  const hasCode = typeof thrown === "object" && thrown !== null && "code" in thrown;
  return hasCode && typeof thrown.code === "string" ? thrown.code : undefined;
}
