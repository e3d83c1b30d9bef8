import type { NodeId } from "../../../harness/core/ids.ts";
import type { Body } from "../../../harness/node/message.ts";
import type {
  DiskContents,
  Env,
  NodeProgram,
  NodeView,
  Request,
  TimerName,
} from "../../../harness/node/program.ts";
import type { Setup } from "../../kit/program-system.ts";
import type { PbftBug } from "./bugs.ts";
import { forgedBatch, forgedChanges, forgedReply, forgedState } from "./forgeries.ts";
import { type Batch, type PeerMessage, peerMessageSchema } from "./messages.ts";
import { PbftNode } from "./pbft-node.ts";
import type { PbftSettings } from "./settings.ts";
import { digestOf, signatureOf } from "./signatures.ts";

/** The number of sent messages and batches that are kept for replay. */
const REMEMBERED = 64;

/**
 * A Byzantine node. It runs an honest node internally and tampers with its output: it equivocates, forges results,
 * drops messages and replays old ones. It never forges another node's signature.
 */
export class ByzantinePbftNode implements NodeProgram {
  readonly #env: Env;
  readonly #node: PbftNode;
  readonly #batches: Batch[] = [];
  readonly #sent: Body[] = [];
  /** The digest that each node voted for, by sequence number and node. */
  readonly #votes = new Map<string, number>();
  /** The latest client request, rewritten as a read. */
  #lastRequest: Batch = [];
  #lies = 0;

  constructor(env: Env, setup: Setup<PbftSettings, PbftBug>) {
    this.#env = env;
    this.#node = new PbftNode(
      {
        ...env,
        send: (to, body) => this.#send(to, body),
        reply: (request, body) => this.#reply(request, body),
      },
      setup,
    );
  }

  onStart(recovered: DiskContents): void {
    this.#node.onStart(recovered);
  }

  onMessage(from: NodeId, body: Body): void {
    if (body.type === "prepare") this.#votes.set(`${body.seq} ${from}`, Number(body.digest));
    // Answer a status message with a batch that was never committed.
    if (body.type === "status") {
      const first = Number(body.next);
      this.#sendForged(from, {
        type: "executed",
        first,
        batches: [forgedBatch(this.#lastRequest)],
      });
      // Also send a forged state, as if the other nodes were already ahead.
      this.#sendForged(from, forgedState(this.#node.execution, first + 1));
    }
    this.#node.onMessage(from, body);
  }

  onRequest(request: Request): void {
    const { body, client, id } = request;
    this.#lastRequest = [{ op: "read", client, id, key: body.key ?? null }];
    this.#node.onRequest(request);
  }

  onTimer(name: TimerName): void {
    this.#node.onTimer(name);
  }

  inspect(): NodeView {
    const { leader, ...view } = this.#node.inspect();
    return { ...view, role: "liar", leader, lies: this.#lies };
  }

  #send(to: NodeId, body: Body): void {
    const { random } = this.#env;
    const old = this.#sent.length > 0 && random.chance(1, 8) ? random.pick(this.#sent) : null;
    if (old) this.#sendForged(to, old);
    if (random.chance(1, 16)) {
      this.#lies++;
      return;
    }
    this.#sent.push(body);
    if (this.#sent.length > REMEMBERED) this.#sent.shift();
    const message = peerMessageSchema.safeParse(body).data;
    const forged = message && random.chance(3, 4) ? this.#forged(to, message) : null;
    if (forged) this.#sendForged(to, forged);
    else this.#env.send(to, body);
  }

  #sendForged(to: NodeId, body: Body): void {
    this.#lies++;
    this.#env.send(to, body);
  }

  /** Returns null if forging this message would achieve nothing. */
  #forged(to: NodeId, message: PeerMessage): Body | null {
    const { self } = this.#env;
    switch (message.type) {
      case "pre_prepare": {
        // Equivocate: half of the nodes get a different batch of real client requests.
        this.#batches.push(message.batch);
        if (this.#batches.length > REMEMBERED) this.#batches.shift();
        const batch = this.#batches[message.seq % this.#batches.length] as Batch;
        if ((Number(to.slice(1)) - Number(self.slice(1))) % 2 === 0) return null;
        const { seq, view } = message;
        return { ...message, batch, signature: signatureOf(self, view, seq, digestOf(batch)) };
      }
      case "prepare":
      case "commit": {
        // Agree with whatever the recipient voted for.
        const { seq, view } = message;
        const digest = this.#votes.get(`${seq} ${to}`);
        if (digest === undefined || digest === message.digest) return null;
        return { ...message, digest, signature: signatureOf(self, view, seq, digest) };
      }
      case "checkpoint": {
        const digest = message.digest + 1;
        return { ...message, digest, signature: signatureOf(self, message.seq, digest) };
      }
      case "view_change": {
        // A node accepts the second message only if it skips the signature check.
        const [concealing, inventing] = forgedChanges(message.change, this.#lastRequest);
        this.#sendForged(to, concealing);
        return inventing;
      }
      // Suspect the primary, so that one honest node's timeout is enough to force a view change.
      case "status":
        return this.#node.inspect().leader ? null : { type: "suspect", view: message.view };
      default:
        return null;
    }
  }

  #reply(request: Request, body: Body): void {
    this.#lies++;
    this.#env.reply(request, forgedReply(body));
  }
}
