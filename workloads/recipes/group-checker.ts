import { healedAtNs, SETTLE_MS } from "../../harness/checkers/consistency/convergence/settling.ts";
import { defineChecker, type Violation } from "../../harness/checkers/define-checker.ts";
import type { History, Operation } from "../../harness/core/history/history.ts";
import { NS_PER_MS, type TimeNs } from "../../harness/core/ids.ts";
import type { Checker } from "../../harness/core/verdicts/checker.ts";
import { opRef, text } from "../../harness/core/verdicts/text.ts";

/**
 * A membership read may be stale, but must reflect the client's own leaves. A member that has left or become inactive
 * must eventually disappear.
 */
export function groupChecker(): Checker {
  return defineChecker({
    name: "group",
    anomalies: {
      "ghost-member": "A member was still listed long after it had left or become inactive.",
      "own-leave-unseen": "A client saw itself as a member after it had left.",
      "unknown-member": "The group listed a member that never joined.",
    },
    violations: (history) => {
      const group = groupIn(history);
      return history.operations.flatMap((read) =>
        namesIn(read).flatMap((name) => wrongMember(name, read, group) ?? []),
      );
    },
  });
}

interface Group {
  /** The successful joins, by member name. */
  readonly joined: ReadonlyMap<string, Operation>;
  readonly left: ReadonlyMap<string, Operation>;
  /** Unacknowledged joins, whose member names are unknown. */
  readonly open: readonly Operation[];
  /** The time of the last activity of this operation's client. */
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

function wrongMember(name: string, read: Operation, group: Group): Violation | null {
  const { completion, invoke } = read;
  const violation = (anomaly: string, why: string, other: Operation | undefined): Violation => ({
    anomaly,
    message: text`${name} was a member at ${opRef((completion ?? invoke).index)}, ${why}`,
    operations: other === undefined ? [read] : [other, read],
  });
  const { healedNs, joined, lastNs, left, open } = group;
  const leave = left.get(name);
  const hasLeft = leave?.completion && leave.completion.index < invoke.index;
  if (hasLeft && leave.invoke.process === invoke.process)
    return violation("own-leave-unseen", "after the same client had removed it", leave);
  const join = joined.get(name);
  const candidates =
    join === undefined ? open.filter((it) => it.invoke.index < invoke.index) : [join];
  if (candidates.length === 0)
    return violation("unknown-member", "but no client had joined under that name", undefined);
  const goneNs = hasLeft
    ? (leave.completion?.time ?? 0)
    : candidates.reduce((last, by) => Math.max(last, lastNs(by)), 0);
  if (invoke.time - Math.max(goneNs, healedNs) < SETTLE_MS * NS_PER_MS) return null;
  return violation(
    "ghost-member",
    `at least ${SETTLE_MS} ms after it had left or become inactive`,
    join,
  );
}
