import { createHash } from "node:crypto";
import { mkdirSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { PERFECT_LINKS } from "../../cluster/cluster.ts";
import { addressOf, reachedAt } from "../../cluster/server/endpoint.ts";
import { Hooks } from "../../cluster/server/hooks.ts";
import { runOnceHere } from "../../cluster/server/once-roles.ts";
import {
  dependenciesOf,
  endpointIn,
  launchOf,
  onceNodeOf,
  portsOf,
  roleNameOf,
  roleOf,
} from "../../cluster/server/roles.ts";
import type { Server } from "../../cluster/server/server.ts";
import { mapRoles, trackingEndpoints } from "../../cluster/server/tracked-endpoints.ts";
import { UsageError } from "../../core/errors.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { startMsOf } from "../../core/plans/start-time.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import { World } from "../engine/world.ts";
import { enginesOf } from "../engines.ts";
import { DATA_FOLDER } from "../nodejs/service-node.ts";
import { Refusal } from "../nodejs/sim-process.ts";
import type { SetupServer } from "../servers/server.ts";
import { sharedWork } from "../servers/shared-work.ts";
import { ServiceCluster } from "./service-cluster.ts";
import type { RealSetup } from "./service-processes.ts";

const LOOPBACK = "127.0.0.1";
/** Its migrations run in a native program, so a trial would only cost time. */
const PRISMA = /(^|[\\/])prisma($|[\\/@])/;

/** The roles that run once and depend only on servers and on each other, and the nodes of those servers. */
interface Candidates {
  readonly server: Server;
  readonly plan: Plan;
  readonly roles: readonly string[];
  readonly nodes: readonly NodeId[];
}

/**
 * Finds out, by trying, whether the simulator can run the roles that run once. If not, runs them as real processes
 * against the servers, once for all seeds.
 * @returns null if each run simulates them.
 */
export async function realSetupOf(managed: Server, plan: Plan): Promise<RealSetup | null> {
  if (managed.onceRoles === undefined) return null;
  // The hooks of the run that asks must not be called from here.
  const server = mapRoles(managed, ({ beforeDependents: _, beforeStart: __, ...role }) => role);
  const engines = enginesOf(server, plan, plan.engines ?? {});
  const needs = (role: string) => dependenciesOf(server, onceNodeOf(role), plan.nodes);
  const roles = Object.keys(managed.onceRoles).filter(
    (role) =>
      !plan.stepper?.roles.includes(role) &&
      needs(role).every((node) => engines.has(roleOf(server, node))),
  );
  const candidates = { server, plan, roles, nodes: [...new Set(roles.flatMap(needs))] };
  const launches = roles.map((role) => simulatedLaunchOf(candidates, onceNodeOf(role)));
  const words = launches.flatMap(({ command }) => command ?? []);
  const servers = candidates.nodes.map((node) => simulatedLaunchOf(candidates, node));
  const identity = [
    server.folder,
    plan.settings,
    plan.engines,
    plan.startTime,
    servers,
    launches,
    words.map(changedAt),
  ];
  const key = createHash("sha256").update(JSON.stringify(identity)).digest("hex").slice(0, 16);
  return sharedWork(key, async (folder) => {
    const why = words.some((word) => PRISMA.test(word))
      ? "Prisma runs its migrations in a native program"
      : await whyNotSimulated(candidates);
    return why === null ? null : runForReal(candidates, folder, why);
  });

  function changedAt(word: string): number | null {
    try {
      const status = statSync(resolve(server.folder ?? "", word));
      return status.isFile() ? status.mtimeMs : null;
    } catch {
      return null;
    }
  }
}

function simulatedLaunchOf(
  { plan, server }: Pick<Candidates, "plan" | "server">,
  name: NodeId,
): ReturnType<typeof launchOf> {
  const addressAt = (node: NodeId) => addressOf(node, node, portsOf(server, node));
  const { bugs, nodes, settings } = plan;
  const own = addressAt(name);
  return launchOf(server, {
    ...own,
    nodes: nodes.map(addressAt),
    bugs,
    settings,
    dataFolder: DATA_FOLDER,
  });
}

/** @throws HarnessError if a role fails although the simulator can run it. */
async function whyNotSimulated({
  nodes,
  plan,
  roles,
  server: plain,
}: Candidates): Promise<string | null> {
  const world = new World(startMsOf(plan));
  const endpoints = new Map();
  const server = trackingEndpoints(plain, endpoints);
  const { bugs, settings } = plan;
  const cluster = new ServiceCluster({
    world,
    server,
    nodes: plan.nodes,
    settings,
    bugs,
    engines: enginesOf(server, plan, plan.engines ?? {}),
    observer: {},
    folder: server.folder ?? process.cwd(),
    // A setup that needs an addon loads a whole application, which is too slow to repeat for each seed.
    refusesAddons: nodes.length > 0,
    seed: 0,
    linkConditions: PERFECT_LINKS,
  });
  const runOnce = (role: string) => cluster.runOnce(role);
  const hooks = new Hooks({
    clock: world.clock,
    cluster,
    server,
    settings,
    endpoints,
    runOnce,
    printStatus() {},
  });
  try {
    const only = [...nodes, ...roles.map(onceNodeOf)];
    await cluster.play(
      async () => {
        await cluster.start();
        for (const role of roles) await hooks.runOnceRole(role);
      },
      { only },
    );
    return null;
  } catch (thrown) {
    // Outside the simulator, such a program would reach the host, which may be a production database.
    if (thrown instanceof Refusal && thrown.kind === "outside-host") throw thrown;
    if (thrown instanceof UsageError) return thrown.message;
    throw thrown;
  }
}

async function runForReal(
  { nodes, plan, roles, server }: Candidates,
  folder: string,
  why: string,
): Promise<RealSetup> {
  const { bugs, settings } = plan;
  const engines = enginesOf(server, plan, plan.engines ?? {});
  const servers = new Map<NodeId, SetupServer>();
  const outputs: Record<string, string> = {};
  try {
    for (const node of nodes) {
      const used = engines.get(roleOf(server, node));
      if (used === undefined) continue;
      mkdirSync(join(folder, node));
      const { command, files } = simulatedLaunchOf({ plan, server }, node);
      const options = { ...used.options, command, files };
      const runner = await used.engine.load();
      servers.set(node, await runner.serveForSetup(options, join(folder, node), startMsOf(plan)));
    }
    const addresses = plan.nodes.map((node) => {
      const ports = portsOf(server, node);
      const [client = ""] = Object.keys(ports);
      const port = servers.get(node)?.port;
      return port ? addressOf(node, LOOPBACK, { [client]: port }) : addressOf(node, node, ports);
    });
    const reached = addresses.map((it) => reachedAt(it, it.host, it.port));
    // As in the simulator, the program does not inherit variables such as DATABASE_URL.
    const env = { PATH: process.env.PATH, HOME: process.env.HOME, TZ: "UTC" };
    const hooks = new Hooks({
      clock: createRealClock(),
      cluster: { nodes },
      server,
      settings,
      endpoints: new Map(
        reached.map((it) => [it.name, endpointIn(server, { ...it, nodes: reached, settings })]),
      ),
      printStatus() {},
      async runOnce(role) {
        const output = await runOnceHere(server, role, { nodes: addresses, bugs, settings, env });
        outputs[role] =
          `This role ran outside the simulator, once for all seeds. ${why}.\n${output}`;
      },
    });
    for (const role of roles) await hooks.runOnceRole(role);
  } catch (thrown) {
    if (!(thrown instanceof UsageError)) throw thrown;
    throw new UsageError(`${why}. ${thrown.message}`, { hint: thrown.hint ?? "" });
  } finally {
    for (const running of servers.values()) await running.close();
  }
  const data = nodes.map((node) => [roleNameOf(server, node), join(folder, node)]);
  return { outputs, data: Object.fromEntries(data) };
}
