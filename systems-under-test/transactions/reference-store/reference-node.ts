import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";
import { type Body, errorReply } from "../../../harness/node/message.ts";
import type {
  DiskContents,
  Env,
  NodeProgram,
  NodeView,
  Request,
  TimerName,
} from "../../../harness/node/program.ts";
import { parseTransaction } from "../../kit/building-blocks/transaction-operations.ts";
import { Peers } from "../../kit/peers.ts";
import type { Setup } from "../../kit/program-system.ts";
import { readRecords } from "../../kit/read-records.ts";
import { RecentRequests, requestName } from "../../kit/recent-requests.ts";
import type { ReferenceBug } from "./bugs.ts";
import { recordSchema } from "./committed.ts";
import type { ReferenceSettings } from "./settings.ts";
import { type Progress, Store } from "./store.ts";
import type { Transaction } from "./transaction.ts";

const FILE = "commits";

const body = z.looseObject({ type: z.string() }).transform((it) => it as Body);

const peerMessageSchema = z.discriminatedUnion("type", [
  /** A client request, forwarded to the node that has the store. */
  z.object({ type: z.literal("forward"), client: z.string(), id: z.number(), body }),
  /** The reply to relay to the client. */
  z.object({ type: z.literal("answer"), client: z.string(), id: z.number(), body }),
]);

type PeerMessage = Readonly<z.infer<typeof peerMessageSchema>>;

/** A client request and the node that forwarded it, or null if it came directly. */
interface Origin {
  readonly request: Request;
  readonly relay: NodeId | null;
}

/**
 * The first node has the store, and the others forward requests to it. A transaction runs one micro-operation at a time
 * with random pauses, so that transactions interleave. The reply is sent once everything that it saw is durable.
 */
export class ReferenceNode implements NodeProgram {
  readonly #env: Env;
  readonly #stepMs: number;
  readonly #store: Store;
  readonly #home: NodeId;
  readonly #peers: Peers<PeerMessage>;
  /** Includes requests from before a restart. */
  readonly #requests = new RecentRequests();
  /** The transactions in progress, by timer name. */
  readonly #open = new Map<
    TimerName,
    { readonly asker: Origin; readonly transaction: Transaction }
  >();

  constructor(env: Env, { bugs, settings }: Setup<ReferenceSettings, ReferenceBug>) {
    this.#env = env;
    this.#stepMs = settings.stepMs;
    this.#store = new Store(settings, bugs);
    this.#home = [env.self, ...env.peers].sort()[0] as NodeId;
    this.#peers = new Peers(env, peerMessageSchema, {
      forward: (relay, request) => this.#begin({ request, relay }),
      answer: (_, request) => env.reply(request, request.body),
    });
  }

  onStart(recovered: DiskContents): void {
    for (const record of readRecords("reference-store", recovered, FILE, recordSchema)) {
      if ("begun" in record) this.#requests.isRepeated(record.begun);
      else this.#store.committed.add(record);
    }
  }

  onRequest(request: Request): void {
    const { client, id, body } = request;
    if (this.#home === this.#env.self) this.#begin({ request, relay: null });
    else this.#env.send(this.#home, { type: "forward", client, id, body });
  }

  onMessage(from: NodeId, body: Body): void {
    this.#peers.receive(from, body);
  }

  onTimer(name: TimerName): void {
    const open = this.#open.get(name);
    if (open === undefined) return;
    const { asker, transaction } = open;
    const progress = this.#store.step(transaction);
    for (const commit of progress.commits) this.#env.disk.append(FILE, { ...commit });
    if (progress.kind === "open") {
      this.#env.setTimer(name, this.#env.random.between(0, this.#stepMs));
      return;
    }
    this.#open.delete(name);
    const reply = replyTo(progress, transaction);
    this.#env.disk.sync(() => this.#reply(asker, reply));
  }

  inspect(): NodeView {
    const hasStore = this.#home === this.#env.self;
    return {
      role: hasStore ? "store" : "relay",
      leader: hasStore,
      commits: this.#store.committed.count,
      open: this.#open.size,
    };
  }

  #begin(asker: Origin): void {
    const { request } = asker;
    const name = requestName(request);
    if (this.#requests.isRepeated(name)) return;
    // This record precedes the transaction's writes, so a request is not executed again after a crash.
    this.#env.disk.append(FILE, { begun: name });
    const parsed = parseTransaction(request.body);
    if ("refused" in parsed) {
      this.#reply(asker, parsed.refused);
      return;
    }
    const transaction = this.#store.begin(request, parsed.operations, this.#env.random);
    const timer = `transaction-${transaction.number}`;
    this.#open.set(timer, { asker, transaction });
    this.#env.setTimer(timer, this.#env.random.between(0, this.#stepMs));
  }

  #reply({ relay, request }: Origin, reply: Body): void {
    const { client, id } = request;
    if (relay === null) this.#env.reply(request, reply);
    else this.#env.send(relay, { type: "answer", client, id, body: reply });
  }
}

function replyTo(progress: Progress, { results }: Transaction): Body {
  if (progress.kind === "aborted") return errorReply(progress.why.code, progress.why.text);
  return { type: "txn_ok", txn: results };
}
