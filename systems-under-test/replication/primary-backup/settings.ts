import {
  choice,
  defineSettings,
  flag,
  integer,
  type ValuesOf,
} from "../../../harness/system/settings.ts";
import type { Setup } from "../../kit/program-system.ts";
import type { PrimaryBackupBug } from "./bugs.ts";

/** The interval between heartbeats and between retransmissions. */
export const TICK_MS = 100;

export const PRIMARY_BACKUP_SETTINGS = defineSettings("primary-backup", {
  mode: choice(
    ["sync", "semi-sync", "async", "chain"],
    "sync",
    "which backups store a write before it is acknowledged: sync (all), semi-sync (one), async (none), chain (all, one after another)",
  ),
  reads: choice(
    ["primary", "replica", "session"],
    "primary",
    "which node serves a read: primary (the tail of a chain), replica (any node), session (any node that has reached the client's session token)",
  ),
  log: choice(
    ["row", "statement"],
    "row",
    "what the log holds: row (the result of a statement), statement (each replica executes it again)",
  ),
  failover: flag(true, "true: a backup replaces a primary that stops responding"),
  "failure-timeout-ms": integer(400, "how long a node must be silent to count as failed", {
    least: 3 * TICK_MS,
    most: 2_000,
  }),
});

export type PrimaryBackupSettings = ValuesOf<typeof PRIMARY_BACKUP_SETTINGS>;
export type PrimaryBackupSetup = Setup<PrimaryBackupSettings, PrimaryBackupBug>;

/** Whether a write is committed only when all members of the view have stored it. */
export function waitsForAll({ mode }: PrimaryBackupSettings): boolean {
  return mode === "sync" || mode === "chain";
}

/** Whether a committed write is never rolled back. */
export function isLossless(settings: PrimaryBackupSettings): boolean {
  return waitsForAll(settings) || !settings.failover;
}
