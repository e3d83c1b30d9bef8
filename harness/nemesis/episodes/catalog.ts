// All named episodes. Each describes what is hard for a class of systems.

import { CHANGE_EPISODES } from "./catalog/changes.ts";
import { CRASH_EPISODES } from "./catalog/crashes.ts";
import { CALL_EPISODES } from "./catalog/disk-calls.ts";
import { FAILOVER_EPISODES } from "./catalog/failovers.ts";
import { REPAIR_EPISODES } from "./catalog/repairs.ts";
import type { EpisodeTemplate } from "./draw.ts";

/**
 * By theme and id. A hunt divides its time among the themes. Its store counts episodes by their ids, so never change an
 * id. A name is only shown, and may be reworded.
 */
export const CATALOG = {
  ...FAILOVER_EPISODES,
  ...CRASH_EPISODES,
  ...REPAIR_EPISODES,
  ...CALL_EPISODES,
  ...CHANGE_EPISODES,
};

export type Theme = keyof typeof CATALOG;
export type EpisodeId = { [T in Theme]: keyof (typeof CATALOG)[T] }[Theme];

export const TEMPLATES: Readonly<Record<EpisodeId, EpisodeTemplate>> = Object.assign(
  {},
  ...Object.values(CATALOG),
);
