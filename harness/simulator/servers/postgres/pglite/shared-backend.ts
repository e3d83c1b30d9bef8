import type { Cancel } from "../../../../core/time/clock.ts";
import type { Connection } from "../../connections.ts";
import {
  bodyOf,
  fatalError,
  type Message,
  message,
  sqlOf,
  stringIn,
  typeOf,
  valuesOf,
  withStatementName,
} from "../wire.ts";
import type { Backend } from "./backend.ts";
import { UNSUPPORTED } from "./limits.ts";
import { Session } from "./session.ts";

/**
 * How long an open transaction may keep other connections waiting. On a real server they would not wait at all, so without
 * a limit, one unreachable client would stop the whole database.
 */
const BLOCKING_LIMIT_MS = 1_000;

const LISTEN = /(?:^|;)\s*(un)?listen\s+(?:"([^"]+)"|(\w+|\*))/gi;
const CHANGES_SETTINGS = /(?:^|;)\s*(?:set\s+(?!local\b|transaction\b)|reset\s)|\bset_config\s*\(/i;
/** PostgreSQL lists no parameters with a dot in their name, such as `app.tenant`, so they are taken from the SQL. */
const CUSTOM_SETTING = /\b(?:set\s+(?:session\s+)?"?|set_config\s*\(\s*')(\w+\.\w+)/gi;

/** What crash recovery does. One statement empties them all, because they can refer to each other. */
const EMPTY_UNLOGGED_TABLES = `do $$ begin execute coalesce('truncate ' || (
  select string_agg(oid::regclass::text, ', ') from pg_class where relpersistence = 'u' and relkind = 'r'
) || ' restart identity', ''); end $$`;

type Executor = Pick<Backend, "execute" | "parameters">;

interface BackendHost {
  after(delayMs: number, run: () => void): Cancel;
  onEvicted(why: string): void;
  refuse(what: string): never;
}

/**
 * Lets many connections use one backend, as a connection pooler does. A connection has the backend to itself from its first
 * request until its transaction ends, so transactions run one at a time. Prepared statements, settings and LISTEN stay
 * separate for each connection.
 */
export class SharedBackend {
  readonly #backend: Executor;
  readonly #host: BackendHost;
  readonly #sessions = new Set<Session>();
  /** In order of arrival. */
  readonly #waiting = new Set<Session>();
  readonly #customSettings = new Set<string>();
  #owner: Session | null = null;
  #cancelLimit: Cancel | null = null;
  /** The settings that the backend has now, as JSON. Null if the owner may have changed them. */
  #appliedSettings: string | null = null;
  #hasChannelChanges = false;
  /** The prepared statements of closed connections. They can be freed only between two transactions. */
  readonly #orphans: string[] = [];
  #sessionCount = 0;
  #hasShutDown = false;

  constructor(backend: Executor, host: BackendHost) {
    this.#backend = backend;
    this.#host = host;
  }

  open(connection: Connection): Session {
    const session = new Session(++this.#sessionCount, connection);
    this.#sessions.add(session);
    return session;
  }

  receive(session: Session, bytes: Buffer): void {
    if (!this.#sessions.has(session)) return;
    session.receive(bytes, this.#backend.parameters);
    this.#waiting.add(session);
    this.#serve();
  }

  /** Rolls back the connection's open transaction. */
  close(session: Session): void {
    this.#remove(session);
    this.#serve();
  }

  /** Disconnects all clients, as a fast shutdown does. */
  shutDown(): void {
    this.#hasShutDown = true;
    const error = fatalError("57P01", "terminating connection due to administrator command");
    for (const session of this.#sessions) {
      session.connection.send(error);
      this.#disconnect(session);
    }
  }

  /** The server has exited: only committed data remains, and unlogged tables only after a shutdown. */
  onExit(): void {
    for (const session of this.#sessions) this.#remove(session);
    this.#query("discard all");
    if (!this.#hasShutDown) this.#query(EMPTY_UNLOGGED_TABLES);
  }

  #query(sql: string): readonly Message[] {
    return this.#backend.execute([message("Q", sql)]);
  }

  #serve(): void {
    for (;;) {
      const session = this.#owner ?? [...this.#waiting].find(hasBatch);
      if (session === undefined || !hasBatch(session)) break;
      const batch = session.requests.splice(0, session.requests.findIndex(endsBatch) + 1);
      this.#waiting.delete(session);
      if (session.requests.length > 0) this.#waiting.add(session);
      if (batch.some((request) => typeOf(request) === "X")) this.#disconnect(session);
      else this.#execute(session, batch);
    }
    const owner = this.#owner;
    if (owner === null || ![...this.#waiting].some(hasBatch)) return;
    this.#cancelLimit ??= this.#host.after(BLOCKING_LIMIT_MS, () => this.#evict(owner));
  }

  #execute(session: Session, batch: readonly Message[]): void {
    if (this.#owner === null) this.#switchTo(session);
    for (const request of batch) this.#inspect(session, sqlOf(request) ?? "");
    const requests = batch.map((it) =>
      withStatementName(it, (name) => session.statementName(name)),
    );
    const responses = this.#backend.execute(requests);
    const own = responses.filter((response) => typeOf(response) !== "A");
    session.connection.send(Buffer.concat(own));
    for (const response of responses) if (typeOf(response) === "A") this.#notify(response);
    const last = own.at(-1);
    const isIdle = last !== undefined && typeOf(last) === "Z" && bodyOf(last).toString() === "I";
    if (!isIdle) return;
    if (this.#appliedSettings === null) this.#saveSettings(session);
    this.#release();
  }

  #switchTo(session: Session): void {
    this.#owner = session;
    const settings = { ...session.initialSettings, ...session.settings };
    const wanted = JSON.stringify(settings);
    if (wanted === this.#appliedSettings) return;
    this.#query("reset all; reset role");
    for (const [name, value] of Object.entries(settings))
      this.#query(`select set_config(${literal(name)}, ${literal(value)}, false)`);
    this.#appliedSettings = wanted;
  }

  #inspect(session: Session, sql: string): void {
    if (sql === "") return;
    const code = sql.replace(/'(?:[^']|'')*'|--.*|\/\*[\s\S]*?\*\//g, " ");
    for (const [pattern, what] of UNSUPPORTED) if (pattern.test(code)) this.#host.refuse(what);
    if (CHANGES_SETTINGS.test(code)) {
      this.#appliedSettings = null;
      for (const [, name = ""] of sql.matchAll(CUSTOM_SETTING)) this.#customSettings.add(name);
    }
    for (const [, isUnlisten, quoted, plain = ""] of code.matchAll(LISTEN)) {
      const channel = quoted ?? plain.toLowerCase();
      if (!isUnlisten) session.channels.add(channel);
      else if (plain === "*") session.channels.clear();
      else session.channels.delete(channel);
      this.#hasChannelChanges = true;
    }
  }

  #saveSettings(session: Session): void {
    const names = ["role", ...this.#customSettings].map(literal).join(", ");
    const rows = this.#query(`
      select name, setting from pg_settings where source = 'session' and name not like 'transaction%'
      union all select name, current_setting(name, true) from unnest(array[${names}]) name
        where current_setting(name, true) not in ('', 'none')`);
    session.settings = Object.fromEntries(rows.filter((row) => typeOf(row) === "D").map(valuesOf));
  }

  #notify(notification: Message): void {
    const channel = stringIn(bodyOf(notification).subarray(4));
    for (const { channels, connection } of this.#sessions)
      if (channels.has(channel)) connection.send(notification);
  }

  #release(): void {
    this.#owner = null;
    this.#cancelLimit?.();
    this.#cancelLimit = null;
    const closes = this.#orphans.splice(0).map((name) => message("C", `S${name}`));
    if (closes.length > 0) this.#backend.execute([...closes, message("S")]);
    if (!this.#hasChannelChanges) return;
    this.#hasChannelChanges = false;
    // One connection's UNLISTEN has also ended the others' subscriptions.
    for (const channel of [...this.#sessions].flatMap(({ channels }) => [...channels]))
      this.#query(`listen "${channel}"`);
  }

  #evict(owner: Session): void {
    const text = "terminating connection due to idle-in-transaction timeout";
    this.#host.onEvicted(
      `PGlite terminated connection ${owner.id}, whose transaction kept others waiting for ${BLOCKING_LIMIT_MS} ms`,
    );
    owner.connection.send(fatalError("25P03", text));
    this.#disconnect(owner);
    this.#serve();
  }

  #disconnect(session: Session): void {
    this.#remove(session);
    session.connection.close();
  }

  #remove(session: Session): void {
    if (!this.#sessions.delete(session)) return;
    this.#waiting.delete(session);
    this.#orphans.push(...session.statements);
    if (this.#owner !== session) return;
    // Sync would commit an implicit transaction, so a syntax error aborts it first.
    const abort = message("P", "", "?", Buffer.alloc(2));
    this.#backend.execute([abort, message("S"), message("Q", "rollback")]);
    this.#release();
  }
}

/** After Query, Sync, Flush and Terminate, a client may wait for the server. */
function endsBatch(request: Message): boolean {
  return "QSHX".includes(typeOf(request));
}

function hasBatch({ requests }: Session): boolean {
  return requests.some(endsBatch);
}

function literal(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
