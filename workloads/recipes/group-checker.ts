import type { Checker } from "../../harness/checkers/checker.ts";
import { healedAtNs, SETTLE_MS } from "../../harness/checkers/consistency/convergence/settling.ts";
import { defineChecker, type Violation } from "../../harness/checkers/define-checker.ts";
import type { History, Operation } from "../../harness/core/history.ts";
import { NS_PER_MS, type TimeNs } from "../../harness/core/ids.ts";
import { opRef, text } from "../../harness/core/text.ts";

/**
 * Whoever looks at a group may see how it was, but never goes back behind what it did itself; and who has left or fallen silent is
 * gone in the end.
 */
export function groupChecker(): Checker {
  return defineChecker({
    name: "group",
    anomalies: {
      "ghost-member": "Somebody was a member still, long after they had left or fallen silent.",
      "own-leave-unseen": "A client saw itself as a member after it had left.",
      "unknown-member": "Somebody was a member who never joined.",
    },
    violations: (history) => {
      const group = groupIn(history);
      return history.operations.flatMap((look) =>
        namesIn(look).flatMap((name) => wrongMember(name, look, group) ?? []),
      );
    },
  });
}

interface Group {
  /** By name, where the client was told that it had joined. */
  readonly joined: ReadonlyMap<string, Operation>;
  readonly left: ReadonlyMap<string, Operation>;
  /** Joins of which nobody knows whether, and as whom. */
  readonly open: readonly Operation[];
  /** When the client of this operation did anything for the last time. */
  readonly lastNs: (by: Operation) => TimeNs;
  readonly healedNs: TimeNs;
}

function groupIn(history: History): Group {
  const { operations } = history;
  const named = (f: string) =>
    new Map(
      operations
        .filter(({ completion, invoke }) => invoke.f === f && completion?.type === "ok")
        .map((operation) => [String(operation.completion?.value), operation]),
    );
  return {
    joined: named("join"),
    left: named("leave"),
    open: operations.filter(
      ({ completion, invoke }) => invoke.f === "join" && completion?.type !== "ok",
    ),
    lastNs: ({ invoke: { process } }) => {
      const last = history.byProcess().get(process)?.at(-1);
      return last?.completion?.time ?? last?.invoke.time ?? 0;
    },
    healedNs: healedAtNs(history),
  };
}

function namesIn({ completion, invoke }: Operation): readonly string[] {
  if (invoke.f !== "members" || completion?.type !== "ok") return [];
  return Array.isArray(completion.value) ? completion.value.map(String) : [];
}

function wrongMember(name: string, look: Operation, group: Group): Violation | null {
  const { completion, invoke } = look;
  const tell = (anomaly: string, why: string, other: Operation | undefined): Violation => ({
    anomaly,
    message: text`${name} was a member at ${opRef((completion ?? invoke).index)}, ${why}`,
    operations: other === undefined ? [look] : [other, look],
  });
  const { healedNs, joined, lastNs, left, open } = group;
  const leave = left.get(name);
  const isOver = leave?.completion && leave.completion.index < invoke.index;
  if (isOver && leave.invoke.process === invoke.process)
    return tell("own-leave-unseen", "after its own client had taken it away", leave);
  const join = joined.get(name);
  const suspects =
    join === undefined ? open.filter((it) => it.invoke.index < invoke.index) : [join];
  if (suspects.length === 0)
    return tell("unknown-member", "and nobody had joined as that", undefined);
  const goneNs = isOver
    ? (leave.completion?.time ?? 0)
    : suspects.reduce((last, by) => Math.max(last, lastNs(by)), 0);
  if (invoke.time - Math.max(goneNs, healedNs) < SETTLE_MS * NS_PER_MS) return null;
  return tell("ghost-member", `${SETTLE_MS} ms and more after it had left or fallen silent`, join);
}
