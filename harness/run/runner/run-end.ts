import { largerHeapHint } from "../../core/heap.ts";
import { recoveryStatus, servesNothing } from "../../core/history/recovery-status.ts";
import type { Generator } from "../../generator/generator.ts";
import { any, limit, nothing, onLane, onThreads, timeLimit } from "../../generator/index.ts";
import { typesToAwait, untilRecovered } from "./await-recovery.ts";
import { patiently } from "./final-reads.ts";
import type { Interpreter } from "./interpreter.ts";
import type { Journal } from "./journal.ts";
import { requireProgress } from "./liveness.ts";
import type { WaitingPhase } from "./recovery-wait.ts";
import { requireRecovery } from "./require-recovery.ts";
import type { resumable } from "./resumable.ts";
import { homeOf, type RunOptions } from "./run-options.ts";

const HEAL_TIMEOUT_MS = 45_000;
export const FINAL_TIMEOUT_MS = 10_000;
const AFTER_RECOVER_MS = 2_000;
/** The most operations in the recovery period of a run that is short of memory. */
const LAST_OPERATIONS = 1_000;

/** Does what the end of the time limit would have done: heals the faults, and lets the clients show recovery. */
export async function endEarly(
  options: RunOptions,
  journal: Journal,
  interpreter: Interpreter,
  clients: ReturnType<typeof resumable>,
): Promise<void> {
  const { interrupt, liveness, log, recoveryMs } = options;
  journal.note({ note: "memory-short", hint: largerHeapHint() });
  log("Memory is running short. Stopping the run early, to check what it has recorded.");
  if (liveness || interrupt.aborted) return;
  await interpreter.run(healing(options));
  await interpreter.run(timeLimit(recoveryMs, limit(LAST_OPERATIONS, clients.resume())), interrupt);
}

export function healing({ nemeses }: RunOptions): Generator {
  const healers = nemeses.map(({ name, finalGenerator }) => onLane(name, finalGenerator));
  return timeLimit(HEAL_TIMEOUT_MS, any(...healers));
}

export async function recoverIfNeeded(
  { interrupt, liveness, recover, recoveryMs }: RunOptions,
  journal: Journal,
  interpreter: Interpreter,
  clients: ReturnType<typeof resumable>,
): Promise<void> {
  if (!recover || liveness || interpreter.isHalted || interrupt.aborted) return;
  const why = await recover(!servesNothing(recoveryStatus(journal.history())));
  if (why === null) return;
  journal.note({ note: "recover-hook", why });
  // The clients' requests show whether the hook helped.
  await interpreter.run(
    timeLimit(Math.max(recoveryMs, AFTER_RECOVER_MS), clients.resume()),
    interrupt,
  );
}

export async function awaitRecovery(
  { clock, cluster, gate, interrupt, log, recoveryWaitMs: limitMs = 0, workloadOf }: RunOptions,
  journal: Journal,
  interpreter: Interpreter,
  clients: Generator,
): Promise<void> {
  if (limitMs === 0 || gate?.stuckNs || interpreter.isHalted || interrupt.aborted) return;
  const outstanding = typesToAwait(journal.history(), workloadOf);
  if (outstanding === null) return;
  // A simulated hunt sends so few requests that some type is always unsent, and its gate has checked every node.
  if (cluster.isStepped && workloadOf && gate && outstanding.failing.size === 0) return;
  if (outstanding.failing.size > 0)
    log(`Waiting up to ${limitMs / 1_000} s for the system to recover.`);
  await interpreter.run(
    untilRecovered(clients, outstanding, { limitMs, startNs: clock.now() }, workloadOf),
    interrupt,
  );
}

/** Runs the last phase after the workload ends: healing (after an interrupt), liveness, or the final operations. */
export async function end(
  options: RunOptions,
  journal: Journal,
  interpreter: Interpreter,
): Promise<void> {
  const { interrupt, liveness = null, onPhase, recovery } = options;
  if (interrupt.aborted) {
    onPhase("healing");
    await interpreter.run(healing(options));
  } else if (liveness) {
    onPhase("liveness");
    await requireProgress({ ...phaseOf(options, journal, interpreter), liveness });
  } else if (recovery) {
    const read = (isBrief?: boolean) => readFinalState(options, journal, interpreter, isBrief);
    const hasReads = () => finalReadsOf(options, journal) !== null;
    await requireRecovery(phaseOf(options, journal, interpreter), recovery, { hasReads, read });
  } else {
    await readFinalState(options, journal, interpreter);
  }
}

export function phaseOf(
  options: RunOptions,
  journal: Journal,
  interpreter: Interpreter,
): WaitingPhase {
  const { concurrency, interrupt, watch } = options;
  return {
    ...options,
    journal,
    homes: Array.from({ length: concurrency }, (_, thread) => homeOf(options, thread)),
    eventCount: () => watch?.eventCount() ?? 0,
    async drive(generator) {
      await interpreter.run(generator, interrupt);
      return !interpreter.isHalted && !interrupt.aborted;
    },
  };
}

function finalReadsOf({ finalGenerator }: RunOptions, journal: Journal): Generator | null {
  return typeof finalGenerator === "function" ? finalGenerator(journal.history()) : finalGenerator;
}

async function readFinalState(
  options: RunOptions,
  journal: Journal,
  interpreter: Interpreter,
  isBrief = false,
): Promise<void> {
  const { clock, finalTimeoutMs = FINAL_TIMEOUT_MS, startMs = 0 } = options;
  const reads = finalReadsOf(options, journal);
  if (reads === null) return;
  options.onPhase("final");
  journal.note({ note: "final-phase" });
  const firstMs = (isBrief || options.gate?.stuckNs ? 0 : startMs) + finalTimeoutMs;
  // A longer run writes more keys.
  const totalMs = firstMs + options.timeLimitMs;
  const limits = { startNs: clock.now(), firstMs, nextMs: finalTimeoutMs, totalMs, isBrief };
  await interpreter.run(patiently(onLiveNodes(options, reads), limits), options.interrupt);
}

/** Excludes clients of nodes that are still down after healing. They would retry until the timeout. */
function onLiveNodes(options: RunOptions, generator: Generator): Generator {
  const { cluster, concurrency } = options;
  const threads = Array.from({ length: concurrency }, (_, thread) => thread);
  const { processes } = cluster;
  const served = threads.filter((thread) => {
    const home = homeOf(options, thread);
    return !processes.isCorrupted(home) && processes.state(home) !== "down";
  });
  if (served.length === 0) return nothing;
  return onThreads((thread) => served.some((each) => each === thread), generator);
}
