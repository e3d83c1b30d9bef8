import { readFileSync } from "node:fs";
import { inspect } from "node:util";
import { goalMark, goalsIn } from "../../core/history/sometimes.ts";
import type { NodeId } from "../../core/ids.ts";
import { deriveSeed, drawBelow, type Seed } from "../../core/random.ts";
import { outside, running, type SimProcess } from "../nodejs/sim-process.ts";
import { callerOf } from "../nodejs/stacks.ts";
import type { World } from "./world.ts";

/** FoundationDB's rates: a site is enabled in one of this many runs, and then fires on one of this many calls. */
const BUGGIFY_ODDS = 4;
const DETAIL_CHARS = 300;

/** A failed `always`. */
export interface Violation {
  readonly name: string;
  readonly message: string;
  readonly node: NodeId;
}

const byWorld = new WeakMap<World, Assertions>();

/** The calls of `faultline/assert` in one run. */
export class Assertions {
  /** How often each `sometimes` held, which may be never, and how often each `buggify` fired. */
  readonly marks = new Map<string, number>();
  readonly #world: World;
  readonly #seed: Seed;
  readonly #callCounts = new Map<string, number>();
  readonly #scanned = new Set<string>();
  #violation: Violation | null = null;
  #listener: ((violation: Violation) => void) | null = null;

  constructor(world: World, seed: Seed) {
    this.#world = world;
    this.#seed = seed;
    byWorld.set(world, this);
    // Another copy of Faultline in this process may have installed its own hooks, which do not know this run.
    Object.defineProperty(globalThis, Symbol.for("faultline.assert"), {
      configurable: true,
      value: HOOKS,
    });
  }

  /** `listener` is called once, for the first violation, even if that happened while the nodes were starting. */
  onViolation(listener: (violation: Violation) => void): void {
    this.#listener = listener;
    this.#report();
  }

  violated({ machine: { node } }: SimProcess, name: string, details: unknown): void {
    if (this.#violation !== null) return;
    const values = inspect(details, { breakLength: Number.POSITIVE_INFINITY });
    const shown = details === undefined ? "" : ` with ${values.slice(0, DETAIL_CHARS)}`;
    const message = `The assertion "${name}" failed on ${node} at ${callerOf() ?? "an unknown line"}${shown}`;
    this.#violation = { name, message, node };
    this.#report();
  }

  sometimes(held: boolean, message: string): void {
    this.#count(goalMark(message), held);
  }

  /** Finds the goals of a file in its source, because a line that is never reached would otherwise go unnoticed. */
  scan(file: string): void {
    if (this.#scanned.has(file)) return;
    this.#scanned.add(file);
    for (const message of goalsIn(readFileSync(file, "utf8"))) this.sometimes(false, message);
  }

  buggify(process: SimProcess, name = callerOf() ?? ""): boolean {
    // Without its folder, a site has the same name wherever the command runs.
    const site = name.replace(/\S*\/(?=[^/]+:\d+:\d+)/g, "");
    if (drawBelow(deriveSeed(this.#seed, site), 0, BUGGIFY_ODDS) !== 0) return false;
    const key = `${process.seed} ${site}`;
    const count = this.#callCounts.get(key) ?? 0;
    this.#callCounts.set(key, count + 1);
    const fires = drawBelow(deriveSeed(process.seed, site), count, BUGGIFY_ODDS) === 0;
    if (fires) this.#count(`buggify ${site}`, true);
    return fires;
  }

  #count(mark: string, happened: boolean): void {
    this.marks.set(mark, (this.marks.get(mark) ?? 0) + Number(happened));
  }

  /** The listener belongs to the harness, so it runs in an event of its own and not in the node. */
  #report(): void {
    const [violation, listener] = [this.#violation, this.#listener];
    if (violation && listener) this.#world.clock.schedule(0, () => listener(violation));
  }
}

/** Records that `file` imports `faultline/assert`. */
export function onAssertImported(file: string): void {
  inRun((assertions) => assertions.scan(file));
}

function inRun<T>(call: (assertions: Assertions, process: SimProcess) => T): T | undefined {
  const process = running;
  const assertions = process?.isAlive ? byWorld.get(process.simulation.world) : undefined;
  return process && assertions ? outside(() => call(assertions, process)) : undefined;
}

/** node/assert.ts calls these. They do nothing unless a simulated process is running. */
const HOOKS = {
  violated: (message: unknown, details: unknown) =>
    inRun((it, process) => it.violated(process, String(message), details)),
  sometimes: (held: boolean, message: unknown) =>
    inRun((it) => it.sometimes(held, String(message))),
  buggify: (name?: string) => inRun((it, process) => it.buggify(process, name)) ?? false,
};
