// Which failures of a node each type of fault explains, on which nodes and for how long. checkers/health/excused.ts
// applies this table to a history, and docs/node-logs.md shows it to users.

import type { FaultName } from "./fault-types.ts";

/**
 * What a failure inside a node is about. Every logged panic or failed assertion is a `crash`, and its text can show more
 * symptoms. An SDK assertion stops no node, so it has only the symptom `disk-error`, if it quotes one.
 */
export type Symptom = "crash" | "disk-error" | "memory" | "clock" | "stall";

export interface Excuse {
  /** The fault explains a failure that has one of these. */
  readonly symptoms: readonly Symptom[];
  /** `targets`: the nodes on which it was injected. */
  readonly nodes: "targets" | "all";
  /**
   * The excuse starts with the request to inject the fault. `heal-starts`: the heal is a restart, which must work.
   * `healed`: it ends {@link AFTER_HEAL_MS} after the heal. `data-replaced`: damage can show at any later start.
   * Faultline never replaces damaged data, so that excuse lasts to the end of the run.
   */
  readonly until: "heal-starts" | "healed" | "data-replaced";
}

/** A node may take a moment to meet an error and to report it. */
export const AFTER_HEAL_MS = 2_000;

const NOTHING: Excuse = { symptoms: [], nodes: "targets", until: "heal-starts" };
/** To stop is a correct response to a failing disk, and servers do not always say why they stop. */
const FAILING_DISK: Excuse = {
  symptoms: ["crash", "disk-error"],
  nodes: "targets",
  until: "healed",
};
const DAMAGED_DATA: Excuse = { ...FAILING_DISK, until: "data-replaced" };
/** The disk is shut down just before the kill. */
const POWER_LOSS: Excuse = { symptoms: ["disk-error"], nodes: "targets", until: "heal-starts" };

/** The type requires a row for every fault. */
export const EXCUSES: Readonly<Record<FaultName, Excuse>> = {
  partition: NOTHING,
  packet: NOTHING,
  clog: NOTHING,
  bandwidth: NOTHING,
  reset: NOTHING,
  "lost-response": NOTHING,
  "late-request": NOTHING,
  kill: NOTHING,
  pause: NOTHING,
  freeze: NOTHING,
  cpu: NOTHING,
  membership: NOTHING,
  "hand-over": NOTHING,
  compaction: NOTHING,
  defragmentation: NOTHING,
  maintenance: NOTHING,
  upgrade: NOTHING,
  byzantine: NOTHING,
  terminate: { symptoms: ["crash"], nodes: "targets", until: "heal-starts" },
  memory: { symptoms: ["memory", "stall"], nodes: "targets", until: "healed" },
  clock: { symptoms: ["clock"], nodes: "targets", until: "healed" },
  "disk-slow": { symptoms: ["stall"], nodes: "targets", until: "healed" },
  "disk-full": FAILING_DISK,
  "disk-error": FAILING_DISK,
  "power-loss": POWER_LOSS,
  "crash-point": POWER_LOSS,
  corruption: DAMAGED_DATA,
  "stale-chunk": DAMAGED_DATA,
};

/** A fault that the system does not claim to tolerate can make replicas diverge, which any node may notice later. */
export const BEYOND_CLAIM: Excuse = { symptoms: ["crash"], nodes: "all", until: "data-replaced" };

/**
 * These faults have only their own excuse, even beyond the claim. No claim covers the corruption of a server, which
 * damages one node. Faults between clients and nodes only do what any client can do.
 */
export const NEVER_SPREAD: readonly string[] = [
  "corruption",
  "stale-chunk",
  "lost-response",
  "late-request",
] satisfies FaultName[];

/** Which crashes of its target nodes a custom fault explains. */
export type ExplainsCrashes = "never" | "while-active" | "from-then-on";

export const CUSTOM_EXCUSES: Readonly<Record<ExplainsCrashes, Excuse>> = {
  never: NOTHING,
  "while-active": FAILING_DISK,
  "from-then-on": DAMAGED_DATA,
};
