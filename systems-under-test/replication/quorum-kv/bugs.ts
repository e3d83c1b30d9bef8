import { COORDINATION_BUGS } from "./bugs/coordination.ts";
import { REPAIR_BUGS } from "./bugs/repair.ts";
import { VALUE_BUGS } from "./bugs/values.ts";

/** The planted bugs of quorum-kv. Search for a bug's name to find the code that it changes. */
export const QUORUM_BUGS = [...COORDINATION_BUGS, ...VALUE_BUGS, ...REPAIR_BUGS] as const;

export type QuorumBug = (typeof QUORUM_BUGS)[number]["name"];
