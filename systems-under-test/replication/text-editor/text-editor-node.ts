import type { NodeId } from "../../../harness/core/ids.ts";
import { canonicalJson } from "../../../harness/core/values/json.ts";
import type { Body } from "../../../harness/node/message.ts";
import type {
  DiskContents,
  Env,
  NodeProgram,
  NodeView,
  Request,
  TimerName,
} from "../../../harness/node/program.ts";
import { DurableWrites } from "../../kit/durable-writes.ts";
import { Peers } from "../../kit/peers.ts";
import { readRecords } from "../../kit/read-records.ts";
import { type Document, indexFor, textOf } from "./document.ts";
import { JupiterDocument } from "./jupiter.ts";
import { Links } from "./links.ts";
import {
  commandSchema,
  type Edit,
  type Input,
  inputSchema,
  type Message,
  messageSchema,
} from "./messages.ts";
import { RgaDocument } from "./rga.ts";
import type { TextEditorSetup } from "./settings.ts";

const FILE = "inputs";
const SERVER = "n1";

/** One user's editor. It applies edits at once, and exchanges them with other nodes in the background. */
export class TextEditorNode implements NodeProgram {
  /** Exposed for invariants. */
  readonly documents = new Map<string, Document>();
  readonly #env: Env;
  readonly #setup: TextEditorSetup;
  readonly #neighbors: readonly NodeId[];
  readonly #durable: DurableWrites;
  readonly #links: Links;
  readonly #peers: Peers<Message>;
  /** The number of edits received from each neighbor. */
  readonly #received = new Map<NodeId, number>();

  constructor(env: Env, setup: TextEditorSetup) {
    const { algorithm, lagMs } = setup.settings;
    this.#env = env;
    this.#setup = setup;
    this.#neighbors = algorithm === "rga" || env.self === SERVER ? env.peers : [SERVER];
    this.#durable = new DurableWrites(env, false);
    this.#links = new Links(env, this.#neighbors, lagMs);
    this.#peers = new Peers<Message>(env, messageSchema, {
      edits: (from, { after, edits }) => this.#onEdits(from, after, edits),
      resend: (from, { received }) => this.#links.sendFrom(from, received),
    });
  }

  /** Whether a power loss would leave the documents as they are. */
  get isDurable(): boolean {
    return this.#durable.durableVersion === this.#durable.version;
  }

  onStart(recovered: DiskContents): void {
    // After a process crash, the recovered records may not be synced yet.
    this.#durable.add();
    for (const input of readRecords("text-editor", recovered, FILE, inputSchema))
      this.#apply(input);
    this.#durable.whenDurable(() => this.#links.start());
  }

  onMessage(from: NodeId, body: Body): void {
    this.#peers.receive(from, body);
  }

  onRequest(request: Request): void {
    const reply = this.#execute(request.body);
    this.#durable.whenDurable(() => this.#env.reply(request, reply));
  }

  onTimer(name: TimerName): void {
    this.#links.sendFrom(name);
  }

  inspect(): NodeView {
    const isServer = this.#setup.settings.algorithm === "jupiter" && this.#env.self === SERVER;
    return { role: isServer ? "server" : "editor", leader: false };
  }

  #execute(body: Body): Body {
    const { type } = body;
    if (type !== "read" && type !== "insert" && type !== "delete") {
      const text = `text-editor does not support '${type}' requests; use read, insert or delete`;
      return { type: "error", code: 10, text };
    }
    const command = type === "read" ? null : commandSchema.safeParse(body).data;
    if (body.key === undefined || command === undefined) {
      const text = `a request needs a 'key', an edit needs an integer 'character', and an insert needs a 'position' of 0 or more`;
      return { type: "error", code: 12, text };
    }
    const key = canonicalJson(body.key);
    const { cells } = this.#document(key);
    const isApplicable = command !== null && indexFor(cells, command) >= 0;
    if (isApplicable) this.#store({ key, command });
    const found = type === "delete" ? { found: isApplicable } : {};
    return { type: `${type}_ok`, value: textOf(cells), ...found };
  }

  #onEdits(from: NodeId, after: number, edits: readonly Edit[]): void {
    const received = this.#received.get(from) ?? 0;
    if (after > received) this.#peers.send(from, { type: "resend", received });
    else for (const edit of edits.slice(received - after)) this.#store({ from, edit });
  }

  #store(input: Input): void {
    this.#env.disk.append(FILE, input);
    this.#durable.add();
    this.#apply(input);
  }

  #apply(input: Input): void {
    if ("command" in input) {
      this.#document(input.key).execute(input.command);
      return;
    }
    const { edit, from } = input;
    this.#received.set(from, (this.#received.get(from) ?? 0) + 1);
    this.#document(edit.key).receive(from, edit);
  }

  #document(key: string): Document {
    const known = this.documents.get(key);
    if (known) return known;
    const { bugs, settings } = this.#setup;
    const Algorithm = settings.algorithm === "rga" ? RgaDocument : JupiterDocument;
    // An edit leaves the node only when its causes are durable, so that recovery produces the same edit again.
    const document = new Algorithm(key, this.#env.self, this.#neighbors, bugs, (to, edit) =>
      this.#durable.whenDurable(() => this.#links.add(to, edit)),
    );
    this.documents.set(key, document);
    return document;
  }
}
