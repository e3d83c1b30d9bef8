import { type NodeId, NS_PER_MS, type TimeNs } from "../../../core/ids.ts";
import type { Random } from "../../../core/random.ts";
import type { GeneratorEvent, ThreadId } from "../../../generator/generator.ts";
import type { Fault } from "../../fault.ts";
import { type Decision, isOver, type Policy, type Step } from "../../scheduler/policy.ts";
import { targetSize } from "../../targets.ts";

export interface LaggingRestart {
  readonly pause: Fault<string>;
  readonly crash: Fault<string>;
  /** At least three nodes, of which a majority should be able to serve. */
  readonly replicas: readonly NodeId[];
  /** How long a majority may take to serve a write. If it takes longer, the scenario is abandoned. */
  readonly writeWaitMs: number;
  /** How long a restart may take before the paused nodes resume, in case it is waiting for them. */
  readonly restartWaitMs: number;
}

/** The injection or the heal of `steps[at]`. */
interface Action {
  readonly at: number;
  readonly isHeal: boolean;
  /** If set, the action waits for a write to succeed after the previous action, and then this much longer. */
  readonly afterWriteMs?: number;
}

interface Progress {
  /** The action under way, and when the previous one completed. */
  readonly action: Action | undefined;
  readonly sinceNs: TimeNs;
  /** The clients that have invoked a write since then. */
  readonly writers: readonly ThreadId[];
  readonly servedNs: TimeNs | null;
  readonly isAbandoned: boolean;
}

const NEVER = Number.POSITIVE_INFINITY;

/**
 * Restarts all nodes while a minority lags, and then makes that minority necessary. This exposes state that a node
 * must not forget in a restart, such as its term: an old log then wins against a newer one.
 *
 * 1. Each minority is paused in turn until a write succeeds. That causes a failover, whichever node leads.
 * 2. One minority stays paused, while the majority restarts and accepts writes.
 * 3. The lagging minority restarts with just enough other nodes for a majority. The remaining nodes are paused.
 *
 * Nodes are paused, not partitioned, because many servers do not become ready while they are isolated.
 * @param rest the policy that continues afterward. It sees all events.
 */
export function laggingRestart(
  options: LaggingRestart,
  stream: Random,
  nowNs: TimeNs,
  rest: Policy,
): Decision {
  const { crash, pause, restartWaitMs, writeWaitMs } = options;
  const nodes = stream.shuffle(options.replicas);
  const size = targetSize("minority", nodes.length);
  const turns = Math.ceil(nodes.length / size);
  const minority = (turn: number) => [...nodes, ...nodes].slice(turn * size, (turn + 1) * size);
  const faults = [
    ...Array.from({ length: turns }, (_, turn) => [pause, minority(turn)] as const),
    [pause, minority(0)] as const,
    [crash, nodes.slice(size)] as const,
    [crash, nodes.slice(0, -size)] as const,
    [pause, nodes.slice(-size)] as const,
  ];
  const [lag, first, second, last] = [turns, turns + 1, turns + 2, turns + 3];
  const actions: readonly Action[] = [
    ...Array.from({ length: turns }).flatMap((_, at) => [
      { at, isHeal: false },
      { at, isHeal: true, afterWriteMs: 0 },
    ]),
    { at: lag, isHeal: false },
    { at: first, isHeal: false, afterWriteMs: stream.between(0, 200) },
    { at: first, isHeal: true },
    { at: second, isHeal: false, afterWriteMs: stream.between(100, 400) },
    { at: lag, isHeal: true },
    { at: last, isHeal: false },
    { at: second, isHeal: true },
    { at: last, isHeal: true, afterWriteMs: stream.between(100, 400) },
  ];

  const from = (progress: Progress, then: Policy): Policy => ({
    next: (timeNs, steps) => then.next(timeNs, steps),
    dueNs(steps, at) {
      const { action, isAbandoned, servedNs, sinceNs } = progress;
      const { attempts, dueNs, status } = steps[at] as Step;
      if (attempts > 0) return dueNs;
      if (isAbandoned) return status === "due" ? null : dueNs;
      if (action?.at !== at) {
        const restart = steps.find((it) => it.status === "healing" && it.fault === crash);
        const isPaused = status === "active";
        return restart && isPaused ? restart.invokedNs + restartWaitMs * NS_PER_MS : NEVER;
      }
      if (action.afterWriteMs === undefined) return sinceNs;
      if (servedNs === null) return sinceNs + writeWaitMs * NS_PER_MS;
      return servedNs + action.afterWriteMs * NS_PER_MS;
    },
    observe(event, steps) {
      const action = actions.find((it) => !isFinished(it, steps[it.at] as Step));
      const next = after(progress, event, action);
      const following = then.observe?.(event, steps) ?? then;
      return next === progress && following === then ? this : from(next, following);
    },
  });
  const injections = faults.map(([fault, own]) => ({
    fault,
    value: { nodes: own },
    atNs: nowNs,
    healAt: (_: TimeNs, completedNs: TimeNs) => completedNs,
  }));
  const start = { action: actions[0], sinceNs: nowNs, writers: [], servedNs: null };
  return { kind: "inject", injections, rest: from({ ...start, isAbandoned: false }, rest) };
}

function isFinished({ isHeal }: Action, step: Step): boolean {
  return isHeal ? isOver(step) : step.status !== "due" && step.status !== "injecting";
}

function after(progress: Progress, event: GeneratorEvent, action: Action | undefined): Progress {
  const { f, thread, time, type } = event;
  const { servedNs, writers } = progress;
  const isWaiting = progress.action?.afterWriteMs !== undefined && servedNs === null;
  if (action !== progress.action) {
    const isAbandoned = progress.isAbandoned || isWaiting;
    return { action, sinceNs: time, writers: [], servedNs: null, isAbandoned };
  }
  if (!isWaiting || typeof thread !== "number" || f === "read") return progress;
  if (!writers.includes(thread))
    return type === "invoke" ? { ...progress, writers: [...writers, thread] } : progress;
  return type === "ok" ? { ...progress, servedNs: time } : progress;
}
