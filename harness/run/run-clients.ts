import type { Workload, WorkloadOptions } from "../../workloads/registry.ts";
import { broadcastSession } from "../client/broadcast-session.ts";
import type { Session } from "../client/client.ts";
import { followingLeader } from "../client/follow-leader.ts";
import { notifyingOnClose } from "../client/notify-on-close.ts";
import { retryingSession } from "../client/retrying-session.ts";
import type { ClusterSetup } from "../cluster/driver.ts";
import { UsageError } from "../core/errors.ts";
import type { Op } from "../core/history/op.ts";
import { NEMESIS, type NodeId, type Process, type ProcessId } from "../core/ids.ts";
import {
  groupOfProcess,
  historyOfGroups,
  recoveringWorkloads,
} from "../core/plans/client-groups.ts";
import {
  burstSizeOf,
  DEFAULT_TRANSACTION_SHAPE,
  hasRealPrograms,
  type Plan,
} from "../core/plans/plan.ts";
import { deriveSeed } from "../core/random.ts";
import { traitsOf } from "../system/node-traits.ts";
import { isBuiltIn } from "../system/registry.ts";
import type { Telemetry } from "../telemetry/telemetry.ts";
import { type Case, workloadsIn } from "./case.ts";
import { claimedBy, hasFinalStateModel } from "./claims.ts";
import { withFillers } from "./groups/fillers.ts";
import { GroupClients } from "./groups/group-clients.ts";
import type { Volleys } from "./groups/volleys.ts";
import { LateResponses } from "./late-responses.ts";
import { matchingResponsesNeeded } from "./matching-responses.ts";
import type { Journal } from "./runner/journal.ts";
import type { LivenessOptions } from "./runner/liveness.ts";
import type { RunOptions } from "./runner/run-options.ts";
import { votersOf } from "./voters.ts";

/** A client that follows redirects makes several calls for one operation. */
const CALLS_PER_OP = 4;
const WAITING_CLIENT_EVERY = 4;

export interface SessionObservers {
  /** Called with the ID of the session that the client of `process` uses. */
  readonly onSession?: ((process: ProcessId, session: string) => void) | undefined;
  /** Returns the trace context to attach to this client's requests to a server. Default: none. */
  readonly traceparentOf?: Telemetry["traceparentOf"] | undefined;
}

interface CallObserver {
  /** Sees each request that a workload's client sends. */
  onCall(process: Process, node: NodeId): void;
}

/** Connects the workloads of a run to its cluster. `onOp` must see each line of the history. */
export function clientsOf(
  testCase: Case,
  stage: ClusterSetup,
  observers: SessionObservers & Pick<RunOptions, "interrupt" | "log"> & CallObserver,
  journal: () => Journal,
  volleys: Volleys | null,
) {
  const { clock, cluster } = stage;
  const { plan, system, workload } = testCase;
  const { onSession, traceparentOf } = observers;
  const traits = traitsOf(system);
  const clientNodes = traits.clientNodes(plan.nodes);
  const workloadOptions: WorkloadOptions = {
    ...workloadOptionsOf({ ...plan, nodes: clientNodes }, system),
    clientMethods: traits.clientMethods ?? system.optionalRequests,
    run: {
      clock,
      interrupt: observers.interrupt,
      isSimulated: cluster.driver === "sim",
      log: observers.log,
      history: () => journal().history(),
      effectsAt: (role) => stage.mocks?.effectsAt(role),
    },
    awaitsConvergence: traits.isOpaque && hasFinalStateModel(claimedBy(testCase)),
  };
  const groups =
    plan.groups &&
    new GroupClients(testCase, (part) => ({
      ...workloadOptions,
      ...workloadOptionsOf({ ...part.plan, nodes: clientNodes }, system),
    }));
  const partOf = (process: Process) =>
    groups?.partOf(process) ?? { plan, workload, options: workloadOptions };
  const late = new LateResponses((note) => journal().note(note));
  // The shipped clients choose their nodes themselves, and a saved simulation must keep its requests.
  const followsLeader = traits.isOpaque && !isBuiltIn(system) && hasRealPrograms(plan);
  const openClient = (process: Process, node: NodeId) => {
    const { options, plan: own, workload } = partOf(process);
    const opened = sessionFor(process, testCase, stage);
    const session = traits.isOpaque
      ? withContext(late.watch(opened, process), own, () => traceparentOf?.(process))
      : opened;
    if (process !== NEMESIS) onSession?.(process, session.id);
    const open = (it: Session) =>
      workload.openClient(
        observed(it, (to) => observers.onCall(process, to)),
        node,
        options,
      );
    return followsLeader ? followingLeader(session, clientNodes, open) : open(session);
  };
  const runOptions = {
    ...(groups &&
      !plan.schedule?.operations.length && {
        generator: groups.generator(volleys),
        finalGenerator: (history) => groups.finalGenerator(history),
      }),
    clientNodes,
    openClient: async (process, node) => {
      const own = openClient(process, node);
      const fillers = process !== NEMESIS && groupOfProcess(plan, process)?.fillers;
      const client = fillers ? withFillers(own, fillers, () => openClient(NEMESIS, node)) : own;
      return groups?.closingWhenDone(process, client) ?? client;
    },
    workloadOf: recoveringWorkloads(plan),
    audit: plan.audit,
    auditedPart: (history) => historyOfGroups(history, plan, (it) => it.isAudited),
    ...(traits.isOpaque && {
      openSession: () =>
        withContext(notifyingOnClose(cluster.openSession()), partOf(NEMESIS).plan, () => undefined),
    }),
    liveness: livenessOf(testCase, (client, attempt) =>
      requiredOperationsOf(workload)(client, workloadOptions, attempt),
    ),
    opTimeoutMs: CALLS_PER_OP * plan.callTimeoutMs,
    waitingOperations: workloadsIn(testCase).flatMap((it) => it.waitingOperations ?? []),
  } satisfies Partial<RunOptions>;
  const onOp = (op: Op): void => {
    late.onOp(op);
    groups?.onOp(op);
    volleys?.onOp(op);
  };
  return { workloadOptions, runOptions, onOp };
}

/**
 * Opens a client session that retries requests if the plan says so; the system must then deduplicate them. With fault
 * episodes, every fourth client waits for its first response instead, because a deposed leader may send a late, wrong
 * one. All clients then also resend some requests that already got a response.
 */
function sessionFor(process: Process, testCase: Case, { clock, cluster }: ClusterSetup): Session {
  const { nodes, requestCopies: copies = 1, scenes: usesEpisodes = false } = testCase.plan;
  const isServer = traitsOf(testCase.system).isOpaque;
  const opened = isServer ? notifyingOnClose(cluster.openSession()) : cluster.openSession();
  const wanted = process === NEMESIS ? null : matchingResponsesNeeded(testCase);
  const session = wanted === null ? opened : broadcastSession(opened, { nodes, wanted });
  const waitsForResponse =
    usesEpisodes && process !== NEMESIS && process % WAITING_CLIENT_EVERY === 0;
  if (copies === 1) return session;
  return retryingSession(session, {
    clock,
    nodes,
    copies: waitsForResponse ? 1 : copies,
    repeats: usesEpisodes,
  });
}

function observed(session: Session, onCall: (node: NodeId) => void): Session {
  return {
    id: session.id,
    call(node, body, timeoutMs, id, own) {
      onCall(node);
      return session.call(node, body, timeoutMs, id, own);
    },
    close: () => session.close(),
  };
}

/** Adds the workload's name, the shape of its load and the current operation's trace context to each request. */
function withContext(
  session: Session,
  { load, workload }: Plan,
  traceparent: () => string | undefined,
): Session {
  return {
    id: session.id,
    call(node, body, timeoutMs, id) {
      const value = traceparent();
      const carrying = {
        ...body,
        workload,
        ...(load && { load }),
        ...(value !== undefined && { traceparent: value }),
      };
      return session.call(node, carrying, timeoutMs, id);
    },
    close: () => session.close(),
  };
}

function livenessOf(
  { plan, system }: Case,
  requirements: LivenessOptions["requirements"],
): LivenessOptions | null {
  const { livenessMs: budgetMs } = plan;
  if (budgetMs === 0) return null;
  const quorumsIn = plan.faults.includes("membership")
    ? traitsOf(system).administration?.quorumsIn
    : undefined;
  const voters = votersOf({ plan, system });
  return {
    seed: deriveSeed(plan.seed, "liveness"),
    budgetMs,
    voters,
    needed: system.neededToServe?.(voters.length, plan.settings),
    requirements,
    quorumsIn,
  };
}

function workloadOptionsOf(plan: Plan, system: Case["system"]): WorkloadOptions {
  const { nodes, concurrency, keyCount, valueCount, callTimeoutMs, settings } = plan;
  const { readers = false, scenes: usesEpisodes = false, topology } = plan;
  const { transactions = DEFAULT_TRANSACTION_SHAPE } = plan;
  const seed = deriveSeed(plan.seed, "workload");
  return {
    seed,
    nodes,
    concurrency,
    keyCount,
    valueCount,
    callTimeoutMs,
    settings,
    readers,
    burstSize: burstSizeOf(plan),
    turns: usesEpisodes,
    nodesStayAway: plan.livenessMs > 0,
    transactions,
    load: plan.load,
    claimed:
      plan.consistencyModels ?? system.claimOf(settings, plan.workload, plan.serverVersion).models,
    ...(topology === undefined ? {} : { topology }),
  };
}

function requiredOperationsOf(workload: Workload): NonNullable<Workload["requiredOperations"]> {
  const required = workload.requiredOperations;
  if (required !== undefined) return required.bind(workload);
  throw new UsageError(`The workload ${workload.name} has no requiredOperations`, {
    hint: "Add requiredOperations: () => [...], with operations that must succeed after recovery.",
  });
}
