import { readFileSync } from "node:fs";
import { constants } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { ProcessState } from "../../cluster/cluster.ts";
import { HarnessError } from "../../core/errors.ts";
import type { Boot } from "../../core/faults/machine-effects.ts";
import type { Cancel } from "../../core/time/clock.ts";
import type { Ending } from "../engine/incarnation.ts";
import { type EventLabel, eventLabel } from "../engine/world.ts";
import { outside } from "../nodejs/sim-process.ts";
import type { SocketOwner } from "../tcp/tcp.ts";
import { chooseBoot } from "./boots.ts";
import { stepperFiles } from "./build.ts";
import { Channel } from "./channel.ts";
import { Connections } from "./connections.ts";
import { type Debuggee, debuggeeOf } from "./debuggee.ts";
import { SteppedDisk } from "./disk/stepped-disk.ts";
import {
  bootOf,
  callsIn,
  dueUsOf,
  endingOf,
  hashOf,
  interruptionOf,
  stopsOf,
  turnOf,
} from "./layouts.ts";
import { LIMITS } from "./limits.ts";
import type { PlacedCommand } from "./placement.ts";
import { limitProblem, outsideHostProblem, problemOf } from "./problems.ts";
import { type Frame, type Report, STREAMS, type Stream, strings, words } from "./protocol.ts";
import { type StepperOptions, setUpFrames } from "./stepper-options.ts";

/** After this much real time without an answer, the real event loop runs, so that Ctrl-C is handled. */
const PATIENCE_MS = 200;

/** One start of the command, with all its child processes. */
interface Life extends SocketOwner {
  isAlive: boolean;
  isPaused: boolean;
  readonly releases: ((ending: Ending) => void)[];
  connections?: Connections;
}

/**
 * A simulated machine that runs one command at a time, and keeps its files between them. Each *turn* is an event in
 * which the programs run until all their threads wait.
 */
export class Stepper {
  readonly disk: SteppedDisk;
  /** Until when threads are stalled, if there is a `threading`. */
  stallsUntilUs = 0;
  stopCount = 0;
  readonly #options: StepperOptions;
  readonly #channel: Channel;
  readonly #label: EventLabel;
  /** Null unless an observer looks inside. */
  #debuggee: Debuggee | null = null;
  #life: Life | null = null;
  /** When the programs need their next turn. */
  #dueUs = Number.POSITIVE_INFINITY;
  #cancelTurn: Cancel | null = null;
  #lastTurnUs = -1;
  #outputBytes = 0;
  #bootCount = 0;
  /** Null while the machine is up. */
  #nextBoot: Boot | null = null;

  /** Works inside an event too. @throws UsageError or HarnessError if this machine cannot run a stepper. */
  constructor(options: StepperOptions) {
    this.#options = options;
    this.#label = eventLabel("timer", options.machine.node, "turn");
    const { program, vdso } = outside(stepperFiles);
    this.#channel = new Channel(program);
    try {
      outside(() => this.#setUp(readFileSync(vdso)));
      this.disk = new SteppedDisk({
        world: options.world,
        node: options.machine.node,
        dataFolder: options.view.dataFolder,
        root: this.root,
        policy: options.policy.powerLoss,
        post: (frame) => this.#post(frame),
        exchange: (frame) => {
          this.#channel.send(frame);
          this.#reportFailure(this.#answer());
        },
      });
    } catch (thrown) {
      this.close();
      throw thrown;
    }
    options.code?.attach(this.#channel, this.root);
    this.reboot();
    options.machine.observer.onStepper?.(this.#openDebuggee());
  }

  get state(): ProcessState {
    if (this.#life === null) return "down";
    return this.#life.isPaused ? "paused" : "running";
  }

  /** Where this process finds the root folder that the programs see. */
  get root(): string {
    return `/proc/${this.#channel.pid}/root`;
  }

  /** @param delayUs the time until its first instruction. */
  start({ command, env, folder }: PlacedCommand, delayUs: number): void {
    const { machine, tcp, world } = this.#options;
    const releases: Life["releases"] = [];
    const onExit = (release: (ending: Ending) => void): void => void releases.push(release);
    const life: Life = { machine, isAlive: true, isPaused: false, releases, onExit };
    if (tcp)
      life.connections = new Connections({
        tcp,
        owner: life,
        post: (frame) => this.#channel.post(frame),
        onChange: () => this.#wakeAt(world.nowUs),
        onOutsideHost: (it) => this.#options.onProblem(outsideHostProblem(this.#name, it)),
      });
    this.#life = life;
    const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
    const data = strings(folder, ...command, ...variables);
    if (this.#nextBoot) this.#channel.post(bootOf(world.nowUs, this.#nextBoot));
    this.#nextBoot = null;
    this.#channel.post({ command: "start", id: command.length, data });
    this.#wakeAt(world.nowUs + delayUs);
  }

  /** Makes the next start the first one of a new boot. */
  reboot(): Boot {
    const { machine, policy } = this.#options;
    this.#nextBoot = chooseBoot(policy.boot, machine.seed, this.#bootCount++);
    return this.#nextBoot;
  }

  /** Adds to stdin. Null ends it. */
  write(data: Buffer | null): void {
    if (this.#life !== null && data?.length !== 0)
      this.#post({ command: "input", ...(data && { data }) });
  }

  /** Signals the first process. */
  signal(name: NodeJS.Signals): void {
    if (this.#life !== null) this.#post({ command: "signal", id: constants.signals[name] });
  }

  /** A paused machine gets no turns, while its clock and its TCP go on. */
  setPaused(isPaused: boolean): void {
    if (this.#life === null) return;
    const dueUs = this.#dueUs;
    this.#life.isPaused = isPaused;
    this.#clearTurn();
    this.#wakeAt(dueUs);
  }

  /** Ends the blocked calls that SIGSTOP ends on Linux, and describes their results. */
  interruptCalls(): readonly string[] {
    this.#post({ command: "pause" });
    const reports = this.#ask();
    // Earlier commands can have reports too.
    if (this.#life)
      this.#finishTurn(
        this.#life,
        reports.filter(({ type }) => type !== "interrupted"),
      );
    return [...new Set(reports.filter(({ type }) => type === "interrupted").map(interruptionOf))];
  }

  /** Ends all processes at once. */
  kill(ending: Ending): void {
    const life = this.#life;
    if (life === null) return;
    this.#channel.post({ command: "kill" });
    const reports = this.#ask();
    this.#reportFailure(reports);
    for (const it of reports) if (it.type === "disk") this.disk.onReport(it);
    // After a power loss, the peers hear nothing.
    if (ending.by !== "power")
      for (const it of reports) if (it.type === "closed") life.connections?.onReport(it);
    this.#end(life, ending);
  }

  /** Removes the machine with its processes and files. */
  close(): void {
    this.#channel.close();
    this.#options.code?.close();
  }

  get #name(): string {
    return this.#options.name ?? this.#options.machine.node;
  }

  #setUp(vdso: Buffer): void {
    for (const frame of setUpFrames(this.#options, vdso)) this.#channel.post(frame);
    const [first] = this.#ask();
    if (first?.type === "idle") return;
    const problem = first && problemOf(first, this.#name, this.#options.hostPathOf);
    throw problem?.kind === "fatal" ? problem.error : this.#vanished();
  }

  #openDebuggee(): Debuggee {
    const { hostPathOf, onProblem, view, world } = this.#options;
    this.#debuggee = debuggeeOf({
      name: this.#name,
      root: this.root,
      dataFolder: view.dataFolder,
      hostPathOf,
      fail: (error) => onProblem({ kind: "fatal", error }),
      post: (frame) => this.#channel.post(frame),
      ask: () => this.#ask(),
      postTurn: (aheadUs) => this.#postTurn(aheadUs),
      dueInUs: (idle) => dueUsOf(idle) - world.nowUs,
    });
    return this.#debuggee;
  }

  /** Sends the posted commands, and waits for the answer. The stepper's own watchdog bounds that wait. */
  #ask(): readonly Report[] {
    return this.#channel.ask(PATIENCE_MS) ?? this.#answer();
  }

  #answer(): readonly Report[] {
    for (;;) {
      const reports = this.#channel.answer(PATIENCE_MS);
      if (reports) return reports;
    }
  }

  #post(frame: Frame): void {
    this.#channel.post(frame);
    this.#wakeAt(this.#options.world.nowUs);
  }

  #wakeAt(wantedUs: number): void {
    const { policy, world } = this.#options;
    const gridUs = policy.turnGridUs;
    const earliestUs = Math.max(wantedUs, world.nowUs, this.#lastTurnUs + 1);
    const atUs = gridUs > 1 ? Math.ceil(earliestUs / gridUs) * gridUs : wantedUs;
    if (atUs >= this.#dueUs || this.#life === null) return;
    this.#clearTurn();
    this.#dueUs = atUs;
    if (!this.#life.isPaused) this.#cancelTurn = world.at(atUs, this.#label, this.#turn);
  }

  #clearTurn(): void {
    this.#cancelTurn?.();
    this.#cancelTurn = null;
    this.#dueUs = Number.POSITIVE_INFINITY;
  }

  readonly #turn = (): void => {
    const { suspendFor } = this.#options;
    const life = this.#life as Life;
    this.#cancelTurn = null;
    life.connections?.postChanges();
    this.#options.code?.stalls?.onTurn(this.stallsUntilUs);
    this.#clearTurn();
    this.#lastTurnUs = this.#options.world.nowUs;
    this.#postTurn(0);
    let reports = suspendFor ? this.#channel.ask(PATIENCE_MS) : this.#ask();
    const finish = (): void => this.#finishTurn(life, reports ?? []);
    const wait = async (): Promise<void> => {
      for (; reports === null; await sleep(0)) reports = this.#channel.answer(PATIENCE_MS);
    };
    if (reports) finish();
    else suspendFor?.(wait, finish);
  };

  #postTurn(aheadUs: number): void {
    const { machine, threading, world } = this.#options;
    const wallOffsetMs = machine.wallClockMs() - Math.floor(world.nowUs / 1_000);
    const wanted = threading?.stallsAnywhere ? "anywhere" : "at new files";
    const stalls = threading && world.nowUs < this.stallsUntilUs ? wanted : "nowhere";
    const data = turnOf(world.nowUs + aheadUs, wallOffsetMs, stalls);
    this.#channel.post({ command: "run", data });
  }

  #finishTurn(life: Life, reports: readonly Report[]): void {
    const { hostPathOf, machine, onOutput, onProblem, tcp, world } = this.#options;
    let ending: Ending | undefined;
    for (const report of reports) {
      const { data, id, type } = report;
      this.#debuggee?.onReport(report);
      if (type === "output") {
        this.#outputBytes += data.length;
        onOutput(STREAMS[id] as Stream, data);
      } else if (type === "idle") {
        world.addToHash(hashOf(report));
        this.stopCount += stopsOf(report);
        this.#wakeAt(dueUsOf(report));
      } else if (type === "exited") ending = endingOf(id);
      else if (type === "problem") onProblem(problemOf(report, this.#name, hostPathOf));
      else if (type === "disk") this.disk.onReport(report);
      else if (type === "siteRan") this.#options.code?.onSiteRan(report);
      else if (type === "calls") machine.observer.onCalls?.(this.#name, callsIn(data));
      else if (life.connections) life.connections.onReport(report);
      else if (type === "connect") this.#refuseConnection(id);
    }
    this.#debuggee?.onReport(null);
    tcp?.flush();
    if (reports.at(-1)?.type !== "idle") onProblem({ kind: "fatal", error: this.#vanished() });
    else if (ending && life.isAlive) this.#end(life, ending);
    else if (this.#outputBytes > LIMITS.outputMegabytes * 2 ** 20) {
      onProblem(
        limitProblem(`${this.#name} wrote more than ${LIMITS.outputMegabytes} MB of output`),
      );
      this.kill(endingOf(constants.signals.SIGKILL));
    }
  }

  /** For an answer outside a turn. The last report of a stepper that has exited says why. */
  #reportFailure(reports: readonly Report[]): void {
    const { hostPathOf, onProblem } = this.#options;
    const last = reports.at(-1);
    if (last?.type === "problem") onProblem(problemOf(last, this.#name, hostPathOf));
  }

  #refuseConnection(id: number): void {
    this.#post({ command: "broken", id, data: words(constants.errno.ECONNREFUSED) });
  }

  #end(life: Life, ending: Ending): void {
    life.isAlive = false;
    this.#life = null;
    this.#clearTurn();
    for (const release of life.releases) release(ending);
    this.#options.onEnd(ending);
    this.disk.onNodeEnded();
  }

  #vanished(): HarnessError {
    return new HarnessError(`The stepper of ${this.#name} has exited unexpectedly`, {
      hint: "Check whether this machine ran out of memory. To go on, run this system with --on docker.",
    });
  }
}
