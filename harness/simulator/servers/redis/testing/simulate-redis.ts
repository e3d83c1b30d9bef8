import { Redis, type RedisOptions } from "ioredis";
import { redis } from "../../../../../systems-under-test/servers/redis/system.ts";
import { type Cluster, PERFECT_LINKS } from "../../../../cluster/cluster.ts";
import { sleep } from "../../../../core/time/waiting.ts";
import { ServiceCluster } from "../../../cluster/service-cluster.ts";
import { World } from "../../../engine/world.ts";
import { enginesOf } from "../../../engines.ts";

export const NODE = "n1";

export interface RedisScenario {
  readonly cluster: Cluster;
  /** Opens a connection that never reconnects. */
  connect(login?: Pick<RedisOptions, "password" | "username">): Redis;
  wait(ms: number): Promise<void>;
  nowMs(): number;
  eventCount(): number;
}

/** Runs `drive` as the client of one simulated server. */
export async function simulateRedis<T>(
  settings: Readonly<Record<string, string>>,
  drive: (scenario: RedisScenario) => Promise<T>,
  seed = 1,
  definition: Parameters<typeof redis.with>[0] = {},
): Promise<T> {
  const world = new World();
  const server = redis.with(definition).nodes;
  const cluster = new ServiceCluster({
    world,
    server,
    nodes: [NODE],
    settings,
    engines: enginesOf(server, { system: redis.name, settings }, null),
    folder: process.cwd(),
    seed,
    linkConditions: PERFECT_LINKS,
    observer: {},
  });
  return cluster.play(async () => {
    await cluster.start();
    return drive({
      cluster,
      connect: (login) =>
        new Redis(6379, NODE, { ...login, retryStrategy: () => null }).on("error", () => {}),
      wait: (ms) => sleep(world.clock, ms),
      nowMs: () => world.nowUs / 1_000,
      eventCount: () => world.eventCount,
    });
  });
}
