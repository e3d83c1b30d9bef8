import type { Frame } from "../../core/history/trace.ts";

/** Some text, and the code that it is about. */
export interface Remark {
  readonly text: string;
  /** The user's line, and the line in a package if the package acted on its own. */
  readonly frames: readonly Frame[];
  /** All known frames, innermost first. */
  readonly stack: readonly Frame[];
}

/** One event of a story. */
export interface Step extends Remark {
  readonly atUs: number;
  /** The event's number in `replay --trace`. Null if it is not known. */
  readonly event: number | null;
  /** A node, or several. */
  readonly who: string;
  readonly kind: "operation" | "fault" | "crash" | "program" | "episode";
  /** The type of fault that a step of a fault injects. */
  readonly fault?: string;
  /** The nodes that said that they led, the newest last. Absent if the run did not ask them. */
  readonly leaders?: readonly string[];
  /** The history index of the operation for which the step happened. */
  readonly operation: number | null;
  /** Further lines, such as the writes that a power loss discarded. */
  readonly remarks: readonly Remark[];
  /** How much the step explains. A story has the steps with the most weight. */
  readonly weight: number;
}

/** The weights of the steps that the history has. Those of programs are lower. */
export const WEIGHTS = {
  crash: 110,
  named: 100,
  fault: 90,
  unanswered: 60,
  otherOperation: 50,
} as const;

export const NO_CODE = { frames: [], stack: [] } as const;

const MAX_PACKAGE_PATH_CHARS = 36;

/** `src/api.ts:14`, or `src/api.ts:14 via pg/lib/client.js:90`. */
export function framesText(frames: readonly Frame[]): string {
  return frames.map(({ file, line }) => `${file}:${line}`).join(" via ");
}

/** The same without the folders of a long path in a package: `bullmq/…/worker.js:90`. */
export function shortFramesText(frames: readonly Frame[]): string {
  const shortened = (frame: Frame): Frame =>
    frame.isInPackage && frame.file.length > MAX_PACKAGE_PATH_CHARS
      ? { ...frame, file: frame.file.replace(/^((?:@[^/]+\/)?[^/]+)\/.*\//, "$1/…/") }
      : frame;
  return framesText(frames.map(shortened));
}
