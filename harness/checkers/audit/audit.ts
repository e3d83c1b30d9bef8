import { faultRecords } from "../../core/faults/faults.ts";
import { type AuditedWrite, type AuditRange, auditedWrites } from "../../core/history/audit.ts";
import type { History } from "../../core/history/history.ts";
import { divergenceIn, harnessNotes, notedLines, stuckIn } from "../../core/history/notes.ts";
import { isWrite } from "../../core/history/operation-types.ts";
import type { Audit } from "../../core/plans/plan.ts";
import { plural } from "../../core/values/plural.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import type { ClaimedModel } from "../../core/verdicts/consistency.ts";
import type { NotTested } from "../../core/verdicts/not-tested.ts";
import { renderFinding } from "../../core/verdicts/render.ts";
import { joinText, opRange, opRef, type Text, text } from "../../core/verdicts/text.ts";
import { type Doubt, withDoubts } from "../../core/verdicts/verdict.ts";
import { isClaimed } from "../by-claim.ts";
import { verdictOn, withLostWrites } from "../findings.ts";
import { exitName } from "../health/exit-name.ts";

const SHOWN_RANGES = 3;

/** `at` is the position among all audited writes. */
type Write = AuditedWrite & { readonly at: number };

interface Replica {
  readonly node: string;
  readonly error: string | undefined;
  readonly isDown: boolean;
  /** The first wrong value. */
  readonly found: string | undefined;
  readonly writes: Readonly<Record<AuditRange["state"], readonly Write[]>>;
}

interface Audited {
  readonly history: History;
  readonly plan: Audit;
  /** The writes that at least one replica has. */
  readonly present: ReadonlySet<Write>;
}

/** Compares each node's own copy of the data, as the audit noted it, with the acknowledged writes. */
export function audit(plan: Audit, claimed: readonly ClaimedModel[] | null): Checker {
  return {
    name: "audit",
    anomalies: {
      "replica-hole":
        "A replica lacks acknowledged writes that another replica has. It has applied later writes, so it is not just behind.",
      "replica-missed-delete":
        "A replica has a key whose delete was acknowledged. It has applied later writes, so it is not just behind.",
      "replica-mismatch": "A replica has a value that was never written to that key.",
      "replica-divergence":
        "After an episode of faults, replicas kept different values for a key. Each has applied later writes, so none is just behind.",
    },
    async check(history) {
      const divergence = divergenceIn(history);
      if (divergence) return verdictOn([divergenceFinding(divergence, history)], null, {});
      const reason = "The replicas were not audited, because a node was stuck.";
      if (stuckIn(history)) return withDoubts({ valid: true }, [], [{ subject: "audit", reason }]);
      const all = auditedWrites(history, plan.operation).map((write, at) => ({ ...write, at }));
      const replicas = replicasIn(history, all);
      const unfinished = whyUnfinished(replicas, history);
      const present = onAnyReplica("present", replicas);
      const holes = onAnyReplica("hole", replicas);
      const absent = all.filter((write) => !present.has(write));
      // A write is lost only if every replica was read, and one of them has gone past it.
      const lost = unfinished ? [] : absent.filter((write) => holes.has(write));
      const mustBeComplete = plan.repairsOnRequest ? [] : replicas;
      const audited = { history, plan, present };
      const findings = [
        ...(isClaimed("no-lost-writes", claimed)
          ? findingOn("lost-write", lost, "No replica has these acknowledged writes", audited)
          : []),
        ...mustBeComplete.flatMap((it) => differencesOf(it, audited)),
      ];
      const doubts = [
        ...(unfinished ? [unfinished] : []),
        ...ifReadOnly(history, plan),
        ...ifUndecided(absent.length - lost.length, replicas),
        ...mustBeComplete.flatMap((it) => ifStuck(it, present, plan)),
      ];
      const total = { acknowledged: all.length, lost: lost.length };
      const details = { ...total, replicas: replicas.map(countsOf) };
      return {
        ...withLostWrites(withDoubts(verdictOn(findings, null, { details }), doubts), total),
        measurements: [{ name: "audit", text: summaryOf(all, lost, replicas) }],
        covered: ["audit"],
        notTested: gapsOf(replicas, plan),
      };
    },
  };
}

function divergenceFinding(
  { key, keyCount, values, waitedMs }: NonNullable<ReturnType<typeof divergenceIn>>,
  history: History,
) {
  const changes = history.operations.filter(
    ({ invoke }) => String(invoke.key) === key && isWrite(invoke),
  );
  const ops = changes.slice(-SHOWN_RANGES).map((it) => (it.completion ?? it.invoke).index);
  const copies = Object.entries(values).map(
    ([node, value]) => `${node} has ${value ?? "no value"}`,
  );
  const summary = `Replicas differed in ${plural(keyCount, "key")} for ${waitedMs / 1_000} s without a fault, although each has a later write`;
  const message = text`${summary}. For the key ${key}, ${copies.join(", ")}. Its last changes: ${joinText(ops.map(opRef), ", ")}.`;
  return renderFinding({ anomaly: "replica-divergence", message, ops }, history);
}

function onAnyReplica(
  state: AuditRange["state"],
  replicas: readonly Replica[],
): ReadonlySet<Write> {
  return new Set(replicas.flatMap(({ writes }) => writes[state]));
}

/** A hole that all replicas share is a lost write, and no difference. */
function differencesOf({ found, node, writes }: Replica, audited: Audited) {
  const missed = writes.hole.filter((write) => audited.present.has(write));
  const holes = missed.filter(({ value }) => value !== null);
  const deletes = missed.filter(({ value }) => value === null);
  const lacks = `Node ${node} lacks ${plural(holes.length, "acknowledged write")}, although it has later ones`;
  const keeps = `Node ${node} still has ${plural(deletes.length, "deleted key")}, although it has later writes`;
  const differs = `Node ${node} has a wrong value, such as ${found}, for ${plural(writes.wrong.length, "key")}`;
  return [
    ...findingOn("replica-hole", holes, lacks, audited).map((it) => ({
      group: holeGroup(node, holes, audited.history),
      ...it,
    })),
    ...findingOn("replica-missed-delete", deletes, keeps, audited),
    ...findingOn("replica-mismatch", writes.wrong, differs, audited),
  ];
}

/** One finding for all of `writes`, if there are any. */
function findingOn(anomaly: string, writes: readonly Write[], summary: string, audited: Audited) {
  if (writes.length === 0) return [];
  const ranges = consecutive(writes);
  const message = text`${summary}: ${rangesText(ranges, audited.plan)}.`;
  const ops = [...new Set(ranges.slice(0, SHOWN_RANGES).flat())].map((it) => it.acknowledged);
  return [renderFinding({ anomaly, message, ops, ...groupOfReused(writes) }, audited.history)];
}

function ifUndecided(count: number, replicas: readonly Replica[]): readonly Doubt[] {
  if (count === 0 || replicas.every((it) => it.error)) return [];
  const reason = `No replica has ${plural(count, "acknowledged write")}, but the nodes may only be behind, or not store those keys. Raise --audit-timeout, and check readReplica.`;
  return [{ reason }];
}

function countsOf({ node, writes: { behind, hole, present, wrong } }: Replica) {
  return {
    node,
    present: present.length,
    holes: hole.length,
    behind: behind.length,
    wrong: wrong.length,
  };
}

function summaryOf(all: readonly Write[], lost: readonly Write[], replicas: readonly Replica[]) {
  return [
    plural(all.length, "acknowledged write"),
    ...(lost.length > 0 ? [`${lost.length} lost`] : []),
    ...replicas.map(({ node, writes }) => `${writes.present.length} on ${node}`),
  ].join(", ");
}

function replicasIn(history: History, all: readonly Write[]): readonly Replica[] {
  const positions = new Map(all.map(({ acknowledged, at }) => [acknowledged, at]));
  const writesIn = ({ first, last }: AuditRange) =>
    all.slice(positions.get(first), (positions.get(last) ?? -1) + 1);
  return notedLines(history).flatMap(({ note }) => {
    if (note.note !== "audit") return [];
    const { error, isDown = false, node, ranges } = note;
    const of = (state: AuditRange["state"]) =>
      ranges.filter((range) => range.state === state).flatMap(writesIn);
    const missing = { hole: of("hole"), behind: of("behind"), elsewhere: of("elsewhere") };
    const writes = { ...missing, present: of("present"), wrong: of("wrong") };
    return { node, error, isDown, writes, found: ranges.find(({ found }) => found)?.found };
  });
}

function whyUnfinished(replicas: readonly Replica[], history: History): Doubt | null {
  const failed = replicas.find(({ error }) => error !== undefined);
  if (failed) {
    const { error = "", isDown, node } = failed;
    const reason = `The replica on ${node} could not be audited: ${error.split("\n")[0]?.replace(/\.?$/, ".")}`;
    // Any other error of a restart is the driver's.
    return isDown && error.includes("did not start")
      ? { ...exitName("no-restart", error), node, reason }
      : { reason };
  }
  if (notedLines(history).some(({ note }) => note.note === "audit-end")) return null;
  return {
    reason: "The replicas were not all audited, because the run ended early or no write succeeded.",
  };
}

function ifReadOnly(history: History, { operation, timeoutMs }: Audit): readonly Doubt[] {
  const last = harnessNotes(history).findLast((it) => it.note === "audit");
  if (!last?.isReadOnly) return [];
  const reason = `The system did not recover: no write succeeded in the ${timeoutMs / 1_000} s after the audit restarted ${last.node}. If it needs longer, raise --audit-timeout.`;
  return [{ name: `availability/no-recovery: ${operation} not served`, node: last.node, reason }];
}

/** The audit waits for as long as a replica gains writes, so one that is still behind has stopped. */
function ifStuck(
  { node, writes }: Replica,
  present: ReadonlySet<Write>,
  { timeoutMs }: Audit,
): readonly Doubt[] {
  const { length } = writes.behind.filter((write) => present.has(write));
  const reason = `Node ${node} is ${plural(length, "write")} behind, and gained none in ${timeoutMs / 1_000} s. If it needs longer, raise --audit-timeout.`;
  return length === 0 ? [] : [{ name: "audit/stuck-replica", node, reason }];
}

/** A missing stretch of the log would also affect keys that were written once. */
function groupOfReused(writes: readonly Write[]): { readonly group?: string } {
  return writes.every((it) => it.versions && it.value !== null)
    ? { group: "only reused keys" }
    : {};
}

/** A node that fails to catch up has another bug than one that loses what it had. The middle of a hole is the least ambiguous. */
function holeGroup(node: string, holes: readonly Write[], history: History): string {
  const index = holes[Math.floor(holes.length / 2)]?.acknowledged ?? 0;
  const earlier = faultRecords(history).filter(({ op }) => op.index < index);
  const latest = new Map(earlier.map(({ record }) => [record.fault, record]));
  const wasFaulty = [...latest.values()].some(
    (it) => it.outcome === "installed" && it.nodes.includes(node),
  );
  return `written while the node had ${wasFaulty ? "a" : "no"} fault`;
}

/** The first and the last write of each unbroken sequence. */
function consecutive(writes: readonly Write[]): readonly (readonly [Write, Write])[] {
  const ranges: [Write, Write][] = [];
  for (const write of writes) {
    const previous = ranges.at(-1);
    if (previous?.[1].at === write.at - 1) previous[1] = write;
    else ranges.push([write, write]);
  }
  return ranges;
}

function rangesText(ranges: ReturnType<typeof consecutive>, { operation }: Audit): Text {
  const nameOf = ({ key, value }: Write) =>
    operation === "add"
      ? `element ${value} of set ${key}`
      : `${value === null ? "the delete of " : ""}${key}`;
  const shown = ranges.slice(0, SHOWN_RANGES).map(([first, last]) => {
    const names = [...new Set([first, last])].map(nameOf).join(" to ");
    return text`${names} (${opRange(first.acknowledged, last.acknowledged)})`;
  });
  const more = ranges.length - shown.length;
  return joinText(more > 0 ? [...shown, `and ${plural(more, "more range")}`] : shown, ", ");
}

function gapsOf(replicas: readonly Replica[], plan: Audit): readonly NotTested[] {
  const kind = "audit";
  const gaps: NotTested[] = [];
  if (!plan.restarts)
    gaps.push({
      kind,
      message: "The audit restarted no node: kills are unavailable or not tolerated.",
    });
  for (const { node, writes } of replicas) {
    if (writes.behind.length > 0) {
      const message = `Node ${node} was still ${plural(writes.behind.length, "write")} behind at the end of its audit.`;
      gaps.push({ kind, message, hint: "Raise --audit-timeout." });
    }
    const damaged = writes.hole.length + writes.wrong.length;
    if (plan.repairsOnRequest && damaged > 0)
      gaps.push({
        kind,
        message: `Node ${node} lacks ${plural(damaged, "write")} until a repair is requested.`,
      });
  }
  return gaps;
}
