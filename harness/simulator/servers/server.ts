import type { NotTested } from "../../core/verdicts/not-tested.ts";
import type { Incarnation, Machine } from "../engine/incarnation.ts";

/**
 * One way to run a third-party server in the simulator. The simulator owns the connections, the delays and the faults,
 * and the engine only answers. Every command loads this description, so `load` imports the implementation.
 */
export interface Engine {
  /** The name in the role's `engine` option and in plans. */
  readonly name: string;
  /** What a run on this engine cannot show. Its verdict lists these. */
  readonly limits: readonly NotTested[];
  /** How to install the engine, as a sentence. */
  readonly installHint: string;
  /** The installations on this machine, preferred first. @param folder the folder of the version that the role selects. */
  installations(folder: string | null): readonly Installation[];
  load(): Promise<EngineRunner>;
}

export interface Installation {
  readonly version: string;
  /** The engine's main program or module. */
  readonly path: string;
}

export interface EngineOptions {
  readonly installation: Installation;
  /** The role's settings, with their defaults. */
  readonly settings: Readonly<Record<string, string>>;
  /** The role's command. An engine runs its own program, with the server's settings that this command passes. */
  readonly command?: readonly string[] | null | undefined;
  /** The role's files, such as its configuration. */
  readonly files?: Readonly<Record<string, string>>;
  /** A folder that {@link EngineRunner.serveForSetup} filled, which must not change. Default: the server starts empty. */
  readonly initialData?: string | undefined;
}

export interface EngineRunner {
  /** Provides the server of one node for one run. Called outside the simulation, so it may do real I/O. */
  open(options: EngineOptions, host: ServerHost): Promise<SimulatedServer>;
  /** Serves on a real loopback port in real time, for a program that the simulator cannot run. `close` saves the data in `folder`. */
  serveForSetup(options: EngineOptions, folder: string, startMs: number): Promise<SetupServer>;
}

export interface SetupServer {
  readonly port: number;
  close(): Promise<void>;
}

/** The simulated node on which a server runs. */
export interface ServerHost {
  readonly machine: Machine;
  readonly port: number;
  /** Reports behavior that a real server would not have shown. The run is then inconclusive, and never invalid. */
  reportDeparture(message: string): void;
}

/** Runs in place of a node's program. It uses `node:net` and timers like any program, and both are simulated. */
export interface SimulatedServer {
  /** Called at each start of the node. A rejection crashes the node. `incarnation.onExit` reports a kill. */
  main(incarnation: Incarnation): void | Promise<void>;
  /**
   * Called just before a fault kills the node or cuts its power.
   * @returns the rest of "The node lost ...", with the setting that allows the loss. Null if it keeps all acknowledged writes.
   */
  beforeStop?(how: StopKind): string | null;
  /** Called on SIGTERM. The server calls `exit` when it has shut down. Default: the node exits at once. */
  shutDown?(exit: () => void): void;
  /** Called after the run, outside the simulation. */
  close(): Promise<void>;
}

export type StopKind = "kill" | "power-loss";
