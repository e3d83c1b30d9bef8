import { setTimeout as sleep } from "node:timers/promises";
import type { Verification } from "../../../cluster/cluster.ts";
import { SerialQueue } from "../../../cluster/common/serial-queue.ts";
import { STALE_MS } from "../../../cluster/server/data-files/snapshot.ts";
import {
  AFTER_ERROR_MS,
  keepsMetadata,
  notReached,
  pointsText,
} from "../../../cluster/server/disk-faults.ts";
import { HarnessError } from "../../../core/errors.ts";
import type { CrashPoint, InjectionOf, NodeFault } from "../../../core/faults/fault-types.ts";
import { ONLY_SYNCS_AND_WRITES } from "../../../core/faults/fault-types.ts";
import {
  CALL_TIMEOUT_MS,
  isSyncOrRename,
  ONLY_SYNCS_AND_RENAMES,
} from "../../../core/faults/io-sites.ts";
import type { Seed } from "../../../core/random.ts";
import type { JsonObject } from "../../../core/values/json.ts";
import type { DockerNode } from "../docker-node.ts";
import type { NodeDisk } from "../storage/node-disk.ts";
import type { IoWatch } from "./io-watch.ts";
import { type Interceptor, STOP, Strace, type StraceSpec, type Tampering } from "./strace.ts";

export type TracedNodeFault = Extract<NodeFault, { kind: "disk-error" | "disk-slow" }>;
export type Healed = Verification & { readonly wasKilled?: true };
type Crash = InjectionOf<"crash-point">;

const CALLS = {
  fsync: ["fsync", "fdatasync", "msync"],
  rename: ["rename", "renameat", "renameat2"],
  write: ["write", "writev", "pwrite64", "pwritev", "pwritev2"],
} as const;

/** Docker reports exits with a delay. */
const EXIT_REPORT_MS = 2_000;

/** The faults of a third-party server's disk that depend on what the server does with it. */
export class ServerDisk {
  readonly #spec: StraceSpec;
  readonly #node: DockerNode;
  readonly #disk: NodeDisk;
  readonly #dataFolder: string;
  readonly #io: IoWatch | null;
  /** A process can have only one tracer. */
  readonly #queue = new SerialQueue();
  #active: TracedNodeFault | null = null;
  #interceptor: Interceptor | null = null;
  /** The calls that the active node fault hit in earlier incarnations. */
  #earlierCalls = 0;

  constructor(
    spec: StraceSpec,
    node: DockerNode,
    disk: NodeDisk,
    dataFolder: string,
    io: IoWatch | null,
  ) {
    this.#io = io;
    this.#spec = spec;
    this.#node = node;
    this.#disk = disk;
    this.#dataFolder = dataFolder;
  }

  /** Whether the active node fault has failed a call of the current incarnation. */
  get hasFailedCalls(): boolean {
    return this.#active?.kind === "disk-error" && (this.#interceptor?.count ?? 0) > 0;
  }

  /** Stops the first process that reaches one of the points, and cuts the power. The evidence names the call. */
  async crashAt(crash: Crash): Promise<Verification> {
    const { points } = crash;
    if (!points.every(({ at }) => isSyncOrRename(at)))
      return { holds: false, evidence: null, unsupported: ONLY_SYNCS_AND_RENAMES };
    this.#assertUntraced();
    const mayKeepMetadata = crash.by !== "kill" && points.some(keepsMetadata);
    if (mayKeepMetadata) await this.#disk.setFlushOnRename(false);
    const crashed = await (this.#io ? this.#crashHeld(this.#io, crash) : this.#crashTraced(crash));
    if (mayKeepMetadata && !crashed?.holds) await this.#disk.setFlushOnRename(true);
    return crashed ?? this.#notReached(pointsText(crash), crash.withinMs);
  }

  async #crashHeld(io: IoWatch, crash: Crash): Promise<Verification | null> {
    const { points, stallMs = 0, startsNode, withinMs } = crash;
    let failedStart: Verification | null = null;
    const held = await io.hold(points, async (signal) => {
      const start = startsNode ? await this.#node.restart() : null;
      if (start?.holds === false) failedStart = start;
      else await sleep(withinMs, undefined, { signal });
    });
    if (held === null) return failedStart;
    const { call, point, stopNode } = held;
    if (stallMs > 0) await sleep(stallMs);
    const site = await stopNode();
    if (site === null)
      return { holds: false, evidence: { call, error: "the node exited while its call was held" } };
    return this.#crashStopped(crash, point, { call, site, stallMs });
  }

  /** For a server that started without the I/O agent. strace can attach at any time, but cannot choose a file or stall. */
  async #crashTraced(crash: Crash): Promise<Verification | null> {
    const { points, withinMs } = crash;
    const strace = await this.#attach(tamperingAt(points));
    await strace?.untilTampered(withinMs);
    // A thread can still reach its point while strace detaches.
    if (strace?.first === null) await strace.detach();
    const call = strace?.first ?? "";
    const point = points.find((it) => callsOf(it).includes(call.split("(")[0] ?? ""));
    if (point === undefined) return null;
    try {
      // What strace prints after the arguments describes the means of stopping the process.
      const shown = call.replace(/\) = .*/, ")");
      return await this.#crashStopped(crash, point, { call: shown });
    } finally {
      await strace?.detach();
    }
  }

  async #crashStopped(
    { by, onReached }: Crash,
    point: CrashPoint,
    seen: JsonObject,
  ): Promise<Verification> {
    await onReached?.();
    const { evidence, holds } = await this.#node.crash(by, keepsMetadata(point) === true);
    return {
      holds,
      evidence: { ...point, ...seen, [by === "kill" ? "kill" : "powerLoss"]: evidence },
    };
  }

  /** Watches the files for a second, and gives one chunk that changed its old contents back. */
  async restoreStaleChunk(seed: Seed): Promise<Verification> {
    await this.#disk.snapshot();
    await sleep(STALE_MS);
    const restored = await this.#node.corrupt({ kind: "stale", seed });
    return restored ?? this.#notReached("changed none of its files", STALE_MS);
  }

  /** Verified by the first call that fails or is delayed. Without such a call, the node fault is removed again. */
  inject(nodeFault: TracedNodeFault): Promise<Verification> {
    return this.#queue.take(async () => {
      if (this.#active?.kind === nodeFault.kind) await this.#detach();
      this.#assertUntraced();
      const interceptor = await this.#intercept(nodeFault);
      this.#active = nodeFault;
      this.#interceptor = interceptor;
      const isSlow = nodeFault.kind === "disk-slow";
      await interceptor?.untilTampered(CALL_TIMEOUT_MS + (isSlow ? nodeFault.delayMs : 0));
      // A call that fails while strace detaches can still crash the node, so it counts.
      if (interceptor?.first === null) await interceptor.detach();
      if (interceptor?.first) return { holds: true, evidence: { call: interceptor.first } };
      await this.#detach();
      const call = isSlow ? "fsync" : nodeFault.call;
      return this.#notReached(`made no ${call} call`, CALL_TIMEOUT_MS);
    });
  }

  /**
   * A server that has seen a disk error may exit much later, or refuse writes from then on. It therefore runs for a
   * moment on the healed disk, and is then killed. The caller restarts it, as an operator would do.
   */
  async heal(kind: TracedNodeFault["kind"]): Promise<Healed> {
    const node = this.#node;
    const { killed, ...healed } = await this.#queue.take(async () => {
      if (this.#active?.kind !== kind) return { holds: true, evidence: { calls: 0 } };
      const holds = (await this.#interceptor?.detach()) ?? true;
      const calls = this.#earlierCalls + (this.#interceptor?.count ?? 0);
      const { container } = node;
      const hasFailed = this.hasFailedCalls;
      if (hasFailed) await container?.endWithin(AFTER_ERROR_MS);
      // If another fault has taken the node down in the meantime, that fault restarts it.
      const isSuspect = hasFailed && container === node.container && node.state === "running";
      // A restart holds the node while it waits for this queue, so the kill must not be awaited here.
      const killed = isSuspect ? node.kill() : undefined;
      killed?.catch(() => {});
      await this.#detach();
      return { holds, evidence: { calls, detached: holds }, killed };
    });
    if (!killed) return healed;
    await killed;
    return { ...healed, wasKilled: true };
  }

  /** Attaches to the node's new incarnation, so that the node fault outlasts a restart. */
  onReady(): Promise<void> {
    return this.#queue.take(async () => {
      if (this.#active === null) return;
      await this.#interceptor?.detach();
      this.#earlierCalls += this.#interceptor?.count ?? 0;
      this.#interceptor = null;
      this.#interceptor = await this.#intercept(this.#active);
    });
  }

  async #detach(): Promise<void> {
    await this.#interceptor?.detach();
    this.#active = null;
    this.#interceptor = null;
    this.#earlierCalls = 0;
  }

  #intercept(nodeFault: TracedNodeFault): Promise<Interceptor | null> {
    return this.#io && this.#node.container && nodeFault.kind === "disk-slow"
      ? this.#io.slowDown(nodeFault.delayMs)
      : this.#attach(this.#tamperingOf(nodeFault));
  }

  /** Null if the node is down, or goes down in the meantime. */
  async #attach(tampering: Tampering): Promise<Strace | null> {
    const { container } = this.#node;
    if (container === null) return null;
    try {
      return await Strace.attach(this.#spec, container.container.id, tampering);
    } catch (thrown) {
      if ((await container.endWithin(EXIT_REPORT_MS)) === null) throw thrown;
      return null;
    }
  }

  #tamperingOf(nodeFault: TracedNodeFault): Tampering {
    if (nodeFault.kind === "disk-slow")
      return { rules: [{ calls: CALLS.fsync, action: `delay_enter=${nodeFault.delayMs}ms` }] };
    const { call, kind: _, ...aim } = nodeFault;
    if ((call !== "fsync" && call !== "write") || Object.keys(aim).length > 0)
      throw new HarnessError(`Cannot inject the fault: ${ONLY_SYNCS_AND_WRITES}.`, {
        hint: "Use --on sim.",
      });
    const rules = [{ calls: CALLS[call], action: "error=EIO" }];
    // The same calls write to sockets and pipes.
    return call === "write" ? { rules, openBelow: this.#dataFolder } : { rules };
  }

  #assertUntraced(): void {
    if (this.#active === null) return;
    throw new HarnessError(`The fault '${this.#active.kind}' is active on ${this.#node.id}.`, {
      hint: "Heal it first. A node can have only one of crash-point, disk-error and disk-slow at a time.",
    });
  }

  #notReached(what: string, withinMs: number): Verification {
    return notReached(this.#node.id, this.#node.state, what, withinMs);
  }
}

/** Several points are Faultline's own choice, for which any of the next calls will do. One point is counted exactly. */
function tamperingAt(points: readonly CrashPoint[]): Tampering {
  const [point] = points;
  if (point === undefined || points.length > 1) return { rules: points.map(ruleOf) };
  return { rules: [ruleOf({ ...point, nth: 1 })], skip: point.nth - 1 };
}

/**
 * SIGKILL would be ignored, because a server is usually PID 1 of the namespace that strace runs in. To stop the process
 * before the call, strace also replaces the call with an error, which the process never sees.
 */
function ruleOf(point: CrashPoint): Tampering["rules"][number] {
  const skip = point.at.startsWith("before") ? "error=EINTR:" : "";
  return { calls: callsOf(point), action: `${skip}${STOP}:when=${point.nth}+` };
}

function callsOf({ at }: CrashPoint): readonly string[] {
  return at.endsWith("fsync") ? CALLS.fsync : CALLS.rename;
}
