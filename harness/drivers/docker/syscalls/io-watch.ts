import { posix } from "node:path";
import type { CrashPoint } from "../../../core/faults/fault-types.ts";
import {
  type IoSite,
  type IoSites,
  matchesFile,
  type StartPhase,
} from "../../../core/faults/io-sites.ts";
import type { DockerNode } from "../docker-node.ts";
import type { NodeContainer } from "../node-container.ts";
import { IoAgent, type IoCall } from "./io-agent.ts";
import { SlowSyncs } from "./slow-syncs.ts";
import type { StraceSpec } from "./strace.ts";

/** Docker reports exits with a delay. */
const EXIT_REPORT_MS = 10_000;

export interface IoWatchSpec extends StraceSpec {
  readonly node: DockerNode;
  readonly dataFolder: string;
  /** The sites of the whole cluster. */
  readonly sites: IoSites;
  readonly onLost: (how: string) => void;
}

/** A call whose thread waits at a crash point. */
export interface HeldCall {
  readonly point: CrashPoint;
  readonly call: string;
  /** Stops all other threads too, and counts the crash at its site. Null if the node has exited. */
  stopNode(): Promise<Pick<IoSite, "call" | "file"> | null>;
}

interface Trap {
  /** For each point, the number of calls until it is reached. */
  readonly remaining: Map<CrashPoint, number>;
  readonly onReached: (held: HeldCall) => void;
  reached: CrashPoint | null;
}

/** Counts the syncs and renames of a node by site, over all its incarnations, and holds the call at a crash point. */
export class IoWatch {
  readonly #spec: IoWatchSpec;
  #agent: IoAgent | null = null;
  #trap: Trap | null = null;
  #slow: SlowSyncs | null = null;
  /** The calls are handled in order, because one that reaches a point can still fail. */
  #handled: Promise<unknown> = Promise.resolve();

  constructor(spec: IoWatchSpec) {
    this.#spec = spec;
  }

  async onStarted(container: NodeContainer, incarnation: number): Promise<void> {
    const { name, node, onLost } = this.#spec;
    const helper = { ...this.#spec, name: `${name}-${incarnation}` };
    this.#slow = null;
    const mode = this.#trap ? "hold" : "watch";
    let phase: StartPhase = incarnation === 1 ? "firstStart" : "restart";
    this.#agent = await IoAgent.start(helper, container.container.id, mode, (call, agent) => {
      if (node.state !== "down") phase = "running";
      this.#spec.sites.countCall(kindOf(call), this.#fileOf(call), node.id, phase);
      if (call.id !== "") this.#handled = this.#handled.then(() => this.#onHeld(call, agent));
    });
    void this.#agent.ended.then(async (problem) => {
      if (node.container !== container) return;
      await container.endWithin(EXIT_REPORT_MS);
      if (node.container === container) onLost(`lost the helper that watches its disk. ${problem}`);
    });
  }

  /** Waits for the first call that reaches one of the points. Null if there is none when `giveUp` resolves. */
  async hold(points: readonly CrashPoint[], giveUp: (signal: AbortSignal) => Promise<unknown>) {
    const done = new AbortController();
    const found: HeldCall[] = [];
    const reached = new Promise((resolve) => {
      const remaining = new Map(points.map((point) => [point, point.nth]));
      this.#trap = { remaining, reached: null, onReached: (held) => resolve(found.push(held)) };
    });
    await this.#agent?.send("hold");
    try {
      await Promise.race([reached, giveUp(done.signal)]);
    } finally {
      done.abort();
      this.#handled = this.#handled.then(() => found.length === 0 && this.#disarm());
      await this.#handled;
    }
    return found[0] ?? null;
  }

  /** Delays the syncs of the current incarnation. */
  async slowDown(delayMs: number): Promise<SlowSyncs> {
    const slow = new SlowSyncs(delayMs, async () => {
      this.#slow = null;
      if (!this.#trap) await this.#agent?.send("watch");
    });
    this.#slow = slow;
    await this.#agent?.send("hold");
    return slow;
  }

  #disarm(): void {
    this.#trap = null;
    if (!this.#slow) void this.#agent?.send("watch");
  }

  async #onHeld(call: IoCall, agent: IoAgent): Promise<void> {
    const trap = this.#trap;
    const kind = kindOf(call);
    const isAt = ({ at, file = "**" }: CrashPoint): boolean =>
      at.endsWith(kind) &&
      [this.#fileOf(call), call.paths.at(-1) ?? ""].some((path) => matchesFile(file, path));
    // A stalled disk completes no sync. A checkpoint could otherwise save the data of a stalled log.
    if (trap?.reached && (kind === "fsync" || isAt(trap.reached))) return;
    const [point, remaining = 0] = [...(trap?.remaining ?? [])].find(([it]) => isAt(it)) ?? [];
    if (!trap || trap.reached || !point) return void this.#pass(call, agent);
    trap.remaining.set(point, remaining - 1);
    const isReached =
      remaining <= 1 && (point.at.startsWith("before") || (await agent.send(`perform ${call.id}`)));
    if (!isReached) return void this.#pass(call, agent);
    trap.reached = point;
    trap.onReached({
      point,
      call: textOf(call),
      stopNode: async () => {
        const isStopped = await agent.send("stop");
        this.#trap = null;
        return isStopped ? this.#spec.sites.countCrash(kind, this.#fileOf(call)) : null;
      },
    });
  }

  async #pass(call: IoCall, agent: IoAgent): Promise<void> {
    if (this.#slow && call.name !== "rename") await this.#slow.delay(textOf(call));
    await agent.send(`pass ${call.id}`);
  }

  /** Relative to the data folder, unless the file is outside of it. */
  #fileOf({ paths }: IoCall): string {
    const path = posix.normalize(paths.at(-1) ?? "");
    const relative = posix.relative(this.#spec.dataFolder, path) || ".";
    return relative.split("/")[0] === ".." ? path : relative;
  }
}

function kindOf({ name }: IoCall): IoSite["call"] {
  return name === "rename" ? "rename" : "fsync";
}

function textOf({ name, paths }: IoCall): string {
  return `${name}(${paths.map((path) => JSON.stringify(path)).join(", ")})`;
}
