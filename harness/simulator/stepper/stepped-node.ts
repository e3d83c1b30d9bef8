import { posix } from "node:path";
import { StringDecoder } from "node:string_decoder";
import type { ProcessState } from "../../cluster/cluster.ts";
import { sdkVariables } from "../../cluster/common/sdk-output.ts";
import { blockHashesIn } from "../../cluster/server/data-files/corruption.ts";
import { assert } from "../../core/assert.ts";
import { UsageError } from "../../core/errors.ts";
import type { Boot } from "../../core/faults/machine-effects.ts";
import type { NodeId } from "../../core/ids.ts";
import type { StepperPolicy, Threading } from "../../core/plans/stepper-policy.ts";
import { deriveSeed, drawBelow, type Seed } from "../../core/random.ts";
import type { RunCode } from "../code/code.ts";
import type { Ending, Machine, ServiceObserver } from "../engine/incarnation.ts";
import { SimClock } from "../engine/sim-clock.ts";
import { LastOutput } from "../nodejs/last-output.ts";
import { outside, type Simulation } from "../nodejs/sim-process.ts";
import type { Tcp } from "../tcp/tcp.ts";
import type { Call } from "./disk/events.ts";
import type { LossEvidence } from "./disk/loss-evidence.ts";
import type { SteppedDisk } from "./disk/stepped-disk.ts";
import { LIMITS } from "./limits.ts";
import { NodeCode } from "./node-code.ts";
import {
  type HostCommand,
  hostPathOf,
  placedCommand,
  placedFiles,
  placedText,
} from "./placement.ts";
import type { Problem } from "./problems.ts";
import type { Stream } from "./protocol.ts";
import { Stepper } from "./stepper.ts";
import { ScratchFolders, STEPPER_FOLDER } from "./view.ts";

/** The address of a machine without a network. */
const LONE_ADDRESS = "10.0.0.1";

export interface SteppedLaunch extends HostCommand {
  readonly files: Readonly<Record<string, string>>;
}

export interface SteppedNodeOptions {
  readonly simulation: Pick<Simulation, "fail" | "world"> & Partial<Pick<Simulation, "suspendFor">>;
  /** Default: the programs reach no other host. */
  readonly tcp?: Tcp;
  /** Whether stdin gets the bytes of {@link SteppedNode.write}. Default: it is empty. */
  readonly hasInput?: boolean;
  readonly name: NodeId;
  readonly seed: Seed;
  readonly policy: StepperPolicy;
  /** Default: one processor, and no stalls. */
  readonly threading?: Threading;
  /** Default: the run has neither coverage nor stalls at code sites. */
  readonly code?: RunCode | undefined;
  readonly dataFolder: string;
  readonly diskMegabytes: number | undefined;
  readonly logs: readonly string[];
  /** Called for each start, because the environment can change between starts. */
  readonly launch: () => SteppedLaunch;
  readonly observer: ServiceObserver;
  readonly onEnd: (ending: Ending) => void;
  readonly onDiskCall?: (call: Call) => void;
  /** Called once for each refusal on which the program's behavior may depend, although the program went on. */
  readonly onRefusal: (message: string) => void;
  readonly reportDeparture: (message: string) => void;
}

/** A node whose programs are real processes under a stepper. */
export class SteppedNode {
  readonly name: NodeId;
  readonly clock: SimClock;
  readonly machine: Machine;
  incarnation = 0;
  /** How the latest incarnation ended. */
  ending: Ending | undefined;
  readonly output: LastOutput;
  /** The hashes of the blocks that the node had before the clients started, for corruption. */
  initialData: ReadonlySet<string> = new Set();
  readonly #options: SteppedNodeOptions;
  readonly #decoders = new Map<Stream, StringDecoder>();
  #stepper: Stepper | null = null;
  #scratch: ScratchFolders | null = null;

  constructor(options: SteppedNodeOptions) {
    const { dataFolder, name, observer, seed, simulation } = options;
    this.#options = options;
    this.name = name;
    this.clock = new SimClock(simulation.world, 0);
    this.output = new LastOutput(options.onRefusal);
    this.machine = {
      node: name,
      seed: deriveSeed(seed, "node", name),
      dataFolder,
      observer,
      nowUs: () => simulation.world.nowUs,
      wallClockMs: () => this.clock.realtime(),
    };
  }

  get state(): ProcessState {
    return this.#stepper?.state ?? "down";
  }

  get stopCount(): number {
    return this.#stepper?.stopCount ?? 0;
  }

  get disk(): SteppedDisk {
    assert(this.#stepper !== null, `${this.name} is prepared`);
    return this.#stepper.disk;
  }

  /** Creates the machine. Call this before virtual time starts. @throws UsageError if the program does not exist. */
  async prepare(): Promise<void> {
    const {
      dataFolder,
      diskMegabytes = LIMITS.diskMegabytes,
      hasInput = false,
      logs,
      simulation,
      tcp,
    } = this.#options;
    const launch = this.#options.launch();
    this.#command();
    const files = Object.entries(launch.files).map(([path, it]) => [path, placedText(it, launch)]);
    this.#stepper = new Stepper({
      world: simulation.world,
      suspendFor: simulation.suspendFor?.bind(simulation),
      machine: this.machine,
      ...(tcp && { tcp }),
      hasInput,
      policy: this.#options.policy,
      threading: this.#options.threading,
      code: this.#options.code && new NodeCode(this.#options.code, this.machine, launch),
      view: {
        ...placedFiles(launch),
        hosts: tcp?.hostsSeenBy(this.name) ?? new Map([[this.name, LONE_ADDRESS]]),
        dataFolder,
        diskMegabytes,
        files: Object.fromEntries(files),
        logs: logs.map((path) => posix.resolve(dataFolder, path)),
      },
      hostPathOf: (path) => hostPathOf(path, launch),
      onOutput: (stream, data) => this.#onOutput(stream, data),
      onEnd: (ending) => this.#onEnd(ending),
      onProblem: (problem) => this.#onProblem(problem),
    });
    const { disk, root } = this.#stepper;
    this.#scratch = outside(() => new ScratchFolders(root, dataFolder));
    const { observer } = this.machine;
    disk.listeners.add({
      onCall: (call) => {
        this.#options.onDiskCall?.(call);
        observer.onFile?.(this.name, disk.fileCallOf(call));
      },
    });
  }

  async dispose(): Promise<void> {
    this.#stepper?.close();
  }

  start(): void {
    const incarnation = ++this.incarnation;
    const { fastestStartUs, startSpreadUs } = this.#options.policy;
    const delayUs = fastestStartUs + drawBelow(this.machine.seed, incarnation, startSpreadUs);
    this.output.clear();
    this.#decoders.clear();
    this.#options.tcp?.powerOn(this.name);
    this.#stepper?.start(
      outside(() => this.#command()),
      delayUs,
    );
    this.machine.observer.onProcess?.(this.name, { kind: "started", incarnation });
  }

  end(ending: Ending): void {
    if (ending.by === "power") this.#options.tcp?.powerOff(this.name);
    this.#stepper?.kill(ending);
  }

  /** Takes the unsynced changes from a node that is down, and all its files outside the data folder. */
  losePower(seed: Seed, keepsJournal?: boolean): LossEvidence & { readonly boot?: Boot } {
    outside(() => this.#scratch?.clear());
    const loss = this.disk.losePower(seed, keepsJournal);
    this.machine.observer.onPowerLost?.(this.name, loss.lostWrites, loss.keptWrites);
    return { ...loss, ...(this.#stepper && { boot: this.#stepper.reboot() }) };
  }

  markInitialData(): void {
    this.initialData = outside(() => blockHashesIn(this.disk.folder));
  }

  /** Adds to stdin. Null ends it. */
  write(data: Buffer | null): void {
    this.#stepper?.write(data);
  }

  signal(name: NodeJS.Signals): void {
    this.#stepper?.signal(name);
  }

  allowStallsUntil(atUs: number): void {
    if (this.#stepper) this.#stepper.stallsUntilUs = atUs;
  }

  /** Returns how the pause ends blocked calls. */
  pause(): readonly string[] {
    if (this.#stepper?.state !== "running") return [];
    this.#stepper.setPaused(true);
    this.machine.observer.onProcess?.(this.name, { kind: "paused" });
    return this.#stepper.interruptCalls();
  }

  resume(): void {
    if (this.state !== "paused") return;
    this.#stepper?.setPaused(false);
    this.machine.observer.onProcess?.(this.name, { kind: "resumed" });
  }

  #command() {
    const launch = this.#options.launch();
    const env = { ...this.#options.policy.env, ...launch.env, ...sdkVariables(STEPPER_FOLDER) };
    try {
      return placedCommand({ ...launch, env }, this.#options.dataFolder);
    } catch (thrown) {
      if (!(thrown instanceof UsageError)) throw thrown;
      throw new UsageError(`The simulator cannot run ${this.name}: ${thrown.message}`, {
        hint: `${thrown.hint} The command is: ${launch.command.join(" ")}`,
      });
    }
  }

  #onOutput(stream: Stream, data: Buffer): void {
    const { observer } = this.machine;
    const decoder = this.#decoders.get(stream) ?? new StringDecoder();
    this.#decoders.set(stream, decoder);
    const text = decoder.write(data);
    if (stream === "assertions") observer.onSdkOutput?.(this.name, text);
    else {
      this.output.add(text);
      observer.onOutput?.(this.name, stream, text);
    }
  }

  /** A program that fails after a refusal has probably failed because of it. */
  #onEnd(ending: Ending): void {
    const { refusal } = this.output;
    if (refusal && ending.by === "itself" && ending.how !== "exited with status 0")
      this.#options.simulation.fail(refusal);
    this.ending = ending;
    this.machine.observer.onProcess?.(this.name, { kind: "ended", ...ending });
    this.#options.onEnd(ending);
  }

  #onProblem(problem: Problem): void {
    if (problem.kind === "refusal") this.output.addRefusal(problem.error);
    else if (problem.kind === "fatal") this.#options.simulation.fail(problem.error);
    else {
      this.#onOutput("stderr", Buffer.from(`Faultline: ${problem.message}\n`));
      this.#options.reportDeparture(problem.message);
    }
  }
}
