// Translates the names of earlier releases. Only the places where input arrives import it: flags, the API,
// configurations and stored plans.

import type { z } from "zod";
import { UsageError } from "../core/errors.ts";
import type { Json, JsonObject } from "../core/values/json.ts";
import { overridden } from "../core/values/overridden.ts";

/** The built-in systems of the first release. Users may have given their own systems any other name. */
export const RESERVED_SYSTEM_NAMES: readonly string[] = [
  "raft-kv",
  "paxos-kv",
  "pbft-kv",
  "quorum-kv",
  "reference-store",
  "two-phase-commit",
  "coordination",
  "election",
  "lock-service",
  "etcd",
  "redis",
  "nats",
  "postgresql",
  "patroni",
  "mariadb",
  "galera",
  "zookeeper",
  "rabbitmq",
  "mongodb",
  "consul",
  "cockroachdb",
  "cassandra",
  "kafka",
];

const RENAMED_BUGS: ReadonlyMap<string, string> = new Map([
  ["sync-asks-nobody", "sync-without-quorum"],
  ["takes-anybody", "accepts-newer-client"],
  ["takes-part-for-ever", "participant-flag-never-cleared"],
  ["sessions-for-ever", "sessions-never-expire"],
  ["votes-beside-leader", "vote-despite-leader"],
  ["leads-from-behind", "elect-stale-leader"],
  ["release-of-others", "release-without-owner-check"],
  ["restart-forgets", "locks-lost-on-restart"],
  ["vote-not-kept", "vote-not-persisted"],
  ["token-not-kept", "token-not-persisted"],
  ["quorums-apart", "disjoint-quorums"],
  ["twice-in-two-slots", "duplicate-execution"],
  ["any-vote", "ignore-highest-round"],
  ["reads-at-once", "unordered-reads"],
  ["unproven-claims", "unverified-view-change"],
  ["unproven-state", "unverified-checkpoint"],
  ["one-witness", "trust-one-peer"],
  ["half-is-enough", "quorum-of-half"],
  ["two-leaders-stay", "no-step-down"],
  ["hand-over-loses-last", "handoff-loses-recent-writes"],
  ["commit-in-parts", "non-atomic-commit"],
  ["multi-in-parts", "non-atomic-multi"],
  ["aborted-writes-stay", "no-rollback"],
  ["old-entry-stays", "stale-index-entry"],
  ["commit-beyond-agreed", "commit-unmatched-entries"],
]);

export function currentBugNames(names: readonly string[]): string[] {
  return names.map((name) => RENAMED_BUGS.get(name) ?? name);
}

/** The earlier names of the options of runs, hunts and suites. */
export interface OldOptions<Faults> {
  /** @deprecated Use `faults`. */
  readonly nemesis?: Faults;
  /** @deprecated Use `faultInterval`. */
  readonly nemesisInterval?: number;
  /** @deprecated Use `unboundedCorruption`. */
  readonly unboundedDamage?: boolean;
}

/** The steps of a user-defined fault under their earlier names. */
export interface OldFaultSteps<Step> {
  /** @deprecated Use `inject`. */
  readonly act: Step;
  /** @deprecated Use `verify`. */
  readonly proof: Step;
  /** @deprecated Use `heal`. */
  readonly cure: Step;
}

/** The earlier names of the options of `defineWorkload`. */
export interface OldWorkloadOptions {
  /** @deprecated Use `finalRequests`. */
  readonly atTheEnd?: readonly string[];
}

/** The earlier names of the options of a workload's request. */
export interface OldRequestOptions {
  /** @deprecated Use `result`. */
  readonly answer?: (reply: JsonObject & { readonly type: string }) => Json | undefined;
}

/** The earlier names of the options of a system's configuration. */
export interface OldConfigurationOptions {
  /** @deprecated Use `rationale`. */
  readonly theory?: string;
}

/** The earlier names of the members of a full workload. */
export interface OldWorkloadMembers<RequiredOperations> {
  /** @deprecated Use `requiredOperations`. */
  readonly demands?: RequiredOperations;
}

/** The earlier name wins, because a copy of a workload that sets it also has the original's `requiredOperations`. */
export function currentWorkload<Given extends { demands?: unknown; requiredOperations?: unknown }>(
  workload: Given,
): Given {
  const { demands, requiredOperations } = workload;
  if (!demands || demands === requiredOperations) return workload;
  return overridden(workload, { ...workload, requiredOperations: demands });
}

const OLD_NAMES = {
  inject: "act",
  verify: "proof",
  heal: "cure",
  isLeader: "leads",
  transferLeadership: "handOver",
  finalRequests: "atTheEnd",
  result: "answer",
  rationale: "theory",
} as const;
type NewName = keyof typeof OLD_NAMES;

/** Why `options` is ambiguous, or null if it has the option under at most one of its names. */
export function whyAmbiguous(options: object, name: NewName): string | null {
  const old = OLD_NAMES[name];
  if ([name, old].some((key) => Reflect.get(options, key) === undefined)) return null;
  return `${name} and its earlier name ${old} are both set; remove ${old}`;
}

/** Reads an option under its new or its old name. @throws UsageError if both are set. */
export function optionNamed(options: object, name: NewName): unknown {
  const problem = whyAmbiguous(options, name);
  if (problem !== null) throw new UsageError(problem);
  return Reflect.get(options, name) ?? Reflect.get(options, OLD_NAMES[name]);
}

/** Moves an option from its old name to its new one. @throws UsageError if both are set. */
export function withCurrentNames<Options extends object>(options: Options, name: NewName): Options {
  if (!(OLD_NAMES[name] in options)) return options;
  const others = Object.entries(options).filter(([key]) => key !== OLD_NAMES[name]);
  return { ...Object.fromEntries(others), [name]: optionNamed(options, name) } as Options;
}

/** A suite's `faults` was called `nemesis`, which is still accepted, and is the key of a stored job. */
export function withStoredFaults<Given extends { faults?: unknown; nemesis?: unknown }>(
  { faults, ...others }: Given,
  context: z.RefinementCtx,
): Omit<Given, "faults"> {
  if (faults === undefined) return others;
  if (others.nemesis !== undefined)
    context.addIssue("faults and its earlier name nemesis are both set; remove nemesis");
  return { ...others, nemesis: faults };
}
