import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execaNode } from "execa";
import { isolation } from "../harness/checkers/transactions/levels/isolation.ts";
import { listAppend } from "../harness/checkers/transactions/list-append.ts";
import { rwRegister } from "../harness/checkers/transactions/rw-register.ts";
import type { History } from "../harness/core/history/history.ts";
import { type Random, random } from "../harness/core/random.ts";
import type { Json } from "../harness/core/values/json.ts";
import { readHistoryFile } from "../harness/history/history-file.ts";
import { compareWithElle } from "./fixtures/elle.ts";

/**
 * Measures the transaction checkers on long histories, including reading the file: 20 clients, 1 to 4 micro-operations
 * per transaction, and 10 active keys with up to 128 writes each. Each case runs in its own process to isolate its
 * memory use. The baseline is JSON.parse of the same lines. If Elle is available, it also checks the list-append cases.
 * Usage: `node dist/bench/transactions.js [case]`.
 */
const CASES = {
  "list-append, 100,000 transactions": { kind: "append", count: 100_000, stale: 0 },
  "list-append, 100,000 transactions, one stale read in 100": {
    kind: "append",
    count: 100_000,
    stale: 100,
  },
  "list-append, one component of 50,000 transactions": { kind: "append", count: 50_000, stale: 3 },
  "rw-register, 100,000 transactions": { kind: "w", count: 100_000, stale: 0 },
  "isolation, serializable, 100,000 transactions that read before they write": {
    kind: "rw",
    count: 100_000,
    stale: 0,
  },
  "predicates, 10,000 transactions": { kind: "rows", count: 10_000, stale: 0 },
  "predicates, 100,000 transactions": { kind: "rows", count: 100_000, stale: 0 },
  "predicates, 1,000,000 transactions": { kind: "rows", count: 1_000_000, stale: 0 },
  "list-append, 1,000,000 transactions": { kind: "append", count: 1_000_000, stale: 0 },
} as const;
type CaseName = keyof typeof CASES;

interface Shape {
  readonly kind: "append" | "w" | "rw" | "rows";
  readonly count: number;
  /** One in this many reads returns an older version. 0 disables stale reads. */
  readonly stale: number;
}

const CLIENTS = 20;
const ACTIVE_KEYS = 10;
const WRITES_PER_KEY = 128;
const ROWS_PER_GROUP = 8;

async function main(): Promise<void> {
  const [requested, isChild] = process.argv.slice(2);
  const name = Object.keys(CASES).find((each) => each === requested) as CaseName | undefined;
  if (name !== undefined && isChild !== undefined) return measure(name);
  for (const each of name === undefined ? Object.keys(CASES) : [name])
    await execaNode(import.meta.filename, [each, "child"], { stdio: "inherit", ipc: false });
}

async function measure(name: CaseName): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "faultline-bench-"));
  try {
    const path = join(folder, "history.jsonl");
    writeHistory(path, CASES[name]);
    const bare = cpuMsOf(() => {
      for (const line of readFileSync(path, "utf8").split("\n")) if (line !== "") JSON.parse(line);
    });
    let history: History | undefined;
    const begin = process.cpuUsage();
    const reading = cpuMsOf(() => {
      history = readHistoryFile(path).history;
      return history.operations.length;
    });
    if (!history) throw new Error(`${path} was not read`);
    const result = await checkerFor(name).check(history, {
      timeoutMs: 600_000,
      memoryMb: 4_096,
    });
    const all = cpuMsSince(begin);
    const memory = Math.round(process.resourceUsage().maxRSS / 1_024);
    console.log(
      `${name}: ${result.valid}; ${all} ms of CPU time, ${reading} of them for reading; ${(all / bare).toFixed(1)} times JSON.parse of its lines; ${memory} MB`,
    );
    if (isForElle(CASES[name])) console.log(`  ${compareWithElle(path, all - reading)}`);
    for (const { anomaly, ops } of (result.findings ?? []).slice(0, 40))
      console.log(`  ${anomaly}: ${ops.length / 2} transactions`);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** On larger histories, Elle needs more heap than most machines have. */
function isForElle({ count, kind }: Shape): boolean {
  return kind === "append" && count <= 100_000;
}

function checkerFor(name: CaseName) {
  if (name.startsWith("list-append")) return listAppend();
  if (name.startsWith("rw-register")) return rwRegister({ linearizableKeys: true });
  if (name.startsWith("predicates")) return rwRegister();
  return isolation({ initial: null, consistencyModels: ["strict-serializable"] });
}

function cpuMsOf(work: () => unknown): number {
  const begin = process.cpuUsage();
  work();
  return cpuMsSince(begin);
}

function cpuMsSince(begin: NodeJS.CpuUsage): number {
  const { system, user } = process.cpuUsage(begin);
  return Math.round((user + system) / 1_000);
}

/** Writes the history of a store that executes each transaction atomically between its invocation and completion. */
function writeHistory(path: string, shape: Shape): void {
  const chance = random(1, "transactions");
  const store = shape.kind === "rows" ? new RowStore(chance) : new Store(shape, chance);
  const file = openSync(path, "w");
  const open: (readonly Json[] | null)[] = Array.from({ length: CLIENTS }, () => null);
  let lines: string[] = [];
  let index = 0;
  const write = (process: number, type: string, value: Json) => {
    lines.push(JSON.stringify({ index, time: index * 1_000, process, type, f: "txn", value }));
    index++;
    if (lines.length < 10_000) return;
    writeSync(file, `${lines.join("\n")}\n`);
    lines = [];
  };
  for (let invoked = 0; invoked < shape.count || open.some((each) => each !== null); ) {
    const process = chance.below(CLIENTS);
    const done = open[process] ?? null;
    if (done !== null) {
      write(process, "ok", done);
      open[process] = null;
    } else if (invoked < shape.count) {
      const requested = store.ask();
      invoked++;
      write(process, "invoke", requested);
      open[process] = store.run(requested);
    }
  }
  writeSync(file, `${lines.join("\n")}\n`);
  closeSync(file);
}

type MicroOperation = readonly [f: string, key: Json, value: Json];

class Store {
  readonly #shape: Shape;
  readonly #rng: Random;
  readonly #versions = new Map<Json, number[]>();
  readonly #active = Array.from({ length: ACTIVE_KEYS }, (_, key) => key);
  readonly #counts = new Map<number, number>();

  constructor(shape: Shape, chance: Random) {
    this.#shape = shape;
    this.#rng = chance;
  }

  ask(): readonly MicroOperation[] {
    const length = this.#rng.between(1, 4);
    return Array.from({ length }, (): readonly MicroOperation[] => {
      const place = this.#rng.below(ACTIVE_KEYS);
      const key = this.#active[place] as number;
      const read: MicroOperation = ["r", key, null];
      if (this.#rng.chance(1, 2)) return [read];
      const value = (this.#counts.get(key) ?? 0) + 1;
      this.#counts.set(key, value);
      if (value === WRITES_PER_KEY) this.#active[place] = Math.max(...this.#active) + 1;
      const write: MicroOperation = [this.#shape.kind === "append" ? "append" : "w", key, value];
      return this.#shape.kind === "rw" ? [read, write] : [write];
    }).flat();
  }

  /** Executes a transaction, and returns it with the values that it read. */
  run(requested: readonly MicroOperation[]): readonly Json[] {
    return requested.map(([f, key, value]): Json => {
      const versions = this.#versions.get(key) ?? [];
      if (f === "r") return [f, key, this.#read(versions)];
      versions.push(value as number);
      this.#versions.set(key, versions);
      return [f, key, value];
    });
  }

  #read(versions: readonly number[]): Json {
    const { kind, stale } = this.#shape;
    const isStale = stale > 0 && versions.length > 0 && this.#rng.chance(1, stale);
    const seen = isStale ? this.#rng.below(versions.length) : versions.length;
    if (kind === "append") return versions.slice(0, seen);
    return versions[seen - 1] ?? null;
  }
}

/**
 * Half of the micro-operations are reads, and half of those are predicate reads. The others insert, update and delete rows
 * without reading them first. Each active group reuses a few ids, so most absent rows fit several versions.
 */
class RowStore {
  readonly #rng: Random;
  readonly #rows = new Map<Json, Json>();
  readonly #active = Array.from({ length: ACTIVE_KEYS }, (_, group) => ({ group, writes: 0 }));

  constructor(chance: Random) {
    this.#rng = chance;
  }

  ask(): readonly MicroOperation[] {
    return Array.from({ length: this.#rng.between(1, 4) }, (): MicroOperation => {
      const active = this.#rng.pick(this.#active);
      if (active.writes === WRITES_PER_KEY)
        Object.assign(active, { group: active.group + ACTIVE_KEYS, writes: 0 });
      const id = active.group * ROWS_PER_GROUP + this.#rng.below(ROWS_PER_GROUP);
      if (this.#rng.chance(1, 2))
        return this.#rng.chance(1, 2) ? ["r", id, null] : ["rp", ["group", active.group], null];
      const value = [active.group, ++active.writes];
      if (!this.#rows.get(id)) return ["insert", id, value];
      return this.#rng.chance(1, 2) ? ["w", id, value] : ["delete", id, null];
    });
  }

  run(requested: readonly MicroOperation[]): readonly Json[] {
    return requested.map(([f, subject, value]): Json => {
      if (f === "r") return [f, subject, this.#rows.get(subject) ?? null];
      if (f !== "rp") {
        this.#rows.set(subject, value);
        return [f, subject, value];
      }
      const first = (subject as [string, number])[1] * ROWS_PER_GROUP;
      const ids = Array.from({ length: ROWS_PER_GROUP }, (_, at) => first + at);
      return [
        f,
        subject,
        ids.map((id) => [id, this.#rows.get(id) ?? null]).filter(([, row]) => row),
      ];
    });
  }
}

await main();
