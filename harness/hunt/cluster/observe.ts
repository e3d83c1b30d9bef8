import { z } from "zod";
import { tookEffect } from "../../checkers/check-run.ts";
import { earlyHangNs } from "../../core/faults/early-hang.ts";
import { episodesIn } from "../../core/faults/episodes.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import { ioSiteSchema } from "../../core/faults/io-sites.ts";
import { maintenanceEvent } from "../../core/faults/maintenance.ts";
import { needsOf, POWER_LOSS, TORN_WRITE } from "../../core/faults/needs.ts";
import { beforeFinalReads } from "../../core/history/final-phase.ts";
import type { History } from "../../core/history/history.ts";
import { templateOf } from "../../core/history/log-lines.ts";
import { harnessNotes, stuckIn } from "../../core/history/notes.ts";
import type { Op } from "../../core/history/op.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import { groupOfProcess } from "../../core/plans/client-groups.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { withoutValues } from "../../core/verdicts/failure-groups.ts";
import { hasTrait } from "../../nemesis/faults/registry.ts";
import { needsLeader } from "../../nemesis/targets.ts";
import type { RunFolder } from "../../run/folder/run-folder.ts";
import { readTimedLines } from "../../run/logs/timed-lines.ts";

export const BEHAVIOR_KINDS = ["log", "error", "failover", "assertion"] as const;
export type BehaviorKind = (typeof BEHAVIOR_KINDS)[number];

/** What a run reached, whatever its verdict. Times count from the moment that the cluster was up. */
export const observationSchema = z.object({
  /** Each at its first occurrence. */
  behaviors: z.array(
    z.object({ kind: z.enum(BEHAVIOR_KINDS), text: z.string(), atMs: z.number() }),
  ),
  /** The faults that took effect, with the time at which their injection began. */
  faults: z.array(z.object({ fault: z.string(), target: z.string().optional(), atMs: z.number() })),
  /** Each run of a maintenance operation. */
  maintenance: z.array(z.object({ operation: z.string(), succeeded: z.boolean() })).optional(),
  /** The groups of clients that had no success. */
  starved: z
    .array(z.object({ workload: z.string(), fromMs: z.number(), untilMs: z.number() }))
    .optional(),
  /** The share of the operations that succeeded. */
  servedShare: z.number().optional(),
  /** The longest time that it took to fill a set of tables. */
  preloadMs: z.number().optional(),
  /** The faults after which a node did not come back. */
  unhealed: z.array(z.string()),
  /** The faults of the episode after which the run waited in vain for a node. */
  stuckAfter: z.array(z.string()).optional(),
  /** The episodes that began, by their positions in the plan. */
  episodes: z.array(z.object({ phase: z.int(), position: z.int(), atMs: z.number() })).default([]),
  /** The number of changes of leader, whatever caused them. */
  failovers: z.number(),
  /** The time from a fault on the leader until another node was seen to lead. */
  failoversMs: z.array(z.number()).default([]),
  /** For each fault that was aimed at a leader, whether it hit one. */
  leaderHits: z.array(z.boolean()),
  /** How long crashed nodes took to be ready again. */
  restartsMs: z.array(z.number()),
  sites: z.array(ioSiteSchema).readonly(),
  /** The number of stalls at code sites. Absent if the programs have no sites. */
  stalls: z.number().optional(),
  /** With the operations, these measure the cost of a simulated run. */
  stops: z.object({ start: z.number(), total: z.number() }).optional(),
  operations: z.number().optional(),
  /** For how long the clients ran the workloads, without the final reads. */
  workMs: z.number(),
});
export type Observation = Readonly<z.infer<typeof observationSchema>>;

export const NOTHING_OBSERVED: Observation = {
  behaviors: [],
  faults: [],
  unhealed: [],
  episodes: [],
  failovers: 0,
  failoversMs: [],
  leaderHits: [],
  restartsMs: [],
  sites: [],
  workMs: 0,
};

/** A log whose lines differ in more than their numbers has no end of templates. */
const MAX_BEHAVIORS = 2_000;

/** @param folder has the logs of the nodes. */
export function observe(history: History, folder: RunFolder | null, plan: Plan): Observation {
  const behaviors = new Map<string, Observation["behaviors"][number]>();
  const add = (kind: BehaviorKind, text: string, atNs: TimeNs): void => {
    if (!behaviors.has(kind + text) && behaviors.size < MAX_BEHAVIORS)
      behaviors.set(kind + text, { kind, text, atMs: atNs / NS_PER_MS });
  };
  const records = faultRecords(history);
  const failovers = records.filter(({ record }) => record.failover?.to);
  for (const { op, record } of failovers) add("failover", record.fault, op.time);
  const { held = [], heldAtMs = [] } =
    harnessNotes(history).find((it) => it.note === "assertions") ?? {};
  for (const [at, message] of held.entries())
    add("assertion", message, (heldAtMs[at] ?? 0) * NS_PER_MS);
  const { columns, lines } = history;
  const starved = new Set(plan.groups);
  let servedCount = 0;
  let preloadNs = 0;
  for (let row = 0; row < columns.count; row++) {
    if (columns.outcome(row) === "ok") servedCount++;
    if (lines.f(columns.invoke(row)) === "preload")
      preloadNs = Math.max(
        preloadNs,
        Math.min(columns.endNs(row), history.endNs) - columns.startNs(row),
      );
    const group =
      columns.outcome(row) === "ok" && groupOfProcess(plan, lines.process(columns.invoke(row)));
    if (group && columns.startNs(row) <= group.untilMs * NS_PER_MS) starved.delete(group);
    if (columns.outcome(row) !== "fail" && columns.outcome(row) !== "info") continue;
    const error = [lines.error(columns.completion(row))].flat().at(-1);
    add("error", withoutValues(String(error)), columns.endNs(row));
  }
  // Indented lines continue a message, as in a stack trace.
  for (const { text, time } of folder ? readTimedLines(folder) : [])
    if (/^\S/.test(text)) add("log", templateOf(text), time);
  const invokedMs = (op: Op): number =>
    (history.nemesisOps.findLast((it) => it.f === op.f && it.index < op.index) ?? op).time /
    NS_PER_MS;
  const effective = [...new Set(records.map(({ record }) => record.fault))].filter((it) =>
    tookEffect(it, history),
  );
  const faults = records.flatMap(({ op, record: { fault, isUnconfirmed, outcome, target } }) =>
    outcome === "installed" && !isUnconfirmed && effective.includes(fault)
      ? { fault, target, atMs: invokedMs(op) }
      : [],
  );
  const restartsMs = records.flatMap(({ op, record: { fault, nodes, outcome } }) =>
    outcome === "healed" && nodes.length > 0 && hasTrait(fault, "isCrash")
      ? op.time / NS_PER_MS - invokedMs(op)
      : [],
  );
  return {
    behaviors: [...behaviors.values()],
    faults,
    operations: columns.count,
    servedShare: columns.count === 0 ? undefined : servedCount / columns.count,
    preloadMs: preloadNs / NS_PER_MS,
    maintenance: records.flatMap(({ op }) => maintenanceEvent(op) ?? []),
    starved: [...starved],
    stuckAfter: faultsBeforeStuck(history),
    unhealed: unhealedIn(history),
    episodes: episodesIn(history).flatMap(({ op, planned }) =>
      planned ? { phase: planned[0], position: planned[1], atMs: op.time / NS_PER_MS } : [],
    ),
    failovers: harnessNotes(history).filter((it) => it.note === "leader" && it.isChange).length,
    failoversMs: failovers.flatMap(({ record }) => record.failover?.afterMs ?? []),
    leaderHits: records.flatMap(({ record: it }) =>
      it.phase === "start" && needsLeader(it.target) ? it.outcome !== "skipped" : [],
    ),
    restartsMs,
    ...finishedFactsOf(history),
    workMs:
      columns.count && Math.min(plan.timeLimitMs, beforeFinalReads(history).endNs / NS_PER_MS),
  };
}

function finishedFactsOf(history: History) {
  const {
    ioSites = [],
    stalls,
    stops,
  } = harnessNotes(history).find((it) => it.note === "finished") ?? {};
  return { sites: ioSites, stalls: stalls?.length, stops };
}

/** A plain restart mostly reveals what an earlier crash has done to the disk. */
function faultsBeforeStuck(history: History): string[] {
  if (stuckIn(history) === undefined || earlyHangNs(history) !== null) return [];
  const faultsOfLast = (episodeCount: number) => {
    const fromIndex = episodesIn(history).at(-episodeCount)?.op.index ?? 0;
    return faultRecords(history).flatMap(({ op, record }) => {
      if (op.index <= fromIndex || record.phase !== "start" || record.outcome === "skipped")
        return [];
      const losesWrites = needsOf(record).some((it) => it === POWER_LOSS || it === TORN_WRITE);
      return losesWrites ? "power-loss" : record.fault;
    });
  };
  const last = faultsOfLast(1);
  const isRevealed = last.every((it) => it === "kill") && faultsOfLast(2).includes("power-loss");
  return isRevealed ? ["power-loss"] : last;
}

function unhealedIn(history: History): string[] {
  const latest = new Map(faultRecords(history).map(({ record }) => [record.fault, record]));
  return [...latest.values()].flatMap((it) =>
    it.phase === "stop" && it.outcome === "failed" ? it.fault : [],
  );
}
