import { existsSync } from "node:fs";
import { INIT_TIMEOUT_MS } from "../../cluster/maelstrom/init.ts";
import { programNotExecutable, programNotFound } from "../../cluster/maelstrom/program-errors.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { startMsOf } from "../../core/plans/start-time.ts";
import { DEFAULT_POLICY } from "../../core/plans/stepper-policy.ts";
import { deriveSeed } from "../../core/random.ts";
import { EmittingFeed } from "../cluster/emitting-feed.ts";
import type {
  SimOutputs,
  SimSetup,
  SimSetupOptions,
  SimulatedCase,
} from "../cluster/set-up-programs.ts";
import { RunCode } from "../code/code.ts";
import { World } from "../engine/world.ts";
import { findProgram, type HostCommand, maelstromCommand } from "../stepper/placement.ts";
import { MaelstromCluster } from "./maelstrom-cluster.ts";
import { stderrWriter } from "./stderr-files.ts";
import { StepperLoop } from "./stepper-loop.ts";

/** Sets up a simulated cluster of a Maelstrom program. @throws UsageError if the program cannot be started. */
export function setUpMaelstrom(
  binary: NonNullable<Plan["binary"]>,
  { plan, workload }: SimulatedCase,
  { lookAtServices }: SimSetupOptions = {},
  { messageObserver, nodesPath }: SimOutputs = {},
): SimSetup {
  const command = maelstromCommand(binary);
  assertRunnable(command, binary.path);
  const { duplicatePpm, initTimeoutMs = INIT_TIMEOUT_MS, latency, lossPpm, reorderPpm } = plan;
  const world = new World(startMsOf(plan));
  const simulation = new StepperLoop(world);
  const own = lookAtServices?.(world) ?? {};
  const logs = new EmittingFeed();
  const writeStderr = nodesPath ? stderrWriter(nodesPath) : null;
  let onSdkOutput = (_node: string, _text: string): void => {};
  const cluster = new MaelstromCluster({
    simulation,
    command,
    initTimeoutMs,
    messageObserver,
    nodes: plan.nodes,
    policy: plan.stepper?.policy ?? DEFAULT_POLICY,
    code: plan.stepper?.sites && new RunCode(plan.stepper.sites),
    seed: deriveSeed(plan.noiseSeed, "cluster"),
    linkConditions: { latency, lossPpm, duplicatePpm, reorderPpm },
    introduction: workload?.introduction?.(plan),
    observer: {
      ...own,
      onOutput(node, stream, text) {
        own.onOutput?.(node, stream, text);
        writeStderr?.(node, text);
        logs.write(node, text);
      },
      onSdkOutput(node, text) {
        world.wake();
        onSdkOutput(node, text);
      },
    },
  });
  const finished = new AbortController();
  /** A real signal can arrive in the middle of a stepper's turn, so the run gets it in an event of its own. */
  const relayed = (signal: AbortSignal): AbortSignal => {
    const inside = new AbortController();
    if (signal.aborted) inside.abort();
    const relay = (): void => void world.clock.schedule(0, () => inside.abort());
    signal.addEventListener("abort", relay, { signal: finished.signal });
    return inside.signal;
  };
  return {
    clock: world.clock,
    cluster,
    logs,
    world,
    marks: new Map(),
    watch: { hash: () => world.hash, eventCount: () => world.eventCount, onBreach: () => {} },
    onSdkOutput(listener) {
      onSdkOutput = listener;
    },
    bridge: (real) => ({
      ...real,
      interrupt: relayed(real.interrupt),
      memoryShort: real.memoryShort && relayed(real.memoryShort),
    }),
    play: (work) =>
      cluster.withSteppers(() => simulation.run(work)).finally(() => finished.abort()),
  };
}

function assertRunnable(command: HostCommand, file: string): void {
  if (findProgram(command) !== null) return;
  throw file.includes("/") && existsSync(file) ? programNotExecutable(file) : programNotFound(file);
}
