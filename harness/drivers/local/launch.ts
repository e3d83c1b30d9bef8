import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import path from "node:path";
import type { Readable, Writable } from "node:stream";
import { programNotExecutable, programNotFound } from "../../cluster/maelstrom/program-errors.ts";
import { HarnessError, type UsageError } from "../../core/errors.ts";
import type { NodeId } from "../../core/ids.ts";

export interface Command {
  /** A program on the PATH, or a path. A relative path is resolved from Faultline's working directory. */
  readonly file: string;
  readonly args: readonly string[];
  /** The working directory. Default: the node's data folder. */
  readonly folder?: string;
}

export interface ProcessSpec {
  readonly node: NodeId;
  readonly command: Command;
  readonly env: Readonly<Record<string, string>>;
  readonly dataFolder: string;
  readonly stderrFile: string;
}

/** A running child process. It has no stderr stream, because stderr goes to a file. */
export type Child = ChildProcess & {
  readonly pid: number;
  readonly stdin: Writable;
  readonly stdout: Readable;
};

/**
 * Starts a node as the leader of a new process group. Its stderr goes directly to a file, whereas execa would pipe it
 * through this process.
 * @throws UsageError if the program does not exist or is not executable.
 */
export async function launch(spec: ProcessSpec, stderrFd: number): Promise<Child> {
  const { command, dataFolder, env } = spec;
  try {
    const child = spawn(
      command.file.includes("/") ? path.resolve(command.file) : command.file,
      command.args,
      {
        cwd: command.folder ?? dataFolder,
        env: { ...process.env, ...env },
        stdio: ["pipe", "pipe", stderrFd],
        detached: true,
      },
    );
    // If spawning failed, the error arrives later as an event.
    if (child.pid === undefined) throw (await once(child, "error"))[0];
    return child as unknown as Child;
  } catch (thrown) {
    throw cannotStart(spec, thrown as NodeJS.ErrnoException);
  }
}

function cannotStart(spec: ProcessSpec, failure: NodeJS.ErrnoException): UsageError | HarnessError {
  const { file } = spec.command;
  switch (failure.code) {
    case "ENOENT":
      return programNotFound(file, failure);
    case "EACCES":
      return programNotExecutable(file, failure);
    default:
      return new HarnessError(`${spec.node} could not be started: ${failure.message}.`, {
        cause: failure,
      });
  }
}
