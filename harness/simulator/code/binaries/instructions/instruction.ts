export type Effect =
  | "other"
  /** Reads or writes memory that is not addressed by the stack pointer. */
  | "access"
  | "atomic"
  | "call"
  | "branch"
  | "jump"
  /** A return, or a jump to a computed address. */
  | "leave"
  /** Must not get a breakpoint, because it traps or behaves differently in a single step. */
  | "fragile"
  /** Alignment, or a marker. */
  | "nop";

export interface Instruction {
  readonly start: number;
  readonly effect: Effect;
  /** The destination of a call, branch or jump, or the address of a GOT entry that has it. 0 if unknown. */
  readonly target: number;
}

/** Appends the instructions of the code at an address. Returns false at the first invalid or incomplete one. */
export type Decoder = (code: Buffer, address: number, into: Instruction[]) => boolean;
