import type { Operation } from "../../core/history/history.ts";
import type { MessagePart } from "../../core/verdicts/verdict.ts";
import { letterOf } from "./letters.ts";

/** A reference to an operation by its letter, inside an explanation step. */
export interface Letter {
  readonly letter: string;
}

/**
 * Replaces operation references in an explanation step with their letters in the diagram: `the read at line 9`
 * becomes `the read at E`. A reference to an operation that is not drawn keeps its position.
 */
export function lettered(
  step: readonly MessagePart[],
  operations: readonly Operation[],
): readonly (string | Letter)[] {
  return step.flatMap((part): readonly (string | Letter)[] => {
    if (typeof part === "string") return [part];
    const drawn = part.ops.map((index) =>
      operations.findIndex(
        ({ completion, invoke }) => invoke.index === index || completion?.index === index,
      ),
    );
    if (drawn.includes(-1)) return [part.text];
    const isEnd = drawn.every((at, i) => operations[at]?.invoke.index !== part.ops[i]);
    return [...new Set(drawn)].flatMap((at, i) => [
      i > 0 ? ", " : isEnd ? "end of " : "",
      { letter: letterOf(at) },
    ]);
  });
}
