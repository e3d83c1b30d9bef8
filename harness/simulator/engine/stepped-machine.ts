/** A thread of a stepped program. Its ids are those that the program sees. */
export interface StoppedThread {
  readonly id: number;
  readonly process: number;
  /** Whether it makes the system call at which a break point has stopped. */
  readonly isCalling: boolean;
  /** `struct user_regs_struct` */
  readonly registers: Buffer;
}

/** The inside of one stepper's machine. Its threads stand still whenever the simulator's own code runs. */
export interface SteppedMachine {
  readonly name: string;
  /** Where this process finds the root folder that the programs see. */
  readonly root: string;
  /** As the programs see it. */
  readonly dataFolder: string;
  /** The number of the stepper's report that the simulator is handling, if any. It is the same in each run of a plan. */
  readonly report: number | null;
  hostPathOf(path: string): string;
  threads(): readonly StoppedThread[];
  /** Calls `run` while a thread is in the system call that causes this report. `run` must end the simulation. */
  breakAt(report: number, run: () => void): void;
  /** Signals a process, lets the machine run on its own for a moment, and returns its output. The run must be over. */
  outputAfter(process: number, signal: NodeJS.Signals): string;
  /** Ends the simulation with this error. */
  fail(error: Error): void;
}
