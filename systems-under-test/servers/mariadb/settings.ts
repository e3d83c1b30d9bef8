import { UsageError } from "../../../harness/core/errors.ts";
import { isAtLeast } from "../../../harness/core/values/version-order.ts";
import { choice } from "../../../harness/system/settings.ts";
import type { Settings } from "../../../harness/system/system.ts";
import { defineServerSettings, tuning } from "../server-settings.ts";
import { TABLES_SETTING } from "../sql/tables.ts";

export const ISOLATION = choice(
  ["repeatable-read", "serializable", "read-committed"],
  "repeatable-read",
  "transaction isolation level: repeatable-read, serializable or read-committed",
);

export const SNAPSHOT_ISOLATION = choice(
  ["default", "on", "off"],
  "default",
  "on: a transaction cannot write a row that changed after its snapshot; off: it can; default: on from MariaDB 11.6.2",
);

export const TUNING = {
  "innodb-log-file-size": tuning("the size of the redo log, whose end forces a checkpoint", "4M"),
  "innodb-buffer-pool-size": tuning("the size of the page cache", "8M"),
  "innodb-max-dirty-pages-pct": tuning(
    "the percentage of dirty pages at which they are flushed",
    "1",
  ),
};

export const SETTINGS = defineServerSettings("mariadb", {
  isolation: ISOLATION,
  "innodb-snapshot-isolation": SNAPSHOT_ISOLATION,
  ...TABLES_SETTING,
  ...TUNING,
});

/** The first release of each series that has the variable `innodb_snapshot_isolation`. All later series have it. */
const FIRST_RELEASES = ["10.6.18", "10.11.8", "11.0.6", "11.1.5", "11.2.4", "11.4.2"];

/** The server options for the `innodb-snapshot-isolation` setting, without leading dashes. */
export function snapshotOptionsOf(settings: Settings): readonly string[] {
  const value = settings["innodb-snapshot-isolation"] ?? "default";
  return value === "default" ? [] : [`innodb-snapshot-isolation=${value}`];
}

/** If the version is unknown, only the setting can turn snapshot isolation on. */
export function hasSnapshotIsolation(settings: Settings, version: string | undefined): boolean {
  const value = SETTINGS.read(settings).innodbSnapshotIsolation;
  return value === "default" ? isAtLeast(version, "11.6.2") : value === "on";
}

/** @throws UsageError if `innodb-snapshot-isolation` is set for a version that lacks the variable. */
export function checkSnapshotSetting(settings: Settings, version: string | undefined): void {
  if (version === undefined || snapshotOptionsOf(settings).length === 0) return;
  const series = `${version.split(".", 2).join(".")}.`;
  const first = FIRST_RELEASES.find((release) => release.startsWith(series)) ?? "11.4.2";
  if (isAtLeast(version, first)) return;
  throw new UsageError(`MariaDB ${version} has no variable innodb_snapshot_isolation`, {
    hint: `Install MariaDB ${first} or later, or remove the setting.`,
  });
}
