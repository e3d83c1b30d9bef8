import { glibcHint } from "../../cluster/common/glibc-hint.ts";
import type { ClusterSetup, Watch } from "../../cluster/driver.ts";
import type { Server } from "../../cluster/server/server.ts";
import { FaultlineError } from "../../core/errors.ts";
import { isClientFault } from "../../core/faults/fault-types.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { deriveSeed } from "../../core/random.ts";
import { reportActivity } from "../activity.ts";
import { RunCode } from "../code/code.ts";
import { Assertions } from "../engine/assertions.ts";
import type { ServiceObserver } from "../engine/incarnation.ts";
import type { World } from "../engine/world.ts";
import { enginesOf } from "../engines.ts";
import { outside } from "../nodejs/sim-process.ts";
import { ServiceTraceRecorder } from "../traffic/service-trace-recorder.ts";
import type { CertificateDates } from "./certificate-dates.ts";
import { EmittingFeed } from "./emitting-feed.ts";
import { realSetupOf } from "./real-setup.ts";
import { ServiceCluster } from "./service-cluster.ts";
import type { RealSetup } from "./service-processes.ts";

/** Sets up a simulated cluster whose nodes are Node.js programs, servers or binaries. */
export function setUpServices(
  world: World,
  plan: Plan,
  server: Server,
  observer: ServiceObserver,
): ClusterSetup & { readonly watch: Watch; readonly marks: ReadonlyMap<string, number> } {
  const assertions = new Assertions(world, deriveSeed(plan.noiseSeed, "assertions"));
  const logs = new EmittingFeed();
  let isStarting = true;
  const all: ServiceObserver = {};
  addObserver(all, observer);
  // Timers that a listener sets must not belong to the process that logged the line.
  addObserver(all, { onOutput: (node, _, text) => outside(() => logs.write(node, text)) });
  addObserver(all, {
    onProcess(node, event) {
      if (event.kind === "started" && isStarting) outside(() => reportActivity(`starting ${node}`));
    },
  });
  const cluster = clusterOf(world, plan, server, all);
  const { certificateDates } = cluster;
  logs.onLine((_, line) => certificateDates.read(line));
  const stops: (() => void)[] = [];
  let realSetup: RealSetup | null = null;
  return {
    runOnce: (role) => cluster.runOnce(role),
    isSetUp: (role) => realSetup?.data[role] !== undefined,
    clock: world.clock,
    cluster,
    clientProgramHost: cluster.clientPrograms,
    logs,
    onSdkOutput: (listener) =>
      addObserver(all, { onSdkOutput: (node, text) => outside(() => listener(node, text)) }),
    marks: assertions.marks,
    watch: {
      hash: () => world.hash,
      eventCount: () => world.eventCount,
      onBreach: (listener) => assertions.onViolation(plan.ignoresInvariants ? () => {} : listener),
    },
    recordMessages(inspection) {
      const recorder = new ServiceTraceRecorder(world, cluster, inspection, plan.isOneOfMany);
      for (const each of recorder.observers) addObserver(all, each);
      stops.push(recorder.start());
      return recorder;
    },
    async play(work) {
      try {
        if (server.onceRoles)
          reportActivity(`setting up: ${Object.keys(server.onceRoles).join(", ")}`, true);
        realSetup = await realSetupOf(server, plan);
        reportActivity("starting the nodes");
        return await cluster.play(work, { realSetup });
      } catch (thrown) {
        throw withBetterHint(thrown, certificateDates);
      } finally {
        for (const stop of stops) stop();
      }
    },
    bridge({ interrupt, log, memoryShort, onPhase, sink }) {
      const relayed = (signal: AbortSignal): AbortSignal => {
        const inside = new AbortController();
        const relay = (): void => void world.clock.schedule(0, () => inside.abort());
        if (signal.aborted) inside.abort();
        signal.addEventListener("abort", relay);
        stops.push(() => signal.removeEventListener("abort", relay));
        return inside.signal;
      };
      return {
        interrupt: relayed(interrupt),
        memoryShort: memoryShort && relayed(memoryShort),
        log: (message) => outside(() => log(message)),
        onPhase: (phase) => outside(() => onPhase(phase)),
        sink: (op) =>
          outside(() => {
            if (isStarting && op.type === "invoke") {
              isStarting = false;
              reportActivity("running the workload");
            }
            if (op.error !== undefined) certificateDates.read(JSON.stringify(op.error));
            sink(op);
          }),
      };
    },
  };
}

function clusterOf(
  world: World,
  plan: Plan,
  server: Server,
  observer: ServiceObserver,
): ServiceCluster {
  const { bugs, duplicatePpm, latency, lossPpm, nodes, reorderPpm, settings } = plan;
  return new ServiceCluster({
    world,
    server,
    nodes,
    settings,
    bugs,
    engines: enginesOf(server, plan, plan.engines ?? {}),
    stepped: new Set(
      plan.stepper?.roles.map((it) => server.roles?.[it] ?? server.onceRoles?.[it] ?? server),
    ),
    policy: plan.stepper?.policy,
    code:
      plan.stepper?.sites && plan.stepper.roles.length > 0
        ? new RunCode(plan.stepper.sites)
        : undefined,
    holdsPackets: plan.holdsPackets,
    firstStartCrashes: plan.firstStartCrashes,
    keepsFailedSyncs: plan.keepsFailedSyncs,
    hasClientProxy: plan.faults.some(isClientFault),
    hasCorruption: plan.faults.includes("corruption"),
    observer,
    folder: server.folder ?? process.cwd(),
    seed: deriveSeed(plan.noiseSeed, "cluster"),
    linkConditions: { latency, lossPpm, duplicatePpm, reorderPpm },
    diskLatencyMs: plan.diskLatencyMs,
  });
}

/** The error of a node, a hook or a client program that did not start quotes its output, which may show the cause. */
function withBetterHint(thrown: unknown, certificateDates: CertificateDates): unknown {
  if (!(thrown instanceof FaultlineError)) return thrown;
  certificateDates.read(thrown.message);
  const hint = glibcHint(thrown.message) ?? certificateDates.hint;
  return hint === null
    ? thrown
    : Object.assign(thrown, { hint: `${hint} ${thrown.hint ?? ""}`.trim() });
}

/** Makes `all` call `added` too. An event that nothing observes has no method, and so costs nothing. */
function addObserver(all: ServiceObserver, added: ServiceObserver): void {
  for (const [name, listener] of Object.entries(added)) {
    const earlier = Reflect.get(all, name);
    Reflect.set(all, name, (...args: unknown[]): void => {
      earlier?.(...args);
      listener(...args);
    });
  }
}
