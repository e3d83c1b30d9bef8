import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { UsageError } from "../../../core/errors.ts";
import { deriveSeed } from "../../../core/random.ts";
import type { Incarnation } from "../../nodejs/incarnation.ts";
import { acceptConnections } from "../connections.ts";
import { nativeLibrary } from "../lockstep/native-libraries.ts";
import { ServerHost } from "../lockstep/server-host.ts";
import type {
  EngineOptions,
  EngineRunner,
  ServerHost as Node,
  SimulatedServer,
  StopKind,
} from "../server.ts";
import { RedisClients } from "./clients.ts";
import { appendOnlyFile, loseUnsynced, lossByKill } from "./persistence.ts";
import { RedisProcess, type Synced } from "./redis-process.ts";
import { TIMED_SETTING } from "./requests.ts";
import { serveForSetup } from "./setup-server.ts";

/** These follow the role's own configuration, and override it. Threads would make the server's work overlap. */
const OVERRIDES = {
  port: "0",
  unixsocket: "../socket",
  dir: "data",
  daemonize: "no",
  logfile: '""',
  pidfile: '""',
  "io-threads": "1",
  "jemalloc-bg-thread": "no",
};
const ESCAPING_SETTING = /^\s*(replicaof|slaveof|loadmodule|cluster-enabled\s+yes).*/im;
/** Lines of the log that describe the real machine, and differ between runs. */
const MACHINE_LINE = /^.*(WARNING|Fork CoW|memory usage|open files).*\n/gm;
const CHILD_PID = /^\d+(?=:C )|(?<=by pid )\d+/gm;

/** Runs the real Redis or Valkey: a new process for each start of the node, on the files that the last one left. */
export const REDIS_RUNNER: EngineRunner = {
  open: async (options, node) => new SimulatedRedis(options, node),
  serveForSetup,
};

class SimulatedRedis implements SimulatedServer {
  readonly #node: Node;
  readonly #host: ServerHost;
  readonly #command: readonly string[];
  readonly #data: string;
  readonly #needsTimers: boolean;
  #server: RedisProcess | null = null;
  #synced: Synced | null;
  #appendfsync: string;
  #stops = 0;

  constructor({ initialData, installation, settings }: EngineOptions, node: Node) {
    for (const name of ["sync-io", "event-loop-steps"] as const) nativeLibrary(name);
    const configuration = node.files()["redis.conf"] ?? "";
    const [line] = ESCAPING_SETTING.exec(configuration) ?? [];
    if (line !== undefined)
      throw new UsageError(`The simulator cannot run ${node.machine.node} with '${line}'`, {
        hint: "It runs one Redis server on its own. Use --on local.",
      });
    this.#node = node;
    this.#host = new ServerHost("redis");
    this.#data = join(this.#host.folder, "data");
    if (initialData === undefined) mkdirSync(this.#data);
    else cpSync(initialData, this.#data, { recursive: true });
    this.#synced = appendOnlyFile(this.#data);
    this.#appendfsync = settings.appendfsync ?? "";
    this.#needsTimers = TIMED_SETTING.test(configuration);
    const overrides = Object.entries(OVERRIDES).map((line) => line.join(" "));
    const own = configuration.replace(/^dir .*$/gm, "");
    writeFileSync(join(this.#host.folder, "redis.conf"), [own, ...overrides].join("\n"));
    this.#command = [installation.path, "redis.conf"];
  }

  main(incarnation: Incarnation): void {
    const { machine, port } = this.#node;
    this.#host.setSeed(incarnation.seed);
    const server = new RedisProcess(this.#host, machine, this.#command);
    this.#server = server;
    incarnation.onExit(() => this.#kill());
    const afterWork = (): void => {
      this.#printLog();
      if (server.hasExited) throw new Error("The server has exited");
    };
    afterWork();
    const clients = new RedisClients(server, incarnation, afterWork);
    if (this.#needsTimers) clients.runTimers();
    acceptConnections(incarnation, port, (connection) => clients.accept(connection));
  }

  beforeStop(how: StopKind): string | null {
    const server = this.#server;
    server?.catchUp();
    const loss = server && lossByKill(server);
    const [, current] =
      /\r\n(\w+)\r\n$/.exec(server?.call("CONFIG", "GET", "appendfsync") ?? "") ?? [];
    this.#appendfsync = current ?? this.#appendfsync;
    this.#printLog();
    this.#kill();
    if (how !== "power-loss" || loss !== null) return loss;
    const seed = deriveSeed(this.#node.machine.seed, "power", this.#stops++);
    const lost = loseUnsynced(this.#data, this.#synced, this.#appendfsync, seed);
    this.#synced = appendOnlyFile(this.#data);
    return lost;
  }

  shutDown(): void {
    this.#server?.call("SHUTDOWN");
    this.#printLog();
  }

  async close(): Promise<void> {
    this.#kill();
    this.#host.dispose();
  }

  #kill(): void {
    this.#synced = this.#server?.synced ?? this.#synced;
    this.#server?.kill();
    this.#server = null;
  }

  #printLog(): void {
    const { node, observer } = this.#node.machine;
    const text = this.#host.readLog();
    if (text === "") return;
    const stable = text.replace(MACHINE_LINE, "").replace(CHILD_PID, "0");
    observer.onOutput?.(node, "stdout", stable.replaceAll(this.#host.folder, ""));
  }
}
