import type { RegisterAction, RegisterView } from "../model.ts";

/** An operation on one element of a set, and whether it found the element present. */
export interface MembershipAction {
  readonly kind: "add" | "remove" | "contains";
  /** Null if the operation did not report this, or never returned. Ignored for a contains that never returned. */
  readonly found: boolean | null;
}

const PRESENT = true;
const ABSENT = false;

/**
 * Models one element of a set as a boolean register. A successful add is a compare-and-set from absent to present, an
 * unsuccessful add is a read, and an add that does not report its result is a write.
 * @param actionOf describes an operation. All operations must use the same element, which is initially absent.
 */
export function membership<Input, Output>(
  actionOf: (input: Input, output: Output | undefined) => MembershipAction,
): RegisterView<Input, Output> {
  return {
    initial: ABSENT,
    action: (input, output) => registerAction(actionOf(input, output)),
    describeValue: (value) => (value === PRESENT ? "present" : "absent"),
  };
}

function registerAction({ kind, found }: MembershipAction): RegisterAction {
  if (kind === "contains") return { kind: "read", value: found };
  const after = kind === "add" ? PRESENT : ABSENT;
  if (found === null) return { kind: "write", value: after };
  return found === after ? { kind: "read", value: found } : { kind: "cas", from: found, to: after };
}
