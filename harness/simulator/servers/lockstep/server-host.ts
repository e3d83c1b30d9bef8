import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import {
  chownSync,
  closeSync,
  copyFileSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import { HarnessError } from "../../../core/errors.ts";
import { scratchFolder } from "../../native/scratch-folder.ts";
import { SyncSocket } from "../../native/sync-socket.ts";
import { outside } from "../../nodejs/sim-process.ts";
import { type LibraryName, nativeLibrary } from "./native-libraries.ts";

const NOBODY = 65_534;
/** In a user namespace, root appears as another user but keeps its access to files, such as a server in its home folder. */
const AS_NOBODY = ["unshare", "--user", `--map-user=${NOBODY}`, `--map-group=${NOBODY}`] as const;
const NS_PER_US = 1_000n;
/** The offsets in `struct shared_page` of virtual-clock.c. */
const OFFSETS = { clocks: 0, random: 16 } as const;
const LOG_CHUNK_BYTES = 1 << 14;

export interface StartOptions {
  readonly env?: Readonly<Record<string, string>>;
  /** Descriptors that the program gets as 3, 4 and so on. */
  readonly descriptors?: readonly number[];
  /** A library to preload in addition to the clock. Its constructor runs last. */
  readonly preload?: LibraryName;
}

/**
 * Runs the programs of one real server on a virtual clock, in a scratch folder. The kernel kills them and all their
 * children when the thread that started them ends. All methods are synchronous, and work during a simulated event.
 */
export class ServerHost {
  /** The working directory of the programs, which they can write to. */
  readonly folder: string;
  readonly #prefix: readonly string[] = [];
  readonly #user: { readonly uid?: number; readonly gid?: number } = {};
  readonly #library: string;
  readonly #clock: number;
  readonly #log: number;
  readonly #clocks = new BigInt64Array(2);
  readonly #children = new Set<ChildProcess>();
  #logPosition = 0;

  /** @param refusesRoot Whether the server must run as an ordinary user. @throws HarnessError without a C compiler. */
  constructor(name: string, refusesRoot = false) {
    this.#library = outside(() => nativeLibrary("virtual-clock"));
    this.folder = outside(() => scratchFolder(name));
    this.#clock = openSync(join(this.folder, "clock"), "w+");
    this.#log = openSync(join(this.folder, "log"), "a+");
    this.setSeed(0);
    if (!refusesRoot || process.getuid?.() !== 0) return;
    if (outside(hasUserNamespaces)) {
      this.#prefix = AS_NOBODY;
      return;
    }
    this.#user = { uid: NOBODY, gid: NOBODY };
    this.#library = this.#readable("virtual-clock");
    for (const file of [".", "clock"]) chownSync(join(this.folder, file), NOBODY, NOBODY);
  }

  /** Sets the server's clocks, in integer microseconds. They stand still until the next call. */
  setTime(wallUs: number, monotonicUs = wallUs): void {
    const wallNs = BigInt(wallUs) * NS_PER_US;
    const monotonicNs = BigInt(monotonicUs) * NS_PER_US;
    if (wallNs === this.#clocks[0] && monotonicNs === this.#clocks[1]) return;
    this.#clocks.set([wallNs, monotonicNs]);
    writeSync(this.#clock, this.#clocks, 0, this.#clocks.byteLength, OFFSETS.clocks);
  }

  /** Restarts the server's random bytes from an integer. */
  setSeed(seed: number): void {
    const state = BigInt64Array.of(BigInt(seed));
    writeSync(this.#clock, state, 0, state.byteLength, OFFSETS.random);
  }

  /** Starts a program whose output goes to {@link ServerHost.readLog}, and returns its process id. */
  start(command: readonly string[], options: StartOptions = {}): number {
    const { descriptors = [], env, preload } = options;
    const libraries = preload && { LD_PRELOAD: `${this.#readable(preload)} ${this.#library}` };
    const [program = "", ...args] = [...this.#prefix, ...command];
    const child = outside(() =>
      spawn(program, args, {
        ...this.#spawnOptions({ ...libraries, ...env }),
        // Ctrl-C must not reach the server before the controller has ended the run.
        detached: true,
        stdio: ["ignore", this.#log, this.#log, ...descriptors],
      }),
    );
    child.on("error", () => {}).on("exit", () => this.#children.delete(child));
    if (child.pid === undefined) throw new HarnessError(`Could not start ${command[0]}`);
    child.unref();
    this.#children.add(child);
    return child.pid;
  }

  /** Runs a program to its end as the server's user, and returns its stdout. @throws HarnessError if it fails. */
  run(command: readonly string[], { env }: StartOptions = {}): string {
    const [program = "", ...args] = [...this.#prefix, ...command];
    const { error, status, stderr, stdout } = outside(() =>
      spawnSync(program, args, { ...this.#spawnOptions(env), encoding: "utf8" }),
    );
    if (status === 0) return stdout;
    throw new HarnessError(`${command.join(" ")} failed: ${error?.message ?? stderr.trim()}`);
  }

  /** The output of the started programs since the previous call. */
  readLog(): string {
    const chunk = Buffer.allocUnsafe(LOG_CHUNK_BYTES);
    const size = readSync(this.#log, chunk, 0, chunk.length, this.#logPosition);
    this.#logPosition += size;
    return chunk.toString("utf8", 0, size) + (size === chunk.length ? this.readLog() : "");
  }

  /** Kills the started programs, and waits until they have ended. Their children follow at once. */
  kill(): void {
    for (const child of this.#children) {
      outside(() => child.kill("SIGKILL"));
      while (isRunning(child.pid ?? 0)) SyncSocket.readable([], 0.2);
    }
    this.#children.clear();
  }

  /** Kills the programs and removes the folder. */
  dispose(): void {
    this.kill();
    closeSync(this.#clock);
    closeSync(this.#log);
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 });
  }

  /** Another user may be unable to read the cache. */
  #readable(library: LibraryName): string {
    const cached = outside(() => nativeLibrary(library));
    if (this.#user.uid === undefined) return cached;
    const copy = join(this.folder, `${library}.so`);
    copyFileSync(cached, copy);
    return copy;
  }

  #spawnOptions(env: StartOptions["env"]): { cwd: string; env: NodeJS.ProcessEnv } {
    return {
      ...this.#user,
      cwd: this.folder,
      env: {
        PATH: outside(() => process.env.PATH),
        TZ: "UTC",
        LD_PRELOAD: this.#library,
        FAULTLINE_CLOCK: join(this.folder, "clock"),
        FAULTLINE_CONTROLLER: String(outside(() => process.pid)),
        ...env,
      },
    };
  }
}

/** Whether a process exists and has not exited. A child that has exited stays a zombie until the real event loop runs. */
export function isRunning(pid: number): boolean {
  try {
    return !/\) [ZX] /.test(readFileSync(`/proc/${pid}/stat`, "latin1"));
  } catch {
    return false;
  }
}

let canUnshare: boolean | undefined;

/** Containers usually forbid them. */
function hasUserNamespaces(): boolean {
  const [program, ...args] = AS_NOBODY;
  canUnshare ??= spawnSync(program, [...args, "true"], { stdio: "ignore" }).status === 0;
  return canUnshare;
}
