import type { NodeId } from "../../harness/core/ids.ts";
import type { JsonObject } from "../../harness/core/values/json.ts";
import type { Body } from "../../harness/node/message.ts";
import type { DiskContents, Env, Request } from "../../harness/node/program.ts";
import { RaftNode } from "../consensus/raft-kv/raft-node.ts";
import { RAFT_SETTINGS } from "../consensus/raft-kv/settings.ts";
import { Sessions } from "../kit/building-blocks/key-value/sessions.ts";
import { requestName } from "../kit/recent-requests.ts";

/** No snapshots, because the state is rebuilt from the log. */
const SETTINGS = {
  ...RAFT_SETTINGS.read({ "heartbeat-ms": "100" }),
  snapshotEvery: Number.POSITIVE_INFINITY,
};

/** The client name of commands that nodes propose themselves. */
const INTERNAL = "node";

/** The position of a command in the Raft log. */
export interface LogPosition {
  readonly index: number;
  readonly term: number;
}

/**
 * Replicates a deterministic state machine with an embedded raft-kv node. Every node applies every committed command
 * once per incarnation, in order. The owner passes start, messages and timers on.
 */
export class ReplicatedMachine<Command extends JsonObject> {
  readonly #env: Env;
  readonly #raft: RaftNode;
  readonly #apply: (command: Command, at: LogPosition) => Body;
  /** Ignores a delayed request once its client has sent a later one. */
  readonly #sessions = new Sessions();
  readonly #waiting = new Set<string>();
  #appliedIndex = 0;
  #proposalCount = 0;

  /** @param apply executes a command and returns the reply to its client. */
  constructor(env: Env, apply: (command: Command, at: LogPosition) => Body) {
    const { clock, disk, peers, random, self } = env;
    const inner: Env = {
      clock,
      peers,
      random,
      self,
      disk: {
        append: (file, record) => disk.append(file, record),
        overwrite: (file, records) => disk.overwrite(file, records),
        sync: (done) =>
          disk.sync(() => {
            done();
            this.#catchUp();
          }),
      },
      send: (to, body) => env.send(to, body),
      // Raft's errors are definite and name the leader. The reply to a committed command comes from `apply`.
      reply: (request, body) => {
        if (body.type === "error") this.#reply(request, body);
      },
      setTimer: (name, delayMs) => env.setTimer(name, delayMs),
      clearTimer: (name) => env.clearTimer(name),
      note: (event, detail) => env.note(`raft-${event}`, detail),
    };
    this.#env = env;
    this.#apply = apply;
    this.#raft = new RaftNode(inner, { settings: SETTINGS, bugs: new Set() });
  }

  get isLeader(): boolean {
    return this.#raft.state.role === "leader";
  }

  get term(): number {
    return this.#raft.state.term;
  }

  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  onStart(recovered: DiskContents): void {
    this.#raft.onStart(recovered);
  }

  onMessage(from: NodeId, body: Body): void {
    if (body.type !== "propose") this.#raft.onMessage(from, body);
    else if (this.isLeader) this.propose(body.command as Command);
    this.#catchUp();
  }

  onTimer(name: string): void {
    this.#raft.onTimer(name);
    this.#catchUp();
  }

  /** Appends a client's command, and replies once it is applied. A follower redirects the client to the leader. */
  submit(request: Request, command: Command): void {
    this.#waiting.add(requestName(request));
    this.#append(request.client, request.id, command);
  }

  /** Appends a node's own command. It can be lost or applied twice, so repeat it until the state shows its effect. */
  propose(command: Command): void {
    const { leader } = this.#raft.state;
    if (this.isLeader) this.#append(INTERNAL, ++this.#proposalCount, command);
    else if (leader !== null) this.#env.send(leader, { type: "propose", command });
  }

  #append(client: string, id: number, value: Command): void {
    this.#raft.onRequest({ client, id, body: { type: "write", key: "command", value } });
  }

  #catchUp(): void {
    const { log, state } = this.#raft;
    while (this.#appliedIndex < state.commitIndex) {
      const entry = log.at(++this.#appliedIndex);
      if (entry.command.op !== "write") continue;
      const { client, id, value } = entry.command;
      // Only `#append` writes to this log.
      const apply = (): Body => this.#apply(value as Command, entry);
      const reply = client === INTERNAL ? apply() : this.#sessions.once(client, id, apply);
      if (reply !== null) this.#reply({ client, id, body: reply }, reply);
    }
  }

  #reply(request: Request, body: Body): void {
    if (this.#waiting.delete(requestName(request))) this.#env.reply(request, body);
  }
}
