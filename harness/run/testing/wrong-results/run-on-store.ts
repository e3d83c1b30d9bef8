import type { Workload } from "../../../../workloads/registry.ts";
import type { Session } from "../../../client/client.ts";
import type { Cluster } from "../../../cluster/cluster.ts";
import { addressOf, reachedAt } from "../../../cluster/server/endpoint.ts";
import { ServerAdapter } from "../../../cluster/server/server-adapter.ts";
import { NS_PER_MS } from "../../../core/ids.ts";
import { sleep } from "../../../core/time/waiting.ts";
import { membersOf } from "../../../core/values/json.ts";
import type { VerdictDocument } from "../../../core/verdicts/verdict-document.ts";
import type { Body } from "../../../node/message.ts";
import type { Given } from "../../../options/parse-options.ts";
import { defineSystem } from "../../../system/define-system.ts";
import { analyze } from "../../analyze.ts";
import { runOnCluster } from "../../execute.ts";
import { ALL_CAPABILITIES, planOf } from "../../plan/plan.ts";
import { runFlagsOf } from "../../plan/run-request.ts";
import { VirtualClock } from "../../runner/testing/virtual-clock.ts";
import { invoke, methodsOf, ProtocolStore, type Store } from "./store.ts";

const FLAGS = {
  on: "local",
  faults: "none",
  timeLimit: 3,
  rate: 60,
  keyCount: 2,
  concurrency: "3",
  audit: false,
};
const LATENCY_MS = 3;
const STRONGEST = ["linearizable", "strict-serializable"] as const;

/**
 * Runs a workload without faults and in virtual time, with the runner, the adapter and the checkers of a real run.
 * @param beforeRequest is called when the store's `caller` has been set.
 */
export async function runOnStore(
  workload: Workload,
  store: Store,
  options: Given,
  beforeRequest = () => {},
): Promise<VerdictDocument> {
  class Client {}
  for (const name of new Set([...methodsOf(store), ...workload.requests]))
    Reflect.set(Client.prototype, name, (...args: unknown[]) => invoke(store, name, args));
  const system = defineSystem({
    name: "store",
    count: 3,
    command: ["none"],
    claims: STRONGEST,
    client: Client,
  });
  const flags = runFlagsOf({ ...FLAGS, system: system.name, ...options }, system);
  const plan = planOf(flags, flags.seed ?? 1, new Date(0), ALL_CAPABILITIES, system, workload);
  const clock = new VirtualClock();
  const address = reachedAt(addressOf("n1", "127.0.0.1", { client: 1 }), "127.0.0.1", 1);
  const adapter = new ServerAdapter(
    clock,
    { client: Client, ready: () => true },
    { ...address, nodes: [], settings: {} },
  );
  let sessionCount = 0;

  async function replyTo(src: string, dest: string, body: Body): Promise<Body> {
    store.receiveFrom({ client: src, node: dest, nowMs: clock.now() / NS_PER_MS });
    beforeRequest();
    if (!(store instanceof ProtocolStore) || !(body.type in store))
      return (await adapter.answer({ src, dest, body })).body;
    return { type: `${body.type}_ok`, ...membersOf(invoke(store, body.type, [body]) as Body) };
  }

  function openSession(): Session {
    const id = `c${++sessionCount}`;
    return {
      id,
      async call(node, body) {
        const reply = JSON.stringify(await replyTo(id, node, body));
        await sleep(clock, LATENCY_MS);
        return JSON.parse(reply);
      },
      close() {},
    };
  }

  const testCase = { plan, system, workload };
  const history = await runOnCluster(
    testCase,
    {
      clock,
      cluster: healthyCluster(plan.nodes, openSession),
      play: (work) => clock.runUntil(work()),
    },
    { interrupt: new AbortController().signal, sink() {}, onPhase() {}, log() {} },
  );
  return analyze(history, testCase);
}

function healthyCluster(nodes: readonly string[], openSession: () => Session): Cluster {
  const verified = async () => ({ holds: true, evidence: null });
  return {
    driver: "local",
    nodes,
    openSession,
    processes: {
      isCorrupted: () => false,
      state: () => "running",
      kill: verified,
      restart: verified,
    },
    async start() {},
    async stop() {},
    inspect: async () => null,
    incidents: () => [],
    onIncident() {},
    nodeNotes: () => [],
    messageCounts: () => null,
  } as unknown as Cluster;
}
