import { posix } from "node:path";
import type { ProcessState } from "../../cluster/cluster.ts";
import { UsageError } from "../../core/errors.ts";
import type { NodeId } from "../../core/ids.ts";
import { deriveSeed, drawBelow, type Seed } from "../../core/random.ts";
import type { Ending, Machine, NodeDisk, ServiceObserver } from "../engine/incarnation.ts";
import { SimClock } from "../engine/sim-clock.ts";
import { createDisk } from "../files/node-disk.ts";
import type { SimulatedServer, StopKind } from "../servers/server.ts";
import { removeDatabases } from "../servers/sqlite/database-files.ts";
import { ContentHash } from "./content-hash.ts";
import { networkOf } from "./hosts.ts";
import { LastOutput } from "./last-output.ts";
import { type NodeCommand, nodeCommands } from "./node-command.ts";
import { exitState, onUncaught, signal } from "./process-object.ts";
import { type Program, prepareProgram, runProgram } from "./program.ts";
import { outside, SimProcess, type Simulation } from "./sim-process.ts";

/** The path of every node's data folder. */
export const DATA_FOLDER = "/faultline/data";

/** A real start takes much longer, but that time would only make every run longer. */
const START_US = { least: 1_000, spread: 20_000 } as const;
const FIRST_PID = 100;
/** A node does not inherit the environment, because a run must replay on another machine. */
const ENVIRONMENT = { PATH: "/usr/local/bin:/usr/bin:/bin", HOME: DATA_FOLDER, TZ: "UTC" };

/** What a node runs. */
export interface Launch {
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly files: Readonly<Record<string, string>>;
}

export interface ServiceNodeOptions {
  readonly simulation: Simulation;
  readonly name: NodeId;
  /** Set if the node is a third-party server, which then runs in place of the command. */
  readonly openServer: ((machine: Machine) => Promise<SimulatedServer>) | undefined;
  readonly seed: Seed;
  /** The working directory, from which relative paths in the command start. */
  readonly folder: string;
  readonly diskLatencyMs: number | undefined;
  /** Called for each start, because the environment can change between starts. */
  readonly launch: () => Launch;
  readonly observer: ServiceObserver;
  readonly io?: Machine["io"];
  readonly onEnd: (ending: Ending) => void;
  /** Called once for each refusal on which the program's behavior may depend, although the program went on. */
  readonly onRefusal: (message: string) => void;
}

/** The number of processes that each run has started. */
const startCounts = new WeakMap<Simulation, number>();

/** One simulated machine, and the Node.js process that currently runs on it. */
export class ServiceNode {
  readonly name: NodeId;
  readonly clock: SimClock;
  readonly machine: Machine;
  readonly disk: NodeDisk;
  readonly #options: ServiceNodeOptions;
  #server: SimulatedServer | null = null;
  #programs: readonly Program[] = [];
  /** How the latest incarnation ended. */
  ending: Ending | undefined;
  readonly output: LastOutput;
  #process: SimProcess | null = null;

  /** A server does not keep its data on the simulated disk. */
  get usesDisk(): boolean {
    return this.#options.openServer === undefined;
  }

  constructor(options: ServiceNodeOptions) {
    const { name, observer, seed, simulation } = options;
    this.#options = options;
    this.name = name;
    this.output = new LastOutput(options.onRefusal);
    this.clock = new SimClock(simulation.world, 0);
    const contentHash = options.openServer
      ? undefined
      : new ContentHash(simulation.world, options.folder);
    this.machine = {
      contentHash,
      io: options.io,
      node: name,
      seed: deriveSeed(seed, "node", name),
      dataFolder: DATA_FOLDER,
      // A recorder can add methods to the observer later.
      observer: Object.assign(Object.create(observer) as ServiceObserver, {
        onOutput: (node: string, stream: "stdout" | "stderr", text: string) => {
          contentHash?.addPrinted(text);
          this.output.add(text);
          observer.onOutput?.(node, stream, text);
        },
      }),
      nowUs: () => simulation.world.nowUs,
      wallClockMs: () => this.clock.realtime(),
    };
    this.disk = createDisk(this.machine, options.folder, options.diskLatencyMs);
  }

  get state(): ProcessState {
    if (!this.#process?.isAlive) return "down";
    return this.#process.loop.isPaused ? "paused" : "running";
  }

  get incarnation(): number {
    return this.#process?.number ?? 0;
  }

  /** Compiles the program. Call this before virtual time starts. @throws UsageError if it cannot be simulated. */
  async prepare(): Promise<void> {
    const { launch, openServer } = this.#options;
    this.#server = (await openServer?.(this.machine)) ?? null;
    if (this.#server) return;
    const { files } = launch();
    this.#programs = this.#commands().map((command) => prepareProgram(command, this.name));
    for (const { cwd, file } of this.#programs)
      for (const path of [cwd, file]) this.disk.reveal(path);
    for (const [path, content] of Object.entries(files))
      this.disk.install(posix.join(DATA_FOLDER, path), content);
  }

  #commands(): readonly NodeCommand[] {
    const { command, env } = this.#options.launch();
    try {
      const found = nodeCommands(command, {
        cwd: this.#options.folder,
        env: { ...ENVIRONMENT, ...env },
      });
      if (found.length > 0) return found;
      throw new UsageError("it starts no program", { hint: "Check the script." });
    } catch (thrown) {
      if (!(thrown instanceof UsageError)) throw thrown;
      throw new UsageError(`The simulator cannot run ${this.name}: ${thrown.message}`, {
        hint: `${thrown.hint} The command is: ${command.join(" ") || "none"}`,
      });
    }
  }

  async dispose(): Promise<void> {
    removeDatabases(this.machine);
    await this.#server?.close();
  }

  start(): void {
    // The environment can change between starts, and the files cannot.
    const commands = this.#server ? [] : outside(() => this.#commands());
    const programs = this.#programs.map((it, at) => ({ ...it, ...commands[at], file: it.file }));
    const number = this.incarnation + 1;
    this.output.clear();
    this.#run(number, programs);
    this.machine.observer.onProcess?.(this.name, { kind: "started", incarnation: number });
  }

  /** Runs the programs of the command one after another, or else the server. */
  #run(number: number, [program, ...later]: readonly Program[]): void {
    const { folder, launch, onEnd, simulation } = this.#options;
    const { machine, name } = this;
    const startCount = startCounts.get(simulation) ?? 0;
    startCounts.set(simulation, startCount + 1);
    const started: SimProcess = new SimProcess({
      simulation,
      machine,
      number,
      pid: FIRST_PID + startCount,
      env: { ...(program?.env ?? { ...ENVIRONMENT, ...launch().env }) },
      cwd: program?.cwd ?? folder,
      argv: [process.execPath, program?.file ?? "", ...(program?.args ?? [])],
      ...(later.length > 0 && { seed: deriveSeed(machine.seed, "step", number, later.length) }),
      ...(program && { onRefusal: (refusal) => this.output.addRefusal(refusal) }),
      onEnd: (ending) => {
        const { status } = started.local(exitState);
        if (status === 0 && later.length > 0) return this.#run(number, later);
        if (status && this.output.refusal) simulation.fail(this.output.refusal);
        this.ending = ending;
        machine.observer.onProcess?.(name, { kind: "ended", ...ending });
        onEnd(ending);
      },
    });
    networkOf(simulation).powerOn(name);
    this.#process = started;
    const delayUs = START_US.least + drawBelow(started.seed, 0, START_US.spread);
    started.schedule(delayUs, "start", () => {
      if (program) runProgram(started, program, this.disk);
      else void this.#server?.main(started)?.catch((thrown) => onUncaught(started, thrown));
    });
  }

  /** Call this just before a fault stops the node. Returns the evidence of what a server loses by that. */
  beforeStop(how: StopKind): { readonly lostData?: string } {
    const loss = this.#server?.beforeStop?.(how);
    return loss ? { lostData: `${this.name} lost ${loss}` } : {};
  }

  end(ending: Ending): void {
    if (ending.by === "power") networkOf(this.#options.simulation).powerOff(this.name);
    this.#process?.end(ending);
  }

  signal(name: string): void {
    const receiver = this.#process;
    receiver?.schedule(1, "signal", () => {
      const deliver = (): void => signal(receiver, name);
      if (name === "SIGTERM" && this.#server?.shutDown) this.#server.shutDown(deliver);
      else deliver();
    });
  }

  pause(): void {
    if (this.#process === null || this.state !== "running") return;
    for (const it of [this.#process, ...this.#process.workers]) it.loop.isPaused = true;
    this.machine.observer.onProcess?.(this.name, { kind: "paused" });
  }

  resume(): void {
    if (this.state !== "paused") return;
    for (const it of [this.#process, ...(this.#process?.workers ?? [])]) it?.loop.resume();
    this.machine.observer.onProcess?.(this.name, { kind: "resumed" });
  }
}
