import { cpSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { deriveSeed } from "../../../core/random.ts";
import type { Incarnation } from "../../engine/incarnation.ts";
import { loadSyncIo } from "../../native/sync-socket.ts";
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
import { writeConfiguration } from "./configuration.ts";
import { loseUnsynced, lossByKill, markSynced } from "./persistence.ts";
import { RedisProcess } from "./redis-process.ts";
import { TIMED_SETTING } from "./requests.ts";
import { serveForSetup } from "./setup-server.ts";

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
  readonly #program: string;
  readonly #data: string;
  #server: RedisProcess | null = null;
  #appendfsync = "everysec";
  #stops = 0;

  constructor(options: EngineOptions, node: Node) {
    nativeLibrary("event-loop-steps");
    loadSyncIo();
    this.#node = node;
    this.#program = options.installation.path;
    this.#host = new ServerHost("redis");
    writeConfiguration(options, this.#host.folder);
    this.#data = join(this.#host.folder, "data");
    if (options.initialData === undefined) mkdirSync(this.#data);
    else cpSync(options.initialData, this.#data, { recursive: true });
    markSynced(this.#data);
  }

  main(incarnation: Incarnation): void {
    const { machine, port } = this.#node;
    this.#host.setSeed(incarnation.seed);
    const server = new RedisProcess(this.#host, machine, this.#program);
    this.#server = server;
    incarnation.onExit(() => this.#kill());
    const afterWork = (): void => {
      this.#printLog();
      if (server.hasExited) throw new Error("The server has exited");
    };
    afterWork();
    const clients = new RedisClients(server, incarnation, afterWork);
    if (TIMED_SETTING.test(server.configuration)) clients.runTimers();
    acceptConnections(incarnation, port, (connection) => clients.accept(connection));
  }

  beforeStop(how: StopKind): string | null {
    const server = this.#server;
    server?.catchUp();
    const loss = server && lossByKill(server);
    this.#appendfsync = server?.setting("appendfsync") ?? this.#appendfsync;
    this.#printLog();
    this.#kill();
    if (how !== "power-loss" || loss !== null) return loss;
    const seed = deriveSeed(this.#node.machine.seed, "power", this.#stops++);
    return loseUnsynced(this.#data, this.#appendfsync, seed);
  }

  shutDown(exit: () => void): void {
    this.#server?.terminate();
    this.#printLog();
    exit();
  }

  async close(): Promise<void> {
    this.#kill();
    this.#host.dispose();
  }

  #kill(): void {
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
