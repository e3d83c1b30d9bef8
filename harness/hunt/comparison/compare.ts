import { register, type Workload } from "../../../workloads/registry.ts";
import type { Session } from "../../client/client.ts";
import type { History } from "../../core/history/history.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { Seed } from "../../core/random.ts";
import type { Json } from "../../core/values/json.ts";
import { caseOf } from "../../run/case.ts";
import { runOnCluster } from "../../run/execute.ts";
import { planOf } from "../../run/plan/plan.ts";
import { runFlagsOf } from "../../run/plan/run-request.ts";
import { setUpSim, simCapabilities } from "../../simulator/simulator.ts";
import type { BuiltIn, Settings } from "../../system/system.ts";
import {
  CALL_TIMEOUT_MS,
  CLIENT_COUNT,
  END_MS,
  experimentSchedule,
  LATENCY_MS,
  NODES,
} from "./experiment.ts";
import { type Measurement, measure } from "./measure.ts";

/** A system that supports one of these workloads serves `read` and `write` requests. */
const READ_WRITE_WORKLOADS = ["register", "sessions"];

export interface Candidate {
  readonly system: BuiltIn;
  readonly settings: Settings;
  /** Null if the system has no registers with these settings, and so cannot be compared. */
  readonly workload: string | null;
}

/** Whether the system serves `read` and `write` requests with its default settings. */
export function hasRegisters({ workloads }: BuiltIn): boolean {
  return workloads.some((name) => READ_WRITE_WORKLOADS.includes(name));
}

/** The distinct settings of each system's configurations. */
export function candidatesOf(systems: readonly BuiltIn[]): readonly Candidate[] {
  return systems.flatMap((system) => {
    const all = system.configurations?.filter(({ faults }) => !faults) ?? [{ settings: {} }];
    const distinct = new Map(all.map(({ settings }) => [JSON.stringify(settings), settings]));
    return [...distinct.values()].map((settings) => {
      const workloads = system.workloadsFor?.(settings) ?? system.workloads;
      const workload = READ_WRITE_WORKLOADS.find((name) => workloads.includes(name)) ?? null;
      return { system, settings, workload };
    });
  });
}

/** Simulates the experiment once for each seed from 1 to `seedCount`. */
export async function compare(candidate: Candidate, seedCount: number): Promise<Measurement> {
  const histories: History[] = [];
  for (let seed = 1; seed <= seedCount; seed++) {
    const testCase = caseOf(planFor(candidate, seed), candidate.system, WORKLOAD);
    const ignore = (): void => {};
    const hooks = { sink: ignore, onSession: ignore, onPhase: ignore, log: ignore };
    const interrupt = new AbortController().signal;
    histories.push(await runOnCluster(testCase, setUpSim(testCase, {}), { ...hooks, interrupt }));
  }
  const { settings, system } = candidate;
  const asksAllNodes = (system.answersWanted?.(NODES.length, settings) ?? null) !== null;
  return measure(histories, asksAllNodes);
}

function planFor({ settings, system, workload }: Candidate, seed: Seed): Plan {
  const flags = runFlagsOf({
    system: system.name,
    workload,
    settings,
    on: "sim",
    faults: "partition,kill",
    nodeCount: NODES.length,
  });
  return {
    ...planOf(flags, seed, new Date(0), simCapabilities(system), system),
    concurrency: CLIENT_COUNT,
    callTimeoutMs: CALL_TIMEOUT_MS,
    latency: { kind: "constant", meanMs: LATENCY_MS },
    timeLimitMs: END_MS,
    livenessMs: 0,
    // A retry goes to another node, which can be on the other side of a partition.
    requestCopies: 1,
    ignoresInvariants: true,
    schedule: experimentSchedule(seed),
  };
}

/** One client for all systems: it follows redirects to a leader, and returns session tokens. */
const WORKLOAD: Workload = {
  ...register,
  openClient: (session, home, options) => register.openClient(withTokens(session), home, options),
};

function withTokens(session: Session): Session {
  let seen: Json | undefined;
  return {
    id: session.id,
    async call(node, body, ...rest) {
      const reply = await session.call(
        node,
        seen === undefined ? body : { ...body, seen },
        ...rest,
      );
      seen = reply.seen ?? seen;
      return reply;
    },
    close: () => session.close(),
  };
}
