import type * as Fs from "node:fs";
import { createRequire } from "node:module";
import { inspect } from "node:util";
import { errorCodeOf } from "../../../core/errors.ts";
import { outside, running, type SimProcess } from "../../nodejs/sim-process.ts";
import { printable } from "../../traffic/text.ts";
import { abandonFiles, realLocation } from "./database-files.ts";
import { callText, type SqlValue, simulateFunctions } from "./functions.ts";

const realRequire = createRequire(import.meta.url);
/** Statements that name a file, which SQLite would open on the real disk. */
const OPENS_FILE =
  /(?:^|;)\s*(attach\b(?!\s+(?:database\s+)?'(?::memory:)?')|vacuum\b[^;]*\binto\b)/i;
const FILE_HINT = "Open each database file with a connection of its own, or use --on local.";
/** A real sync would only cost time. No other process can release a lock, so neither would waiting for one help. */
const PRAGMAS = "pragma busy_timeout = 0; pragma synchronous = off";

// biome-ignore lint/suspicious/noExplicitAny: neither module has types on Node.js 20, and the addon's are private.
type Untyped = any;

/** The process's version of `node:sqlite`. */
export function nodeSqlite(process: SimProcess, fs: () => typeof Fs): object {
  const real: Untyped = outside(() => realRequire("node:sqlite"));
  const callOriginal = (name: string, args: readonly SqlValue[]): SqlValue => {
    const statement = originalOf(real, () => new real.DatabaseSync(":memory:"), name, args);
    statement.setReadBigInts(true);
    return statement.get(...args).value;
  };
  class DatabaseSync extends real.DatabaseSync {
    constructor(location: unknown, options: Untyped = {}) {
      const name = location instanceof Uint8Array ? Buffer.from(location) : location;
      super(locate(process, fs(), String(name), !options.readOnly), options);
      if (options.open !== false) this.#simulate();
    }

    open(): void {
      super.open();
      this.#simulate();
    }

    #simulate(): void {
      adopt(process, this);
      const define = (name: string, deterministic: boolean, run: unknown): void =>
        super.function(name, { deterministic, varargs: true, useBigIntArguments: true }, run);
      simulateFunctions({ define, callOriginal }, () => process.machine.wallClockMs());
    }
  }
  const backup = (): never => process.refuse("sqlite.backup", FILE_HINT);
  return { ...real, DatabaseSync, ...(real.backup && { backup }) };
}

export function isSqliteAddon(file: string): boolean {
  return /[\\/]better_sqlite3\.node$/.test(file);
}

/** The process's version of the native addon of better-sqlite3. All processes share the real one. */
export function betterSqliteAddon(process: SimProcess, fs: () => typeof Fs, file: string): object {
  const real: Untyped = outside(() => realRequire(file));
  const open = (path: string, ...rest: unknown[]): Untyped => new real.Database(path, ...rest);
  const openMemory = (): Untyped => open(":memory:", ":memory:", true, false, false, 0, null, null);
  const callOriginal = (name: string, args: readonly SqlValue[]): SqlValue =>
    originalOf(real, openMemory, name, args, {}, false)
      .safeIntegers(true)
      .get(...args).value;
  return {
    ...real,
    isInitialized: false,
    setErrorConstructor(SqliteError: Untyped): void {
      process.local(errorSlot).SqliteError = SqliteError;
      // The addon keeps one constructor, but each process has its own class. The test runner may use the addon too.
      const outer = () =>
        outside(() => realRequire(file.replace(/build[\\/]\w+[\\/].*$/, "lib/sqlite-error.js")));
      real.setErrorConstructor(function SharedError(message: string, code: string) {
        return new (running?.local(errorSlot).SqliteError ?? outer())(message, code);
      });
    },
    Database: function Database(name: string, ...rest: unknown[]) {
      const [, isAnonymous, isReadOnly, mustExist] = rest;
      const path = isAnonymous ? name : locate(process, fs(), name, !isReadOnly && !mustExist);
      const database = open(path, ...rest);
      adopt(process, database);
      const define = (name: string, isDeterministic: boolean, run: unknown): void =>
        database.function(run, name, -1, 1, isDeterministic, false);
      simulateFunctions({ define, callOriginal }, () => process.machine.wallClockMs());
      return database;
    },
  };
}

function errorSlot(): { SqliteError?: Untyped } {
  return {};
}

function locate(process: SimProcess, fs: typeof Fs, location: string, mayCreate: boolean): string {
  if (!process.isAlive) throw new Error("the simulated process has exited");
  return realLocation(process.machine, fs, location, mayCreate);
}

/** Keeps a connection off the real disk, and ends its open transaction when the process ends. */
function adopt(process: SimProcess, database: Untyped): void {
  try {
    database.exec(PRAGMAS);
  } catch {
    // The file is not a database, which the program's first statement reports.
  }
  const replace = (name: string, value: unknown): unknown =>
    Object.defineProperty(database, name, { value, configurable: true, writable: true });
  for (const name of ["exec", "prepare"]) {
    const original = database[name];
    replace(name, (sql: unknown, ...rest: unknown[]) => {
      const [, statement] = OPENS_FILE.exec(String(sql).replace(/--.*/g, "")) ?? [];
      if (statement) process.refuse(`SQLite's ${statement.toUpperCase()}`, FILE_HINT);
      if (name === "exec") report(process, sql, []);
      const result = original.call(database, sql, ...rest);
      return name === "prepare" ? reporting(process, sql, result) : result;
    });
  }
  for (const name of ["backup", "loadExtension"].filter((it) => it in database))
    replace(name, () => process.refuse(`SQLite's ${name}`));
  process.onExit(() => {
    try {
      database.close();
    } catch (thrown) {
      // better-sqlite3 cannot close a connection with an unfinished iterator.
      if (errorCodeOf(thrown) !== "ERR_INVALID_STATE") abandonFiles(process.machine);
    }
  });
}

/** Makes a prepared statement appear in the trace each time it runs, if the trace has lines of code. */
function reporting(process: SimProcess, sql: unknown, statement: Untyped): Untyped {
  if (process.machine.observer.onFile === undefined) return statement;
  for (const name of ["run", "get", "all", "iterate"]) {
    const original = statement[name];
    const value = (...values: unknown[]): unknown => {
      report(process, sql, values);
      return original.apply(statement, values);
    };
    if (original)
      Object.defineProperty(statement, name, { value, configurable: true, writable: true });
  }
  return statement;
}

function report({ machine }: SimProcess, sql: unknown, values: readonly unknown[]): void {
  const { node, observer } = machine;
  const shown = () => inspect(values, { breakLength: Infinity, maxStringLength: 40 });
  observer.onFile?.(node, {
    call: "SQLite",
    path: printable(String(sql)),
    ...(values.length > 0 && { detail: shown() }),
    change: -1,
  });
}

/** For each SQLite library, a connection whose functions are unchanged, and its statements. */
const originals = new WeakMap<object, { database: Untyped; statements: Map<string, Untyped> }>();

function originalOf(
  library: object,
  open: () => Untyped,
  name: string,
  args: readonly SqlValue[],
  ...options: unknown[]
): Untyped {
  const known = originals.get(library) ?? { database: open(), statements: new Map() };
  originals.set(library, known);
  const text = callText(name, args);
  if (!known.statements.has(text))
    known.statements.set(text, known.database.prepare(text, ...options));
  return known.statements.get(text);
}
