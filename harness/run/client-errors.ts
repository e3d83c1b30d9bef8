import { join } from "node:path";
import {
  isInternalError,
  readClientError,
  uncaughtText,
} from "../cluster/server/uncaught-errors.ts";
import type { NodeId } from "../core/ids.ts";
import type { RunFolder } from "./folder/run-folder.ts";
import type { Journal } from "./runner/journal.ts";

/** The watch of the latest run. It outlives the run, as the sockets and timers of clients can. */
let latest: ClientErrorWatch | null = null;

/**
 * Stops a run at the first uncaught error of its clients, as Ctrl-C would, and notes the error in the history. Further
 * errors are dropped, because a timer may throw again and again.
 */
export class ClientErrorWatch {
  readonly #failed = new AbortController();
  readonly signal = this.#failed.signal;
  readonly #log: (message: string) => void;
  #journal: Journal | null = null;
  #isReported = false;

  constructor(log: (message: string) => void) {
    this.#log = log;
  }

  begin(journal: Journal): void {
    this.#journal = journal;
    latest = this;
  }

  /** Call this before the nodes stop. That breaks connections, but an error can no longer affect the history. */
  end(folder: RunFolder, nodes: readonly NodeId[]): void {
    this.#journal = null;
    // These clients ran in the process of their node, which survived the error.
    for (const node of nodes) {
      const text = readClientError(join(folder.nodesPath, node));
      if (text !== null) this.#log(`Warning: ${text}. The clients of ${node} continued.`);
    }
  }

  report(
    text: string,
    hint = "Listen for the library's 'error' events, and catch every promise.",
  ): void {
    if (this.#isReported) return;
    this.#isReported = true;
    if (this.#journal === null) {
      this.#log(`Warning: ${text}. The history was already complete.`);
      return;
    }
    this.#journal.note({ note: "problem", message: text });
    this.#log(`Stopping. ${hint}`);
    this.#failed.abort();
  }
}

/**
 * Passes an uncaught error to the run. Only the command line calls this, because the uncaught errors of a test belong
 * to its test runner.
 * @returns false if no client can have caused the error.
 */
export function handleClientError(thrown: unknown): boolean {
  if (latest === null || isInternalError(thrown)) return false;
  latest.report(uncaughtText(thrown));
  return true;
}
