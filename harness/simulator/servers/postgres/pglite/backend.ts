import { createHash, randomUUID } from "node:crypto";
import { mkdir, readFile, rename, stat, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { gunzip, gzip } from "node:zlib";
import type { Extension, PGlite } from "@electric-sql/pglite";
import { deriveSeed, drawBelow, type Seed } from "../../../../core/random.ts";
import { type Message, message, splitMessages } from "../wire.ts";
import { hookSystemCalls, type SystemCalls, snapshotOf } from "./emscripten.ts";

const PACKAGE = "@electric-sql/pglite";
const START_TIME_MS = Date.UTC(2020, 0, 1);
/** Small buffers make a reset cheap. */
const START_PARAMETERS = ["-c", "shared_buffers=8MB", "-c", "wal_buffers=512kB"];
const MEMORY_BYTES = 128 << 20;
const PROTOCOL_VERSION = 3 << 16;
/** Loads PL/pgSQL and fills the catalog caches before the snapshot, so that no run has to. */
const WARM_UP = `do $$ begin
  create table warm_up (id serial primary key, body text);
  insert into warm_up (body) values ('') on conflict do nothing;
  drop table warm_up;
end $$`;

/** Backends that no run is using. Starting one takes a second, and resetting one takes milliseconds. */
const idle: Backend[] = [];

/** One PostgreSQL backend process, as WebAssembly. Its clock and its randomness are those that it is given. */
export class Backend {
  /** The ParameterStatus messages that start a connection. */
  parameters: readonly Message[] = [];
  #database: PGlite | null = null;
  #restore = (): void => {};
  #nowMs = (): number => START_TIME_MS;
  #seed: Seed = 0;
  #drawnCount = 0;
  /** A library that was loaded after the snapshot cannot be unloaded. */
  #hasNewLibrary = false;

  /** Returns a backend with an empty database. Call {@link Backend.release} after the run. */
  static async acquire(seed: Seed, nowMs: () => number): Promise<Backend> {
    const backend = idle.pop() ?? (await new Backend().#start());
    backend.#restore();
    backend.#seed = deriveSeed(seed, "postgresql");
    backend.#drawnCount = 0;
    backend.#nowMs = nowMs;
    backend.#query(`select setseed(${drawBelow(backend.#seed, -1, 1e9) / 1e9})`);
    return backend;
  }

  release(): void {
    this.#nowMs = () => START_TIME_MS;
    if (!this.#hasNewLibrary) idle.push(this);
  }

  /** Processes the requests and returns the responses. */
  execute(requests: readonly Message[]): readonly Message[] {
    const chunks: Buffer[] = [];
    const onRawData = (bytes: Uint8Array): void => void chunks.push(Buffer.from(bytes));
    // Without syncToFs, this does all its work before it returns. The synchronous method keeps every response forever.
    void this.#database?.execProtocolRawStream(Buffer.concat(requests), {
      syncToFs: false,
      onRawData,
    });
    return splitMessages(Buffer.concat(chunks)).messages;
  }

  #query(sql: string): readonly Message[] {
    return this.execute([message("Q", sql)]);
  }

  async #start(): Promise<this> {
    const { PGlite } = await import("@electric-sql/pglite");
    const calls: SystemCalls = {
      nowMs: () => this.#nowMs(),
      randomByte: () => drawBelow(this.#seed, this.#drawnCount++, 256),
      onLibraryLoaded: () => {
        this.#hasNewLibrary = true;
      },
    };
    const simulator: Extension = {
      name: "faultline",
      setup: async (_, options) => ({ emscriptenOpts: hookSystemCalls(options, calls) }),
    };
    const database = await PGlite.create({
      loadDataDir: await emptyDatabase(PGlite),
      startParams: [...PGlite.defaultStartParams, ...START_PARAMETERS],
      initialMemory: MEMORY_BYTES,
      extensions: { simulator },
    });
    this.#database = database;
    const startup = message("?", PROTOCOL_VERSION, "user", "postgres", "").subarray(1);
    this.parameters = this.execute([startup]).filter(([type]) => type === "S".charCodeAt(0));
    this.#query(WARM_UP);
    this.#hasNewLibrary = false;
    this.#restore = snapshotOf(database.Module);
    return this;
  }
}

/** The files that `initdb` creates. It takes several seconds, so the result is cached for each build of PGlite. */
async function emptyDatabase(Database: typeof PGlite): Promise<Blob> {
  const main = createRequire(import.meta.url).resolve(PACKAGE);
  const { size } = await stat(join(dirname(main), "pglite.wasm"));
  const manifest = await readFile(join(dirname(main), "../package.json"));
  const build = createHash("sha256").update(manifest).update(`${size}`).digest("hex").slice(0, 12);
  const file = join(homedir(), ".cache", "faultline", `pglite-${build}.tar.gz`);
  const cached = await readFile(file)
    .then(promisify(gunzip))
    .catch(() => null);
  if (cached !== null) return new Blob([cached]);
  const database = await Database.create();
  const archive = await database.dumpDataDir("none");
  await database.close();
  // A read-only home folder only makes the next start slower.
  await store(file, await promisify(gzip)(await archive.arrayBuffer(), { level: 1 })).catch(
    () => {},
  );
  return archive;
}

/** Several processes of a hunt may do this at once. */
async function store(file: string, bytes: Buffer): Promise<void> {
  const partial = `${file}.${randomUUID()}`;
  await mkdir(dirname(file), { recursive: true });
  await writeFile(partial, bytes);
  await rename(partial, file);
}
