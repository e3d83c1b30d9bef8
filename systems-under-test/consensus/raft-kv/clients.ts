import { assertNever } from "../../../harness/core/assert.ts";
import type { Body } from "../../../harness/node/message.ts";
import type { Request } from "../../../harness/node/program.ts";
import type { Command } from "./entry.ts";
import type { LeadershipTransfer } from "./leadership-transfer.ts";
import type { Membership } from "./membership.ts";
import type { PendingChanges } from "./pending.ts";
import type { Reads } from "./reads.ts";
import { type ParsedRequest, parseRequest } from "./requests.ts";
import type { Raft } from "./state.ts";

interface Parts {
  readonly pending: PendingChanges;
  readonly reads: Reads;
  readonly membership: Membership;
  readonly handover: LeadershipTransfer;
  /** Called when a new entry is durable on this node. */
  readonly onProgress: () => void;
}

type LeaderRequest = Exclude<ParsedRequest, { kind: "refused" | "members" | "replica" }>;

/** Handles client requests. */
export class Clients {
  readonly #raft: Raft;
  readonly #parts: Parts;

  constructor(raft: Raft, parts: Parts) {
    this.#raft = raft;
    this.#parts = parts;
  }

  onRequest(request: Request): void {
    const { env, log, state } = this.#raft;
    const parsed = parseRequest(request);
    if (parsed.kind === "refused") {
      env.reply(request, parsed.reply);
    } else if (parsed.kind === "members") {
      const { next, voters } = log.configuration;
      const { leader } = state;
      env.reply(request, { type: "raft.members_ok", members: voters, next, leader });
    } else if (parsed.kind === "replica") {
      const isMember = log.configuration.voters.includes(env.self);
      const value = parsed.keys.map((key) => isMember && this.#parts.reads.local(key));
      env.reply(request, { type: "readReplica_ok", value });
    } else if (this.#parts.pending.has(request)) {
      env.note("request-repeated", { client: request.client });
    } else if (!state.leadership) {
      env.reply(request, this.#notLeader());
    } else {
      this.#serve(request, parsed);
    }
  }

  #serve(request: Request, parsed: LeaderRequest): void {
    const { handover, membership, reads } = this.#parts;
    switch (parsed.kind) {
      case "read":
        reads.add(request, parsed.key);
        break;
      case "change":
        this.#propose(request, parsed.command);
        break;
      case "change-members":
        membership.begin(request, parsed);
        break;
      case "transfer":
        handover.begin(request, parsed.to);
        break;
      default:
        assertNever(parsed);
    }
  }

  #propose(request: Request, command: Command): void {
    const { bugs, env, log, state, storage } = this.#raft;
    const { handover, onProgress, pending } = this.#parts;
    if (handover.inProgress) {
      const text = "a leadership transfer is in progress";
      env.reply(request, { type: "error", code: 11, text });
      return;
    }
    const entry = { index: log.lastIndex + 1, term: state.term, command };
    storage.append([entry]);
    if (bugs.has("ack-before-commit") && command.op === "write") {
      storage.whenDurable(() => env.reply(request, { type: "write_ok" }));
    } else {
      pending.add(entry, request);
    }
    storage.whenDurable(onProgress);
  }

  #notLeader(): Body {
    const { self } = this.#raft.env;
    const { leader } = this.#raft.state;
    const text = leader ? `${self} is not the leader, ${leader} is` : `${self} has no leader`;
    return { type: "error", code: 11, text, ...(leader ? { leader } : {}) };
  }
}
