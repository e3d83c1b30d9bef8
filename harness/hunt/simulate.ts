import type { IoEvent } from "../cluster/cluster.ts";
import type { Breach } from "../cluster/driver.ts";
import type { History } from "../core/history/history.ts";
import { harnessNotes } from "../core/history/notes.ts";
import { assertionMarks } from "../core/history/sometimes.ts";
import type { Inspection, Trace } from "../core/history/trace.ts";
import type { Plan } from "../core/plans/plan.ts";
import type { VerdictDocument } from "../core/verdicts/verdict-document.ts";
import { stageSim } from "../drivers/sim-driver.ts";
import { analyze, uncheckedVerdict } from "../run/analyze.ts";
import { runOnCluster } from "../run/execute.ts";
import { MessageRecorder } from "../run/message-recorder.ts";
import type { SimSetup, SimSetupOptions } from "../simulator/simulator.ts";
import {
  bothObservers,
  createTraceRecorder,
  Inspector,
  type SimObserver,
  type TraceRecorder,
  takeStacks,
  type World,
} from "../simulator/tracing.ts";
import { traitsOf } from "../system/node-traits.ts";
import { fingerprintOf, groupOf } from "./fingerprint.ts";
import { afterControlRun } from "./independent-seeds/control-run.ts";
import { caseFor, type Subject } from "./subject.ts";

export interface SimulatedRun {
  readonly history: History;
  readonly verdict: VerdictDocument;
  /** Identifies the violation, for comparison with other runs. Null if there is none. */
  readonly fingerprint: string | null;
  /** The name of the violation's group, which is at least as specific as the fingerprint. */
  readonly group: string | null;
  /** A hash of all events. Equal plans give equal hashes. */
  readonly hash: string;
  readonly eventCount: number;
  readonly virtualMs: number;
  /** How often the nodes reported each coverage mark. */
  readonly marks: ReadonlyMap<string, number>;
  /** The invariant violation that ended the run, if any. */
  readonly breach: Breach | null;
  /** Null unless `trace` was set. */
  readonly trace: Trace | null;
  /** Empty unless `ioEvents` was set. The times are those of the history. */
  readonly ioEvents: readonly (IoEvent & { readonly atMs: number })[];
}

/** Observers must not affect the run. */
export interface SimulateOptions extends SimSetupOptions {
  readonly subject: Subject;
  readonly interrupt?: AbortSignal;
  /** Records a full trace. This costs time and memory, so use it only for runs that will be inspected. */
  readonly trace?: boolean;
  /** The wall clock, for a history that starts with a note of the time, as that of `run` does. */
  readonly realtime?: () => number;
  /** The folder in which the nodes of a Maelstrom program get their `stderr.log`. Default: none. */
  readonly nodesPath?: string | undefined;
  /** Adds file operations and connections to the trace, and the lines of code of Node.js programs. */
  readonly inspection?: Inspection;
  /** Called when the run is over, just before the nodes are stopped. */
  readonly onStopping?: () => void;
  /** Records the socket writes and file changes of Node.js programs. */
  readonly ioEvents?: boolean;
  /** Skips the checkers unless an invariant was violated. The verdict is then UNKNOWN. */
  readonly onlyInvariants?: boolean;
}

const US_PER_MS = 1_000;

/**
 * Simulates a plan and checks the history, without writing files. The same plan always gives the same run, regardless
 * of the driver that it names. A process can run only one simulation at a time.
 * @throws as `runPlan`; UsageError if the simulator cannot run the system.
 */
export async function simulate(plan: Plan, options: SimulateOptions): Promise<SimulatedRun> {
  const testCase = caseFor(plan, options.subject);
  const recorders: TraceRecorder[] = [];
  const look = (world: World): SimObserver => {
    const messageObserver = options.look?.(world) ?? {};
    if (options.trace !== true) return messageObserver;
    const recorder = createTraceRecorder(world, {
      nodes: plan.nodes,
      inspection: options.inspection,
    });
    recorders.push(recorder);
    return bothObservers(messageObserver, recorder.observer);
  };
  const { binary, services } = traitsOf(testCase.system);
  const clock = { now: (): number => stage.clock.now() };
  const messageObserver =
    options.trace && binary
      ? new MessageRecorder({ clock, nodes: plan.nodes, services, inspection: options.inspection })
      : undefined;
  const outputs = { messageObserver, nodesPath: options.nodesPath };
  const stage: SimSetup = await stageSim(testCase, { ...options, look }, outputs);
  const ofProgram = messageObserver ?? recorders.at(0);
  const recorder = options.trace
    ? (ofProgram ?? stage.recordMessages?.(options.inspection))
    : undefined;
  const seen: (readonly [IoEvent, number])[] = [];
  if (options.ioEvents)
    stage.cluster.watchIo?.((event) => {
      if (!event.isFromServer) seen.push([event, stage.world.nowUs]);
      return null;
    });
  const history = await runOnCluster(testCase, stage, {
    interrupt: options.interrupt ?? new AbortController().signal,
    sink: (op) => recorder?.onOp(op),
    onSession: (process, session) => ofProgram?.onSession(process, session),
    onPhase(phase) {
      if (phase === "stopping") options.onStopping?.();
    },
    log: () => {},
    ...(options.realtime && { realtime: options.realtime }),
  });
  const { world, watch, marks } = stage;
  const { eventCount, nowUs } = world;
  const breach = breachOf(history);
  // The last line of the history was written just now.
  const originUs = seen.length === 0 ? 0 : nowUs - (history.ops.at(-1)?.time ?? 0) / 1_000;
  const timed = seen.map(([event, atUs]) => ({ ...event, atMs: (atUs - originUs) / US_PER_MS }));
  const checked = await afterControlRun(testCase, history, simulate);
  const verdict =
    options.onlyInvariants && breach === null
      ? uncheckedVerdict(history, plan, "No invariant was violated, and no checker ran.")
      : await analyze(history, { ...checked, plan: { ...plan, driver: "sim" } });
  return {
    history,
    verdict,
    eventCount,
    marks: verdict.assertions ? new Map([...assertionMarks(verdict), ...marks]) : marks,
    fingerprint: fingerprintOf(verdict),
    group: groupOf(verdict),
    hash: watch.hash(),
    virtualMs: Math.round(nowUs / US_PER_MS),
    breach,
    ioEvents: timed.filter(({ atMs }) => atMs >= 0),
    trace: recorder?.trace() ?? null,
  };
}

/**
 * Repeats a run to record its trace in detail, with the lines of code of Node.js programs. Returns null if the run does
 * not repeat, as when a test's client keeps state between runs.
 * @param stuckNodes the stepped nodes whose stacks to take at the end.
 */
export async function traceWithSources(
  plan: Plan,
  options: Pick<SimulateOptions, "interrupt" | "realtime" | "subject">,
  hash: string | null,
  stuckNodes: readonly string[] = [],
): Promise<Trace | null> {
  const inspector = new Inspector();
  let readers: readonly ReturnType<typeof takeStacks>[] = [];
  const again = await simulate(plan, {
    ...options,
    trace: true,
    inspection: {},
    onlyInvariants: true,
    ...(stuckNodes.length > 0 && { lookAtServices: inspector.observe }),
    onStopping() {
      readers = inspector.machines.filter((it) => stuckNodes.includes(it.name)).map(takeStacks);
    },
  }).catch(() => null);
  const stacks = readers.flatMap((read) => read());
  if (!again?.trace || again.hash !== hash) return null;
  return stacks.length > 0 ? { ...again.trace, stacks } : again.trace;
}

function breachOf(history: History): Breach | null {
  const note = harnessNotes(history).find((candidate) => candidate.note === "invariant");
  if (note?.note !== "invariant") return null;
  const { name, message, node } = note;
  return { name, message, node };
}
