import { z } from "zod";
import type { Json } from "../../harness/core/values/json.ts";

/** A document. Each character is a unique integer, so that the checker can follow it. */
export const charactersSchema = z.custom<readonly number[]>(
  (value) => Array.isArray(value) && value.every(Number.isInteger),
);

/** The value of an `insert` or a `delete`. A successful completion adds the resulting text. */
export type EditValue = {
  readonly character: number;
  /** Only in an insert. */
  readonly position?: number;
  /** Only in a completed delete: whether the node still had the character. */
  readonly found?: boolean;
  readonly text?: readonly number[];
};

/** The text in the value of a successful operation, which the client has validated. */
export function textIn(value: Json): readonly number[] {
  return Array.isArray(value) ? value : ((value as EditValue).text ?? []);
}
