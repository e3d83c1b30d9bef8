import type { Stats } from "porcupine-ts";
import type { JsonObject } from "../../core/json.ts";

/** What the checker tells of its work. */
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
