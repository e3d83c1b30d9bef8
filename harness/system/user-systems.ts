import { basename, resolve } from "node:path";
import { FAULT_NAMES } from "../core/faults/faults.ts";
import type { Plan } from "../core/plans/plan.ts";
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

/** A program's name in folders and reports. For an interpreter such as `node`, uses the script's name. */
function binaryName(path: string, args: readonly string[]): string {
  const script = INTERPRETERS.test(basename(path))
    ? args.find((arg) => !arg.startsWith("-"))
    : undefined;
  return basename(resolve(script ?? path)).replace(/[^A-Za-z0-9._-]/g, "_");
}

const INTERPRETERS = /^(node|deno|bun|python[\d.]*|ruby|perl|php|java|bash|sh)$/;
