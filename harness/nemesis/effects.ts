import type { FaultOutcome, FaultRecord } from "../core/faults/faults.ts";
import type { NodeId } from "../core/ids.ts";
import type { Json } from "../core/values/json.ts";

/**
 * The result of injecting or healing a fault on one node. `superseded`: another fault affected the node concurrently.
 * `refused`: the node refuses to start on corrupted data. `spared`: the fault had nothing to act on.
 */
export interface Effect {
  readonly node: NodeId;
  readonly result: "verified" | "superseded" | "refused" | "spared" | "unverified";
  readonly evidence: Json;
  /** Why the driver cannot apply the fault to this node. */
  readonly unsupported?: string;
}

/** Labels for each result in a record's description. Each label is followed by the node names. */
export interface EffectLabels {
  readonly verified: (nodes: readonly NodeId[]) => string;
  readonly unverified: string;
  readonly superseded: string;
  /** The description to use when there are no results. */
  readonly none: string;
}

export const HEAL_LABELS: EffectLabels = {
  verified: (nodes) => `healed on ${nodes.join(" ")}`,
  unverified: "not verified as healed",
  superseded: "went down in the meantime",
  none: "nothing to heal",
};

/** The parts of a start or stop record that do not depend on the results. */
export interface RecordDetails {
  readonly fault: string;
  readonly target: string;
  readonly labels: EffectLabels;
  readonly remark?: string | null;
}

/** The outcome is `failed` if any node is unverified, `installed` if at least one is verified, else `skipped`. */
export function recordOfStart(effects: readonly Effect[], details: RecordDetails): FaultRecord {
  const isHit = nodesWith(effects, "verified").length > 0;
  return recordOf("start", isHit ? "installed" : "skipped", effects, details);
}

export function recordOfStop(effects: readonly Effect[], details: RecordDetails): FaultRecord {
  return recordOf("stop", "healed", effects, details);
}

function recordOf(
  phase: FaultRecord["phase"],
  outcome: FaultOutcome,
  effects: readonly Effect[],
  { fault, target, labels, remark = null }: RecordDetails,
): FaultRecord {
  const gaps = effects.flatMap(({ unsupported }) => unsupported ?? []);
  return {
    fault,
    phase,
    outcome: nodesWith(effects, "unverified").length > 0 ? "failed" : outcome,
    target,
    nodes: nodesWith(effects, "verified"),
    description: describeEffects(effects, labels, remark),
    evidence: Object.fromEntries(effects.map(({ node, evidence }) => [node, evidence])),
    ...(gaps.length > 0 && { gaps }),
  };
}

export function nodesWith(effects: readonly Effect[], result: Effect["result"]): readonly NodeId[] {
  return effects.filter((effect) => effect.result === result).map(({ node }) => node);
}

/** For example: `paused n1 n2; not verified as paused: n4; went down in the meantime: n5`. */
function describeEffects(
  effects: readonly Effect[],
  labels: EffectLabels,
  remark: string | null,
): string {
  const verified = nodesWith(effects, "verified");
  const unverified = nodesWith(effects, "unverified");
  const superseded = nodesWith(effects, "superseded");
  const refused = nodesWith(effects, "refused");
  const spared = nodesWith(effects, "spared");
  const parts: string[] = [];
  if (verified.length > 0) parts.push(labels.verified(verified));
  if (unverified.length > 0) parts.push(`${labels.unverified}: ${unverified.join(" ")}`);
  if (superseded.length > 0) parts.push(`${labels.superseded}: ${superseded.join(" ")}`);
  if (refused.length > 0) parts.push(`refuses to start on corrupted data: ${refused.join(" ")}`);
  if (spared.length > 0) parts.push(`nothing to act on: ${spared.join(" ")}`);
  if (remark !== null) parts.push(remark);
  return parts.length > 0 ? parts.join("; ") : labels.none;
}
