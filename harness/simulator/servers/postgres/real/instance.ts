import { createHash, randomUUID } from "node:crypto";
import { cpSync, existsSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { HarnessError } from "../../../../core/errors.ts";
import { SyncSocket } from "../../../native/sync-socket.ts";
import type { Connection } from "../../connections.ts";
import { ServerHost } from "../../lockstep/server-host.ts";
import type { EngineOptions, Installation } from "../../server.ts";
import { installConfiguration, settingsIn } from "./configuration.ts";
import { DataFolder } from "./data-folder.ts";
import { Turns } from "./turns.ts";

/** Before any simulated time, so that the initial data is never from the future. */
const SETUP_TIME_US = 1_000 * Date.UTC(2025, 11, 31);

const SOCKET = ".s.PGSQL.5432";
/** Small segments of the write-ahead log make a reset cheap. */
const INITDB_OPTIONS = [
  "-U",
  "postgres",
  "-A",
  "trust",
  "--locale=C",
  "-E",
  "UTF8",
  "--no-sync",
  "--wal-segsize=1",
];
const SETTINGS = {
  listen_addresses: "",
  port: 5432,
  // Nothing that a kill would leave behind.
  dynamic_shared_memory_type: "mmap",
  // No background work that a client did not ask for.
  autovacuum: "off",
  max_worker_processes: 0,
  max_parallel_workers_per_gather: 0,
  max_logical_replication_workers: 0,
  bgwriter_delay: "10s",
  checkpoint_timeout: "1d",
  // The commit of a transaction ends its turn in fdatasync.
  wal_sync_method: "fdatasync",
  // Speed. Pages cannot be torn, because a process is never killed during its turn.
  shared_buffers: "16MB",
  huge_pages: "off",
  jit: "off",
  full_page_writes: "off",
  wal_init_zero: "off",
  update_process_title: "off",
  log_checkpoints: "off",
} as const;
/** Only some versions and builds accept these. The first is for speed, and the second avoids background work. */
const OPTIONAL_FLAGS = ["--recovery_init_sync_method=syncfs", "--io_method=sync"];
const MAX_IDLE = 4;

/** Instances that no run is using, oldest first. */
const idle: Instance[] = [];

/** A loaded PostgreSQL program with its data folder. Runs use it one after another. */
export class Instance {
  readonly host = new ServerHost("postgres", true);
  readonly data: DataFolder;
  readonly turns: Turns;
  readonly #key: string;

  /** Returns an instance that is not running and has its initial data. Call {@link Instance.release} after the run. */
  static acquire(options: EngineOptions): Instance {
    const key = JSON.stringify(options);
    const at = idle.findIndex((it) => it.#key === key);
    const instance = (at < 0 ? undefined : idle.splice(at, 1)[0]) ?? new Instance(options, key);
    instance.data.reset();
    installConfiguration(options.files ?? {}, instance.data.path);
    return instance;
  }

  private constructor(
    { command, initialData, installation, settings }: EngineOptions,
    key: string,
  ) {
    const { folder } = this.host;
    this.#key = key;
    this.data = new DataFolder(initialData ?? this.#emptyDatabase(installation), folder);
    const all = {
      default_transaction_isolation: settings.isolation?.replace("-", " ") ?? "read committed",
      ...settingsIn(command ?? []),
      ...SETTINGS,
      unix_socket_directories: folder,
    };
    const flags = Object.entries(all).map(([name, value]) => `--${name}=${value}`);
    flags.push(...OPTIONAL_FLAGS.filter((flag) => this.#accepts(installation, flag)));
    this.turns = new Turns(this.host, [installation.path, "-D", this.data.path, ...flags]);
  }

  /** Creates the postmaster, and returns its process id. */
  start(): number {
    // The processes that held these lock files were killed.
    for (const file of [`${this.data.path}/postmaster.pid`, `${this.host.folder}/${SOCKET}.lock`])
      rmSync(file, { force: true });
    return this.turns.start();
  }

  /** The postmaster accepts the connection at its next turn. */
  connect({
    localAddress,
    localPort,
    remoteAddress,
    remotePort,
  }: Connection["addresses"]): SyncSocket {
    const socket = SyncSocket.connect(`${this.host.folder}/${SOCKET}`);
    if (socket === null) throw new HarnessError("PostgreSQL does not listen on its socket");
    socket.write(socketAddress(remoteAddress, remotePort));
    socket.write(socketAddress(localAddress, localPort));
    return socket;
  }

  release(): void {
    this.turns.kill();
    this.turns.takeLog();
    if (this.turns.isIntact) idle.push(this);
    const unwanted = this.turns.isIntact ? idle.splice(0, idle.length - MAX_IDLE) : [this];
    for (const { host, turns } of unwanted) {
      turns.close();
      host.dispose();
    }
  }

  #accepts({ path }: Installation, flag: string): boolean {
    try {
      this.host.run([path, "-C", "port", "-D", this.host.folder, "--config_file=/dev/null", flag]);
      return true;
    } catch {
      return false;
    }
  }

  /** The folder that `initdb` creates. That takes a second, so it is cached for each installation. */
  #emptyDatabase({ path, version }: Installation): string {
    const hash = createHash("sha256")
      .update(`${path} ${INITDB_OPTIONS}`)
      .digest("hex")
      .slice(0, 12);
    const cached = join(homedir(), ".cache", "faultline", `initdb-${version}-${hash}`);
    if (existsSync(cached)) return cached;
    const created = join(this.host.folder, "empty");
    this.host.setTime(SETUP_TIME_US);
    this.host.run([join(dirname(path), "initdb"), "-D", created, ...INITDB_OPTIONS]);
    const partial = `${cached}.${randomUUID()}`;
    try {
      cpSync(created, partial, { recursive: true });
      renameSync(partial, cached);
    } catch {
      // Another worker was faster, or the home folder is read-only.
      if (existsSync(partial)) rmSync(partial, { recursive: true });
    }
    return created;
  }
}

/** A `struct sockaddr_in` without its family, as `accept` in postgres-turns.c reads it. */
function socketAddress(ip = "0.0.0.0", port = 0): Buffer {
  const bytes = Buffer.alloc(16);
  bytes.writeUInt16BE(port, 2);
  bytes.set(ip.split(".").map(Number), 4);
  return bytes;
}
