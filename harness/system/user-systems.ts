import { basename, resolve } from "node:path";
import { SYSTEMS } from "../../systems-under-test/registry.ts";
import { WORKLOADS } from "../../workloads/registry.ts";
import { requestsOf } from "../cluster/server/server-requests.ts";
import { UsageError } from "../core/errors.ts";
import { FAULT_NAMES } from "../core/faults.ts";
import type { Plan } from "../core/plan.ts";
import type { DefinedSystem } from "./defined-system.ts";
import type { Claim, System } from "./system.ts";

const UNCLAIMED: Claim = { models: null, tolerates: FAULT_NAMES, assumptions: "unspecified" };

/** Defaults for a third-party system, of which only the nodes are known. */
const THIRD_PARTY_DEFAULTS = {
  workloads: null,
  bugs: [],
  settings: [],
  checkSettings: () => {},
  claimOf: () => UNCLAIMED,
} as const;

/** The system for a program that speaks the Maelstrom protocol. */
export function systemGivenBy({ args, path }: NonNullable<Plan["binary"]>): System {
  return {
    ...THIRD_PARTY_DEFAULTS,
    name: binaryName(path, args),
    summary: `the program ${path}`,
    // The protocol has no request for finding the leader.
    hasLeaders: false,
    nodes: { kind: "binary", path, args },
  };
}

/** A placeholder for a system that is known only from a recorded run. */
export function unknownSystem(name: string): System {
  return { ...THIRD_PARTY_DEFAULTS, name, summary: "", nodes: { kind: "absent" } };
}

/** Whether the system is defined only in this process: it is neither built in nor in a configuration file. */
export function isOnlyHere(system: System): boolean {
  return system.config === undefined && !SYSTEMS.includes(system);
}

/**
 * The system for a user-defined server.
 * @param config the file that defines it, or null if the user's own program does.
 */
export function systemDefinedIn(
  config: string | null,
  name: string,
  defined: DefinedSystem,
): System {
  const { nodes } = defined;
  return {
    ...THIRD_PARTY_DEFAULTS,
    ...defined,
    ...(config !== null && { config }),
    name,
    workloads: defined.workloads ?? suitableWorkloads(nodes, config !== null),
    hasLeaders: nodes.isLeader !== undefined,
  };
}

/**
 * The workloads whose requests the server's client supports.
 * @param mustBeSome throw if there is none, because the user cannot supply a custom workload.
 */
function suitableWorkloads(
  { client }: DefinedSystem["nodes"],
  mustBeSome: boolean,
): readonly string[] {
  const understood: readonly string[] = requestsOf(client);
  const suitable = WORKLOADS.filter(({ requests }) =>
    requests.every((it) => understood.includes(it)),
  );
  if (suitable.length > 0 || !mustBeSome) return suitable.map(({ name }) => name);
  throw new UsageError(
    `No workload matches a client with these methods: ${understood.join(", ") || "none"}`,
    {
      hint: "Add methods such as read, write, cas, txn or add. `faultline list workloads` shows the requests of each workload.",
    },
  );
}

/** A program's name in folders and reports. For an interpreter such as `node`, uses the script's name. */
function binaryName(path: string, args: readonly string[]): string {
  const script = INTERPRETERS.test(basename(path))
    ? args.find((arg) => !arg.startsWith("-"))
    : undefined;
  return basename(resolve(script ?? path)).replace(/[^A-Za-z0-9._-]/g, "_");
}

const INTERPRETERS = /^(node|deno|bun|python[\d.]*|ruby|perl|php|java|bash|sh)$/;
