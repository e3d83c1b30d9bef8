import { assertNever } from "../../../harness/core/assert.ts";
import { type Json, jsonEqual } from "../../../harness/core/values/json.ts";
import type { CoordinationBug } from "./bugs.ts";
import type { Operation } from "./command.ts";
import { INITIAL_STATE, type State } from "./state.ts";

export interface Znode {
  readonly data: Json;
  readonly version: number;
  /** The zxid of the change that last wrote the znode. */
  readonly zxid: number;
  /** The session that owns an ephemeral znode, otherwise null. */
  readonly session: number | null;
  /** The number of sequential children ever created. */
  readonly numbered: number;
  readonly children: ReadonlySet<string>;
}

/** The reason for rejecting a change, with its Maelstrom error code. */
export interface Refusal {
  readonly code: 20 | 21 | 22;
  readonly text: string;
  /** The actual value, for a failed cas. */
  readonly observed?: Json;
}

/** The result fields that an operation returns to the client. */
type Outcome = Readonly<Record<string, Json>>;

export interface Applied {
  readonly outcomes: readonly Outcome[];
  readonly refusal: Refusal | null;
  /** The paths that were created, changed or deleted. */
  readonly touched: ReadonlySet<string>;
}

interface ChangeContext {
  readonly zxid: number;
  readonly session: number | null;
  readonly touched: Set<string>;
}

class Refused extends Error {
  readonly refusal: Refusal;

  constructor(refusal: Refusal) {
    super(refusal.text);
    this.refusal = refusal;
  }
}

const EMPTY = { data: null, version: 0, session: null, numbered: 0, children: new Set<string>() };
const DIGITS = 10;

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/"));
}

type ZnodesState = Omit<State, "replies">;

/** The znode tree, a deterministic state machine. */
export class Znodes {
  readonly #bugs: ReadonlySet<CoordinationBug>;
  readonly #sessions: Set<number>;
  #nodes = new Map<string, Znode>([["", { ...EMPTY, zxid: 0 }]]);

  /** @param state a result of {@link Znodes.save}. */
  constructor(bugs: ReadonlySet<CoordinationBug>, state: ZnodesState = INITIAL_STATE) {
    this.#bugs = bugs;
    this.#sessions = new Set(state.sessions);
    const childrenOf = new Map<string, Set<string>>();
    for (const { path, ...znode } of state.znodes) {
      const children = new Set<string>();
      childrenOf.set(path, children);
      if (path !== "") childrenOf.get(parentOf(path))?.add(path);
      this.#nodes.set(path, { ...znode, children });
    }
  }

  save(): ZnodesState {
    const znodes = [...this.#nodes].map(([path, { children: _, ...znode }]) => ({
      path,
      ...znode,
    }));
    return { znodes, sessions: [...this.#sessions] };
  }

  get paths(): Iterable<string> {
    return this.#nodes.keys();
  }

  /** The open sessions. */
  get sessions(): ReadonlySet<number> {
    return this.#sessions;
  }

  get(path: string): Znode | undefined {
    return this.#nodes.get(path);
  }

  /** Applies the operations atomically: if one is rejected, none takes effect. */
  apply(operations: readonly Operation[], zxid: number, session: number | null): Applied {
    // Znodes are immutable, so a shallow copy of the map is enough for a rollback.
    const before = operations.length > 1 ? new Map(this.#nodes) : this.#nodes;
    const touched = new Set<string>();
    try {
      const outcomes = operations.map((one) => this.#execute(one, { zxid, session, touched }));
      return { outcomes, refusal: null, touched };
    } catch (thrown) {
      if (!(thrown instanceof Refused)) throw thrown;
      const { refusal } = thrown;
      if (this.#bugs.has("non-atomic-multi")) return { outcomes: [], refusal, touched };
      this.#nodes = before;
      return { outcomes: [], refusal, touched: new Set() };
    }
  }

  #execute(operation: Operation, by: ChangeContext): Outcome {
    switch (operation.op) {
      case "create":
        return this.#create(operation, by);
      case "delete":
        return this.#delete(operation.path, this.#expect(operation), by);
      case "set":
        return this.#put(operation.path, this.#expect(operation), operation.data, by);
      case "check":
        return { version: this.#expect(operation).version };
      case "write":
        return this.#write(operation.path, operation.data, by);
      case "cas":
        return this.#swap(operation, by);
      case "connect":
        this.#sessions.add(by.zxid);
        return { session: by.zxid };
      case "close":
        return this.#close(operation.session, by);
      default:
        return assertNever(operation);
    }
  }

  #create(
    { data, ephemeral, path, sequential }: Operation & { op: "create" },
    by: ChangeContext,
  ): Outcome {
    const parentPath = parentOf(path);
    const parent = this.#nodes.get(parentPath);
    if (parent === undefined) throw new Refused({ code: 20, text: `${parentPath} does not exist` });
    if (parent.session !== null)
      throw new Refused({ code: 22, text: `${parentPath} is ephemeral: no children allowed` });
    if (ephemeral && (by.session === null || !this.#sessions.has(by.session)))
      throw new Refused({ code: 22, text: "this session has ended" });
    const number = this.#bugs.has("number-from-children") ? parent.children.size : parent.numbered;
    const name = sequential ? `${path}${String(number).padStart(DIGITS, "0")}` : path;
    if (this.#nodes.has(name)) throw new Refused({ code: 21, text: `${name} already exists` });
    this.#nodes.set(parentPath, {
      ...parent,
      numbered: parent.numbered + (sequential ? 1 : 0),
      children: new Set([...parent.children, name]),
    });
    const session = ephemeral ? by.session : null;
    this.#nodes.set(name, { ...EMPTY, data, session, zxid: by.zxid });
    by.touched.add(name).add(parentPath);
    return { path: name, zxid: by.zxid };
  }

  #delete(path: string, znode: Znode, by: ChangeContext): Outcome {
    const parentPath = parentOf(path);
    const parent = this.#nodes.get(parentPath);
    if (znode.children.size > 0) throw new Refused({ code: 22, text: `${path} has children` });
    this.#nodes.delete(path);
    if (parent !== undefined) {
      const children = new Set(parent.children);
      children.delete(path);
      this.#nodes.set(parentPath, { ...parent, children });
    }
    by.touched.add(path).add(parentPath);
    return {};
  }

  #put(path: string, znode: Znode, data: Json, { touched, zxid }: ChangeContext): Outcome {
    const version = znode.version + 1;
    this.#nodes.set(path, { ...znode, data, version, zxid });
    touched.add(path);
    return { version, zxid };
  }

  #write(path: string, data: Json, by: ChangeContext): Outcome {
    const znode = this.#nodes.get(path);
    if (znode !== undefined) return this.#put(path, znode, data, by);
    return this.#create({ op: "create", path, data, ephemeral: false, sequential: false }, by);
  }

  #swap({ creates, from, path, to }: Operation & { op: "cas" }, by: ChangeContext): Outcome {
    const znode = this.#nodes.get(path);
    if (znode === undefined && creates) return this.#write(path, to, by);
    if (znode === undefined) throw new Refused({ code: 20, text: `${path} does not exist` });
    if (jsonEqual(znode.data, from)) return this.#put(path, znode, to, by);
    throw new Refused({ code: 22, text: `${path} has a different value`, observed: znode.data });
  }

  /** Closes a session and deletes its ephemeral znodes. */
  #close(session: number, by: ChangeContext): Outcome {
    this.#sessions.delete(session);
    for (const [path, znode] of [...this.#nodes])
      if (znode.session === session) this.#delete(path, znode, by);
    return {};
  }

  #expect({ path, version }: { readonly path: string; readonly version: number | null }): Znode {
    const znode = this.#nodes.get(path);
    if (znode === undefined) throw new Refused({ code: 20, text: `${path} does not exist` });
    if (version === null || version === znode.version) return znode;
    throw new Refused({ code: 22, text: `${path} has version ${znode.version}, not ${version}` });
  }
}
