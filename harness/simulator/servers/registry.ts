import { POSTGRES_ENGINES } from "./postgres/engines.ts";
import { REDIS_ENGINES } from "./redis/engines.ts";
import type { Engine } from "./server.ts";

/**
 * The engines of each server that the simulator runs, by the name of its system. A run uses the first that is installed.
 * A plan that records no engine uses the last.
 */
export const SERVER_ENGINES: Readonly<Record<string, readonly Engine[]>> = {
  postgresql: POSTGRES_ENGINES,
  redis: REDIS_ENGINES,
};
