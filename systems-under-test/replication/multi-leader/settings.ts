import {
  choice,
  defineSettings,
  integer,
  type ValuesOf,
} from "../../../harness/system/settings.ts";
import type { Setup } from "../../kit/program-system.ts";
import type { MultiLeaderBug } from "./bugs.ts";

export const MULTI_LEADER_SETTINGS = defineSettings("multi-leader", {
  topology: choice(
    ["all", "ring", "star"],
    "all",
    "where a node sends writes: all (to every node), ring (to the next node), star (through n1)",
  ),
  conflict: choice(
    ["last-write", "merge", "application"],
    "last-write",
    "how concurrent writes are resolved: last-write (highest timestamp), merge (set union), application (the client gets all of them)",
  ),
  delivery: choice(
    ["causal", "session", "immediate"],
    "causal",
    "what waits: immediate (nothing), session (a request waits for the writes that its client has seen), causal (a write also waits for its causes)",
  ),
  "lag-ms": integer(150, "how long the slowest links collect writes before they send them", {
    most: 500,
  }),
});

export type MultiLeaderSettings = ValuesOf<typeof MULTI_LEADER_SETTINGS>;
export type MultiLeaderSetup = Setup<MultiLeaderSettings, MultiLeaderBug>;

/** Whether no write is applied before its causes. In a ring or a star, a write has no second path on which to overtake. */
export function keepsCausalOrder({ delivery, topology }: MultiLeaderSettings): boolean {
  return delivery === "causal" || topology !== "all";
}
