/** What an operation waits for: an ordinary system call, or a sync, which takes much longer. */
export type Wait = "io" | "sync";

/** What the simulated `node:fs` needs from the process that uses it. */
export interface FileHost {
  cwd(): string;
  /** The process's wall clock. */
  nowMs(): number;
  /** False after the exit. Code that still runs then, such as a `catch` around `process.exit`, must change no file. */
  isAlive(): boolean;
  /** Runs `run` in a later event of this process, and never after the process has ended. */
  later(wait: Wait, run: () => void): void;
  /** Stops the run because the program used something that is not simulated, such as `fs.watch`. */
  refuse(name: string): never;
  /** Runs a system call that changes a file or makes it durable. A fault can end the process before or after it. */
  change<T>(call: string, path: string, run: () => T, detail?: Buffer | string): T;
  /** Reports a system call at which no fault is aimed. Call it just after the call. */
  onCall?(call: string, path: string, detail?: Buffer): void;
  /** Receives the bytes of each write to a file. */
  onWritten?(bytes: Buffer): void;
  /** Receives what the program writes to the file for assertions. */
  onSdkOutput?(text: string): void;
  /** Writes to the standard output or the standard error. */
  print(fd: 1 | 2, text: string): void;
}

/**
 * A file operation, written once for all three styles of the API. It yields before each system call, so an asynchronous
 * `writeFile` can be interrupted between truncating and writing, as a real one can. The code before the first yield
 * validates the arguments.
 */
export type Steps<T> = Generator<Wait, T, void>;

export function runNow<T>(steps: Steps<T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}

/** Runs each step in an event of its own. Invalid arguments throw at once, as they do in Node.js. */
export function runLater<T>(
  host: FileHost,
  steps: Steps<T>,
  done: (error: unknown, result?: T) => void,
): void {
  const advance = (): void => {
    let step: IteratorResult<Wait, T>;
    try {
      step = steps.next();
    } catch (error) {
      done(error);
      return;
    }
    if (step.done) done(null, step.value);
    else host.later(step.value, advance);
  };
  const first = steps.next();
  if (first.done) host.later("io", () => done(null, first.value));
  else host.later(first.value, advance);
}

export function runPromised<T>(host: FileHost, steps: Steps<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    runLater(host, steps, (error, result) => (error ? reject(error) : resolve(result as T)));
  });
}
