import type { NodeId } from "../core/ids.ts";
import type { Random } from "../core/random.ts";
import type { Cancel } from "../core/time/clock.ts";
import type { JsonObject } from "../core/values/json.ts";
import { copyJson } from "./copy-json.ts";
import type { HostControls } from "./host-controls.ts";
import type { Body, Message } from "./message.ts";
import type {
  DiskContents,
  Env,
  NodeClock,
  NodeProgram,
  ProgramFactory,
  ProgramOptions,
  Request,
  TimerName,
} from "./program.ts";
import type { RecordStore } from "./record-store.ts";

/** The services that a host provides to the runtime. Their implementations differ between hosts. */
export interface HostPorts {
  readonly clock: NodeClock;
  readonly random: Random;
  readonly store: RecordStore<unknown>;
  /** Handles control requests. Omitted if the controller can access the host's clock and disk directly. */
  readonly controls?: Pick<HostControls, "answer">;
  startTimer(delayMs: number, run: () => void): Cancel;
  /** Sends one handler's messages, in order. Never called with an empty list. */
  flush(outputs: readonly Output[]): void;
  note(event: string, detail: JsonObject): void;
  /** Called if a handler throws or one of its writes fails. The runtime stops, and the host must terminate the node. */
  crash(thrown: unknown): void;
}

/** An outgoing message. It is a snapshot, so later changes to the program's objects do not affect it. */
export class Output {
  readonly message: Message;

  /** @param body a private copy of the message body. */
  constructor(src: NodeId, dest: string, body: Body) {
    this.message = { src, dest, body };
  }

  get dest(): string {
    return this.message.dest;
  }

  /** The whole message as JSON, without a newline. */
  get line(): string {
    return JSON.stringify(this.message);
  }
}

type Writable<T> = { -readonly [K in keyof T]: T[K] };

export interface Identity {
  readonly self: NodeId;
  readonly peers: readonly NodeId[];
}

/**
 * Runs one incarnation of a node program. All hosts share this code. A handler's messages and disk writes take effect
 * together when it returns. If it throws, they are all discarded.
 */
export class NodeRuntime {
  readonly #identity: Identity;
  readonly #ports: HostPorts;
  readonly #nodes: ReadonlySet<string>;
  readonly #env: Env;
  readonly #timers = new Map<TimerName, Cancel>();
  #program: NodeProgram | undefined;
  /**
   * The current handler's messages and writes. Created lazily: `[x]` takes a tenth of the memory of `[]` plus a push.
   */
  #outputs: Output[] | null = null;
  #writes: (() => void)[] | null = null;
  #crashed = false;
  #inHandler = false;

  constructor(identity: Identity, ports: HostPorts) {
    this.#identity = identity;
    this.#ports = ports;
    this.#nodes = new Set([identity.self, ...identity.peers]);
    this.#env = this.#createEnv();
  }

  /** Creates the program, starts it with `recovered`, and replies to `init`. */
  start(
    createProgram: ProgramFactory,
    options: ProgramOptions,
    recovered: DiskContents,
    init: Request,
  ): void {
    this.#run(() => {
      this.#env.reply(init, { type: "init_ok" });
      this.#program = createProgram(this.#env, options);
      this.#program.onStart(recovered);
    }, init);
  }

  /** Dispatches a message to the program's handler, or handles it here if it is a request for the host. */
  readonly deliver = (message: Message): void => {
    const { src } = message;
    if (this.#nodes.has(src) || !src.startsWith("c")) this.#run(onMessage, message);
    else this.#run(this.#onRequest, message);
  };

  readonly #onRequest = (program: NodeProgram, { src, body }: Message): void => {
    const id = body.msg_id;
    if (typeof id !== "number") {
      this.#ports.note("request-without-msg_id", { client: src, type: body.type });
      return;
    }
    const request = { client: src, id, body };
    const answer = this.#handleHostRequest(program, body);
    if (answer) this.#env.reply(request, answer);
    else program.onRequest(request);
  };

  /** Handles a request for the host. Returns null for any other request, which goes to the program. */
  #handleHostRequest(program: NodeProgram, request: Body): Body | null {
    switch (request.type) {
      case "init":
        return ALREADY_STARTED;
      case "faultline.inspect":
        return { type: "faultline.inspect_ok", view: program.inspect() };
      default:
        return this.#ports.controls?.answer(request) ?? null;
    }
  }

  /**
   * Runs one handler to completion, then applies its writes and sends its messages. Handlers receive their event as
   * `argument`, which avoids allocating a closure for every simulated event.
   */
  #run<A>(handler: (program: NodeProgram, argument: A) => void, argument: A): void {
    if (this.#crashed) return;
    this.#inHandler = true;
    try {
      handler(this.#program as NodeProgram, argument);
      if (this.#writes !== null) this.#write(this.#writes);
    } catch (thrown) {
      this.#crashed = true;
      for (const cancel of this.#timers.values()) cancel();
      this.#ports.crash(thrown);
      return;
    } finally {
      this.#inHandler = false;
    }
    const outputs = this.#outputs;
    if (outputs === null) return;
    this.#outputs = null;
    this.#ports.flush(outputs);
  }

  #write(writes: readonly (() => void)[]): void {
    this.#writes = null;
    for (const write of writes) write();
  }

  #createEnv(): Env {
    const { self, peers } = this.#identity;
    const { clock, random, store, note } = this.#ports;
    return {
      self,
      peers,
      clock,
      random: this.#guardRandom(random),
      disk: {
        append: (file, record) => {
          this.#expectHandler("disk.append");
          const encoded = store.encode(record);
          this.#addWrite(() => store.append(file, encoded));
        },
        overwrite: (file, records) => {
          this.#expectHandler("disk.overwrite");
          const encoded = records.map((record) => store.encode(record));
          this.#addWrite(() => store.overwrite(file, encoded));
        },
        sync: (done) => {
          this.#expectHandler("disk.sync");
          this.#addWrite(() => store.sync(() => this.#run(callBack, done)));
        },
      },
      send: (to, body) => {
        this.#expectHandler("send");
        this.#emit(to, copyJson(body));
      },
      reply: (request, body) => {
        this.#expectHandler("reply");
        const reply: Writable<Body> = copyJson(body);
        reply.in_reply_to = request.id;
        this.#emit(request.client, reply);
      },
      setTimer: (name, delayMs) => {
        this.#expectHandler("setTimer");
        this.#setTimer(name, delayMs);
      },
      clearTimer: (name) => {
        this.#expectHandler("clearTimer");
        this.#clearTimer(name);
      },
      note: (event, detail = {}) => {
        this.#expectHandler("note");
        note(event, detail);
      },
    };
  }

  #guardRandom(random: Random): Random {
    const guarded = (): Random => {
      this.#expectHandler("random");
      return random;
    };
    return {
      below: (limit) => guarded().below(limit),
      between: (low, high) => guarded().between(low, high),
      chance: (numerator, denominator) => guarded().chance(numerator, denominator),
      pick: (list) => guarded().pick(list),
      shuffle: (list) => guarded().shuffle(list),
    };
  }

  /**
   * Rejects calls from outside a handler, such as after an `await`, because they would not belong to any event. Reading
   * the clock is exempt: it has no side effects, and `inspect` also runs outside handlers.
   */
  #expectHandler(call: string): void {
    if (this.#inHandler) return;
    throw new Error(
      `${this.#identity.self} used env.${call} outside of a handler. Handlers run to completion, so a node program cannot use promises.`,
    );
  }

  #emit(dest: string, body: Body): void {
    const output = new Output(this.#identity.self, dest, body);
    if (this.#outputs === null) this.#outputs = [output];
    else this.#outputs.push(output);
  }

  #addWrite(write: () => void): void {
    if (this.#writes === null) this.#writes = [write];
    else this.#writes.push(write);
  }

  #setTimer(name: TimerName, delayMs: number): void {
    if (!(delayMs >= 0 && delayMs <= MAX_DELAY_MS))
      throw new Error(
        `Timer '${name}' has an invalid delay of ${delayMs} ms. Use 0 to ${MAX_DELAY_MS} ms.`,
      );
    // Most timers are reset repeatedly, so keep the map entry rather than deleting it.
    this.#timers.get(name)?.();
    const cancel = this.#ports.startTimer(delayMs, () => {
      if (this.#timers.get(name) !== cancel) return;
      this.#timers.delete(name);
      this.#run(onTimer, name);
    });
    this.#timers.set(name, cancel);
  }

  #clearTimer(name: TimerName): void {
    this.#timers.get(name)?.();
    this.#timers.delete(name);
  }
}

function onMessage(program: NodeProgram, { src, body }: Message): void {
  program.onMessage(src, body);
}

function onTimer(program: NodeProgram, name: TimerName): void {
  program.onTimer(name);
}

function callBack(_: NodeProgram, done: () => void): void {
  done();
}

/** The longest delay that setTimeout supports. */
const MAX_DELAY_MS = 2 ** 31 - 1;

const ALREADY_STARTED: Body = {
  type: "error",
  code: 12,
  text: "This node is already initialized.",
};
