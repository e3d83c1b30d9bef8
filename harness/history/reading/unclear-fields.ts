import { UsageError } from "../../core/errors.ts";
import type { Names } from "./format.ts";

/** A file whose extra fields can be read in several ways. It is an error only if they lead to different verdicts. */
export class UnclearFields extends UsageError {
  /** Additions to the user's mappings. The first reading does not use the unclear fields. */
  readonly readings: readonly [Names, ...Names[]];

  constructor({ hint, message }: UsageError, readings: UnclearFields["readings"]) {
    super(message, { ...(hint !== undefined && { hint }) });
    this.readings = readings;
  }
}
