import { AsyncResource } from "node:async_hooks";
import { UsageError } from "../../core/errors.ts";
import { deriveSeed, type Seed } from "../../core/random.ts";
import type { Cancel } from "../../core/time/clock.ts";
import { CLIENT, type Ending, type Incarnation, type Machine } from "../engine/incarnation.ts";
import { type EventLabel, eventLabel, type World } from "../engine/world.ts";
import { LoopPhases } from "./loop-phases.ts";
import { originOf } from "./stacks.ts";

/**
 * The simulated process whose code is running. Each event belongs to one process, and all its ticks and microtasks run
 * before the next event, so a variable is enough. Patched functions behave as before while it is null.
 */
export let running: SimProcess | null = null;

/** How often the simulation has let other code in the real process run. */
export let interruptions = 0;
/** Unlike `running`, this stays set inside {@link outside}. */
let entered: SimProcess | null = null;

export function enter(process: SimProcess | null): void {
  if (process !== entered) {
    entered?.changes?.undo();
    entered = process;
    process?.changes?.apply();
  }
  if (process === null) interruptions++;
  running = process;
}

/** Runs synchronous `work` with real timers, clocks and I/O. */
export function outside<T>(work: () => T): T {
  const before = running;
  running = null;
  try {
    return work();
  } finally {
    running = before;
  }
}

/** What all processes of a run share. */
export interface Simulation {
  readonly world: World;
  readonly refusesAddons?: boolean;
  /** Ends the run with an error. Only the first call counts. */
  fail(error: unknown): void;
  /**
   * Calls `work` outside the simulation after the current event. Virtual time stands still until it settles.
   * @param rest then runs as the last part of the event.
   */
  suspendFor(work: () => Promise<void>, rest?: () => void): void;
}

export interface ProcessOptions {
  readonly simulation: Simulation;
  readonly machine: Machine;
  readonly number: number;
  readonly env: Record<string, string | undefined>;
  readonly cwd: string;
  readonly argv: readonly string[];
  /** Called once, after the resources have been released. */
  readonly onEnd: (ending: Ending) => void;
  /** Default: derived from the machine's seed and `number`. */
  readonly seed?: Seed;
  readonly pid?: number;
  /** Set for a worker thread. */
  readonly parent?: SimProcess;
  /** Called for a refusal that the program may catch. Without this, a refusal ends the run. */
  readonly onRefusal?: (refusal: Refusal) => void;
}

/**
 * A call that the simulator cannot run. `optional`: real machines often lack it too, as with a native addon, so a program
 * that goes on has a fallback. `outside-host`: a connection to an address that is not a node.
 */
export class Refusal extends UsageError {
  override readonly name = "UsageError";
  readonly kind: "unsupported" | "optional" | "outside-host";

  constructor(kind: Refusal["kind"], message: string, hint: string) {
    super(message, { hint });
    this.kind = kind;
  }
}

export { CLIENT };

/** One simulated Node.js process: its events, and the state that the patched functions keep for it. */
export class SimProcess implements Incarnation {
  readonly simulation: Simulation;
  readonly machine: Machine;
  readonly number: number;
  readonly seed: Seed;
  readonly env: Record<string, string | undefined>;
  readonly argv: readonly string[];
  readonly startedUs: number;
  readonly isClient: boolean;
  /** Whether the process runs the user's program, and not the clients or a third-party server. */
  readonly isProgram: boolean;
  readonly loop: LoopPhases;
  readonly options: ProcessOptions;
  readonly mainThread: SimProcess;
  /** The living worker threads, if this is the main thread. */
  readonly workers = new Set<SimProcess>();
  /** An entry for each module that is being evaluated. It gives the position of an ES module's current import. */
  readonly importing: (() => string)[] = [];
  /** The process's changes to built-in objects, which are in effect only while it runs. */
  changes: {
    apply(): void;
    undo(): void;
    record(target: object, key: PropertyKey, descriptor: undefined): void;
  } | null = null;
  cwd: string;
  isAlive = true;
  /** The number of timers, sockets and pending operations that keep the process alive. */
  holds = 0;
  readonly #onEnd: ProcessOptions["onEnd"];
  readonly #releases: ((ending: Ending) => void)[] = [];
  readonly #labels = new Map<string, EventLabel>();
  readonly #locals = new Map<unknown, unknown>();

  constructor(options: ProcessOptions) {
    const { simulation, machine, number, env, cwd, argv, onEnd } = options;
    this.options = options;
    this.mainThread = options.parent?.mainThread ?? this;
    this.simulation = simulation;
    this.machine = machine;
    this.number = number;
    this.seed = options.seed ?? deriveSeed(machine.seed, "incarnation", number);
    this.env = env;
    this.cwd = cwd;
    this.argv = argv;
    this.startedUs = simulation.world.nowUs;
    this.isClient = machine.node === CLIENT;
    this.isProgram = machine.contentHash !== undefined;
    this.#onEnd = onEnd;
    this.loop = new LoopPhases({
      world: simulation.world,
      seed: this.seed,
      label: this.labelOf("timer", "loop"),
      enter: () => enter(this),
    });
  }

  /** This process's instance of some state, which `create` makes on first use and also identifies. */
  local<T>(create: (process: SimProcess) => T): T {
    let value = this.#locals.get(create) as T | undefined;
    if (value === undefined) {
      value = create(this);
      this.#locals.set(create, value);
    }
    return value;
  }

  labelOf(kind: EventLabel["kind"], what: string): EventLabel {
    let label = this.#labels.get(what);
    if (label === undefined) {
      label = eventLabel(kind, this.machine.node, what);
      this.#labels.set(what, label);
    }
    return label;
  }

  schedule(delayUs: number, what: string, run: () => void): Cancel {
    const context = new AsyncResource("SimulatedOperation");
    let isPending = true;
    const settle = (): boolean => {
      if (!isPending) return false;
      isPending = false;
      this.holds--;
      return true;
    };
    this.holds++;
    const cancel = this.at(
      this.simulation.world.nowUs + delayUs,
      this.labelOf("disk", what),
      () => {
        if (settle()) context.runInAsyncScope(run);
      },
    );
    return () => {
      if (settle()) cancel();
    };
  }

  /** Schedules an event that does not keep the process alive. Canceling it has no effect once it waits for its phase. */
  at(atUs: number, label: EventLabel, run: () => void): Cancel {
    if (!this.isAlive) return () => {};
    const { world } = this.simulation;
    const causedIn = world.eventCount;
    const phase = label.kind === "timer" ? "timers" : "poll";
    return world.at(atUs, label, () => this.loop.deliver(phase, causedIn, run));
  }

  refuse(
    what: string,
    hint = "Remove the call, or run this system with --on local.",
    kind: Refusal["kind"] = "unsupported",
  ): never {
    const { onRefusal } = this.options;
    if (onRefusal === undefined) throw this.reportEscape(what, hint, kind);
    const error = this.#refusalOf(what, hint, kind);
    if (this.isAlive) onRefusal(error);
    throw Object.assign(new Error(`${error.message}. ${hint}`), { code: "ERR_NOT_SIMULATED" });
  }

  /** Ends the run, because it is too late to refuse or the program must not go on. Returns the error. */
  reportEscape(what: string, hint: string, kind: Refusal["kind"] = "unsupported"): Error {
    const error = this.#refusalOf(what, hint, kind);
    if (this.isAlive) this.simulation.fail(error);
    return error;
  }

  #refusalOf(what: string, hint: string, kind: Refusal["kind"]): Refusal {
    const who = this.isClient ? "The client" : this.machine.node;
    const { line, packageName } = outside(() =>
      originOf(this.importing.map((it) => it()).reverse()),
    );
    const place = line === null ? "" : ` at ${line}`;
    const cause =
      packageName === undefined ? "" : `. The call comes from the package ${packageName}`;
    const message = `${who} used ${what}${place}, which the simulator cannot run${cause}`;
    return new Refusal(kind, message, hint);
  }

  onExit(release: (ending: Ending) => void): void {
    this.#releases.push(release);
  }

  /** Drops all events, as SIGKILL does. No user code runs: promises never settle, and no `finally` block runs. */
  end(ending: Ending): void {
    if (!this.isAlive) return;
    this.isAlive = false;
    this.loop.close();
    for (const release of this.#releases.splice(0)) release(ending);
    this.#onEnd(ending);
  }
}
