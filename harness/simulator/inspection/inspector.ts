import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { TraceEvent } from "../../core/history/trace.ts";
import type { ServiceObserver } from "../engine/incarnation.ts";
import type { SteppedMachine } from "../engine/stepped-machine.ts";
import type { World } from "../engine/world.ts";
import { outside } from "../nodejs/sim-process.ts";
import { gdbArguments, writeCoreFile } from "./core-file.ts";
import { processesOf } from "./processes.ts";
import { copyFolder } from "./sparse-copy.ts";

/** A server with a process for each connection would fill the disk. */
const MAX_CORE_FILES = 8;

/** Identifies a system call of a stepped program in another run of the same plan. */
export interface BreakPoint {
  /** Steppers are numbered in the order of their creation. */
  readonly machine: number;
  readonly report: number;
  /** The hash of the run before the turn with that call. */
  readonly hash: string;
}

/** What {@link Inspector.save} wrote. */
export interface SavedCluster {
  /** The copy of each node's data folder. */
  readonly data: Readonly<Record<string, string>>;
  readonly cores: readonly {
    readonly node: string;
    readonly file: string;
    /** The words of the command that opens it. */
    readonly command: readonly string[];
  }[];
}

/** Looks inside the stepped machines of one run. Until it stops the run, it does not change it. */
export class Inspector {
  readonly machines: SteppedMachine[] = [];
  /** The error with which the simulation ends after {@link Inspector.stop}. */
  readonly stopped = new Error("The run was stopped for inspection");
  readonly #stop: { readonly at: BreakPoint; run(isSameRun: boolean): void } | undefined;
  /** The hash of the run before its current event. */
  #hash = "";
  /** The first write to each end of a connection that has not left yet. */
  readonly #writes = new Map<string, BreakPoint | null>();
  /** The write behind the segment that is leaving. */
  #leaving: BreakPoint | null = null;

  /** @param stop runs while a thread is in the call of the break point. The run then stops. */
  constructor(stop?: { readonly at: BreakPoint; run(isSameRun: boolean): void }) {
    this.#stop = stop;
  }

  /** Pass this as `lookAtServices`. */
  readonly observe = (world: World): ServiceObserver => {
    world.listen(() => {
      this.#hash = world.hash;
    });
    return {
      onStepper: (machine) => {
        const stop = this.#stop;
        if (this.machines.push(machine) - 1 !== stop?.at.machine) return;
        machine.breakAt(stop.at.report, () =>
          this.stop(() => stop.run(this.#hash === stop.at.hash)),
        );
      },
      onSocket: (_, { call, connection, isOpener }) => {
        const end = `${connection} ${isOpener}`;
        if (call === "write" && !this.#writes.has(end)) this.#writes.set(end, this.#here());
      },
      onSent: ({ connection, isFromOpener }) => {
        const end = `${connection} ${isFromOpener}`;
        this.#leaving = this.#writes.get(end) ?? null;
        this.#writes.delete(end);
      },
    };
  };

  /** The call behind the event that the trace is recording. Null if no stepped program made one. */
  callOf({ kind }: TraceEvent): BreakPoint | null {
    if (kind === "sent") return this.#leaving ?? this.#here();
    return kind === "output" || kind === "local" ? this.#here() : null;
  }

  /** Calls `work` outside the simulation, and ends the run with its error or with {@link Inspector.stopped}. */
  stop(work: () => void = () => {}): void {
    let error = this.stopped;
    try {
      outside(work);
    } catch (thrown) {
      error = thrown as Error;
    }
    this.machines[0]?.fail(error);
  }

  /** Copies the data folders of `nodes`, and writes core files for the running ones among `debugged`. */
  save(folder: string, nodes: readonly string[], debugged: readonly string[]): SavedCluster {
    const latest = (node: string) => this.machines.findLast(({ name }) => name === node) ?? [];
    const data = nodes.flatMap(latest).map(({ dataFolder, name, root }) => {
      const copy = join(folder, name, "data");
      copyFolder(`${root}${dataFolder}`, copy);
      return [name, copy];
    });
    const cores = debugged.flatMap(latest).flatMap((machine) => {
      const all = processesOf(machine);
      const count = all[0]?.threads[0]?.isCalling ? 1 : MAX_CORE_FILES;
      mkdirSync(join(folder, machine.name), { recursive: true });
      return all.slice(0, count).map((process, at) => {
        const file = join(folder, machine.name, at === 0 ? "core" : `core.${process.id}`);
        writeCoreFile(process, file);
        return { node: machine.name, file, command: ["gdb", ...gdbArguments(process, file)] };
      });
    });
    return { data: Object.fromEntries(data), cores };
  }

  #here(): BreakPoint | null {
    const machine = this.machines.findIndex(({ report }) => report !== null);
    const report = this.machines[machine]?.report ?? null;
    return report === null ? null : { machine, report, hash: this.#hash };
  }
}
