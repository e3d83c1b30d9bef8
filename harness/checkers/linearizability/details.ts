import type { Stats } from "porcupine-ts";
import type { JsonObject } from "../../core/values/json.ts";

/** The search statistics that appear in the checker's details. */
export function detailsOf(partitionCount: number, stats: Stats): JsonObject {
  return {
    partitions: partitionCount,
    operations: stats.operations,
    byZones: stats.zones,
    bySearch: stats.search,
    configurations: stats.configurations,
    tableMb: Math.round(stats.tableBytes / 2 ** 20),
    elapsedMs: Math.round(stats.elapsedMs),
  };
}
