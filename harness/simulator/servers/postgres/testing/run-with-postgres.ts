import { rmSync } from "node:fs";
import { type Cluster, PERFECT_LINKS } from "../../../../cluster/cluster.ts";
import type { Role } from "../../../../cluster/server/server.ts";
import { assert } from "../../../../core/assert.ts";
import { sleep } from "../../../../core/time/waiting.ts";
import { ServiceCluster } from "../../../cluster/service-cluster.ts";
import { World } from "../../../engine/world.ts";
import { writeProject } from "../../../nodejs/testing/run-programs.ts";
import type { Engine, EngineOptions } from "../../server.ts";
import { POSTGRES_ENGINES } from "../engines.ts";

/** Gives a program `open()` for a new connection, `one()` for a query's first value or error code, and `print()`. */
const PRELUDE = `
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";
async function open(options) {
  const client = new pg.Client({ host: "db1", user: "postgres", ...options }).on("error", () => {});
  return client.connect().then(() => client, () => sleep(100).then(() => open(options)));
}
const one = (client, text, values) =>
  client.query(text, values).then((it) => Object.values([it].flat().at(-1).rows[0] ?? {})[0], ({ code }) => code);
const print = (...values) => console.log(JSON.stringify(values));
const [a, b, c] = [await open(), await open(), await open()];
`;

export interface PostgresScenario {
  readonly seed?: number;
  /** Default: the real server. */
  readonly engine?: string;
  readonly initialData?: string;
  /** The command and the files of the database's role. */
  readonly role?: Pick<Role, "command" | "files">;
  /** Runs while the program does. */
  readonly drive?: (cluster: Cluster, wait: (ms: number) => Promise<void>) => Promise<unknown>;
}

export interface PostgresOutcome {
  /** All values that the program passed to `print`. */
  readonly printed: readonly unknown[];
  readonly incidents: readonly string[];
  readonly eventCount: number;
  readonly hash: string;
}

export function engineNamed(name = "postgres"): { engine: Engine; options: EngineOptions } {
  const engine = POSTGRES_ENGINES.find((it) => it.name === name);
  const [installation] = engine?.installations(null) ?? [];
  assert(engine !== undefined && installation !== undefined, () => `${name} is not installed`);
  return { engine, options: { installation, settings: { isolation: "read-committed" } } };
}

/** Simulates a database, `db1`, and a program with the connections `a`, `b` and `c`, until the program's last line. */
export async function runWithPostgres(
  program: string,
  scenario: PostgresScenario = {},
): Promise<PostgresOutcome> {
  const { drive, initialData, seed = 1 } = scenario;
  const folder = writeProject({ "main.mjs": `${PRELUDE}{\n${program}\n}\nconsole.log("[]");` });
  const db: Role = { ports: { client: 5432 }, ready: () => true, ...scenario.role };
  const app: Role = { command: () => ["node", "main.mjs"], ports: {}, ready: () => true };
  const { engine, options } = engineNamed(scenario.engine);
  const world = new World();
  const printed: unknown[] = [];
  let finish = (): void => {};
  const finished = new Promise<void>((resolve) => {
    finish = () => void world.clock.schedule(0, resolve);
  });
  const cluster = new ServiceCluster({
    world,
    server: { kind: "server", ...app, roles: { db, app } },
    nodes: ["db1", "app1"],
    engines: new Map([[db, { engine, options: { ...options, initialData } }]]),
    settings: {},
    folder,
    seed,
    linkConditions: PERFECT_LINKS,
    observer: {
      onOutput(node, stream, text) {
        if (node !== "app1") return;
        printed.push(...(stream === "stdout" ? JSON.parse(text) : [text]));
        if (text === "[]\n" || stream === "stderr") finish();
      },
    },
  });
  try {
    await cluster.play(async () => {
      await cluster.start();
      await Promise.all([finished, drive?.(cluster, (ms) => sleep(world.clock, ms))]);
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
  const incidents = cluster.incidents().map(({ kind }) => kind);
  return { printed, incidents, eventCount: world.eventCount, hash: world.hash };
}
