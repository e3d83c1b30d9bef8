import { existsSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join, resolve } from "node:path";
import type { ProcessState } from "../../cluster/cluster.ts";
import { UsageError } from "../../core/errors.ts";
import type { NodeId } from "../../core/ids.ts";
import { deriveSeed, drawBelow, type Seed } from "../../core/random.ts";
import * as assertions from "../../node/assert.ts";
import { onAssertImported } from "../engine/assertions.ts";
import { SimClock } from "../engine/sim-clock.ts";
import { createDisk } from "../files/node-disk.ts";
import type { SimulatedServer, StopKind } from "../servers/server.ts";
import { CommonJsModules } from "./commonjs.ts";
import { resolved } from "./compiled-files.ts";
import { ContentHash } from "./content-hash.ts";
import { ADDON_HINT } from "./escapes.ts";
import { networkOf } from "./hosts.ts";
import type { Machine, NodeDisk, ServiceObserver } from "./incarnation.ts";
import { parseNodeCommand } from "./node-command.ts";
import { consoleObject, onUncaught, processObject, signal } from "./process-object.ts";
import { compileProgram, type Program } from "./program.ts";
import { type Ending, SimProcess, type Simulation } from "./sim-process.ts";

/** The path of every node's data folder. */
export const DATA_FOLDER = "/faultline/data";

/** A real start takes much longer, but that time would only make every run longer. */
const START_US = { least: 1_000, spread: 20_000 } as const;
const ASSERT_MODULE = "faultline/assert";
const KEPT_OUTPUT_CHARS = 4_000;
const KEPT_OUTPUT_LINES = 25;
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
  /** Called for each start, because the environment can change between starts. */
  readonly launch: () => Launch;
  readonly observer: ServiceObserver;
  readonly onEnd: (ending: Ending) => void;
}

/** One simulated machine, and the Node.js process that currently runs on it. */
export class ServiceNode {
  readonly name: NodeId;
  readonly clock: SimClock;
  readonly machine: Machine;
  readonly disk: NodeDisk;
  readonly #options: ServiceNodeOptions;
  #server: SimulatedServer | null = null;
  #program: { readonly file: string; readonly run: Program } | null = null;
  #process: SimProcess | null = null;
  #output = "";

  /** A server does not keep its data on the simulated disk. */
  get usesDisk(): boolean {
    return this.#options.openServer === undefined;
  }

  constructor(options: ServiceNodeOptions) {
    const { name, observer, seed, simulation } = options;
    this.#options = options;
    this.name = name;
    this.clock = new SimClock(simulation.world, 0);
    const contentHash = options.openServer
      ? undefined
      : new ContentHash(simulation.world, options.folder);
    this.machine = {
      contentHash,
      node: name,
      seed: deriveSeed(seed, "node", name),
      dataFolder: DATA_FOLDER,
      observer: {
        ...observer,
        onOutput: (node, stream, text) => {
          contentHash?.addPrinted(text);
          this.#output += text;
          if (this.#output.length > 2 * KEPT_OUTPUT_CHARS)
            this.#output = this.#output.slice(-KEPT_OUTPUT_CHARS);
          observer.onOutput?.(node, stream, text);
        },
      },
      nowUs: () => simulation.world.nowUs,
      wallClockMs: () => this.clock.realtime(),
    };
    this.disk = createDisk(this.machine, options.folder);
  }

  get state(): ProcessState {
    if (!this.#process?.isAlive) return "down";
    return this.#process.loop.isPaused ? "paused" : "running";
  }

  get incarnation(): number {
    return this.#process?.number ?? 0;
  }

  /** The end of the output of the latest incarnation. */
  lastOutput(): string {
    const lines = this.#output.trimEnd().split("\n").slice(-KEPT_OUTPUT_LINES);
    if (this.#output === "") return "It wrote no output.";
    return `Its last output:\n${lines.map((line) => `  ${line}`).join("\n")}`;
  }

  /** Compiles the program. Call this before virtual time starts. @throws UsageError if it cannot be simulated. */
  async prepare(): Promise<void> {
    const { folder, launch, openServer } = this.#options;
    this.#server = (await openServer?.(this.machine)) ?? null;
    if (this.#server) return;
    const { command, files } = launch();
    const parsed = parseNodeCommand(command);
    if (typeof parsed === "string")
      throw new UsageError(`The simulator cannot run ${this.name}: ${parsed}`, {
        hint: `It runs Node.js programs, with a command such as ["node", "server.ts"]. The command is: ${command.join(" ")}. Run other programs with --on local.`,
      });
    const file = this.#mainFile(resolve(folder, parsed.file));
    this.disk.reveal(file);
    this.#program = { file, run: await compileProgram(file) };
    for (const [path, content] of Object.entries(files))
      this.disk.install(join(DATA_FOLDER, path), content);
  }

  #mainFile(path: string): string {
    try {
      return resolved(path, path);
    } catch {
      throw new UsageError(
        `${this.name} cannot start: ${path} ${existsSync(path) ? "has no main file" : "does not exist"}`,
        {
          hint: `Relative paths in a command start in ${this.#options.folder}.`,
        },
      );
    }
  }

  async dispose(): Promise<void> {
    await this.#server?.close();
  }

  start(): void {
    const { folder, launch, onEnd, simulation } = this.#options;
    const { machine, name } = this;
    const { command, env } = launch();
    const parsed = parseNodeCommand(command);
    const started = new SimProcess({
      simulation,
      machine,
      number: this.incarnation + 1,
      env: { ...ENVIRONMENT, ...env },
      cwd: folder,
      argv: [
        process.execPath,
        this.#program?.file ?? "",
        ...(typeof parsed === "string" ? [] : parsed.args),
      ],
      onEnd: (ending) => {
        machine.observer.onProcess?.(name, { kind: "ended", why: ending.how });
        onEnd(ending);
      },
    });
    networkOf(simulation).powerOn(name);
    this.#process = started;
    this.#output = "";
    machine.observer.onProcess?.(name, { kind: "started", incarnation: started.number });
    const delayUs = START_US.least + drawBelow(started.seed, 0, START_US.spread);
    started.schedule(delayUs, "start", () => {
      void this.#main(started)?.catch((thrown) => onUncaught(started, thrown));
    });
  }

  #main(started: SimProcess): void | Promise<void> {
    if (this.#server) return this.#server.main(started);
    const modules = new CommonJsModules({
      refuseAddon: (file) => started.refuse(`the native addon ${file}`, ADDON_HINT),
      substitutes: {
        process: () => started.local(processObject),
        console: () => started.local(consoleObject),
        ...this.disk.substitutes(started),
        [ASSERT_MODULE]: () => assertions,
      },
      onRequire: (specifier, parent) => {
        if (specifier === ASSERT_MODULE) onAssertImported(parent);
      },
    });
    // The real function would bypass the substitutes, and with them the simulated disk.
    const require = modules.requireFrom(this.#program?.file ?? "");
    const getBuiltinModule = (name: string) => (isBuiltin(name) ? require(name) : undefined);
    Object.assign(started.local(processObject), { getBuiltinModule });
    return this.#program?.run(modules);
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
      if (name === "SIGTERM") this.#server?.shutDown?.();
      signal(receiver, name);
    });
  }

  pause(): void {
    if (this.#process === null || this.state !== "running") return;
    this.#process.loop.isPaused = true;
    this.machine.observer.onProcess?.(this.name, { kind: "paused" });
  }

  resume(): void {
    if (this.state !== "paused") return;
    this.#process?.loop.resume();
    this.machine.observer.onProcess?.(this.name, { kind: "resumed" });
  }
}
