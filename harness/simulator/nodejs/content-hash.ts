import { packageRoot } from "../../node/compiled-entry.ts";
import { wordOf } from "../engine/event-hash.ts";
import type { HashedContent, Segment } from "../engine/incarnation.ts";
import type { World } from "../engine/world.ts";

/** A stack frame on a line of its own or inside a JSON string. Frames differ between versions of Node.js. */
const FRAMES = /(?:\n|\\n) +at (?:[^\n\\"]|\\[^n])*/g;
/** The properties of a printed error start after its last frame, or after its message if no frame is shown. */
const PROPERTIES_START = / \{$/gm;
const UPGRADE = /\r\nupgrade: websocket\r\n/i;

/** Adds what one node sends, writes and prints to the hash of the run, except what depends on where the project is. */
export class ContentHash implements HashedContent {
  readonly #world: World;
  /** The folders that can appear in paths: the one that has `node_modules`, the project's, and Faultline's. */
  readonly #folders: RegExp;
  /** Finds the same folders faster, and also the frames of Node.js. */
  readonly #anyFolder: RegExp;
  readonly #webSockets = new Set<number>();

  constructor(world: World, folder: string) {
    const known = [folder, packageRoot()]
      .filter((path) => path.length > 1)
      .flatMap((path) => [path, encodeURI(path), Buffer.from(path).toString("latin1")])
      .sort((a, b) => b.length - a.length)
      .map((path) => `${path.replace(/[$()*+.?[\\\]^{|}]/g, "\\$&")}(?![\\w.-])`)
      .join("|");
    this.#world = world;
    this.#folders = new RegExp(`/[^\\s"'():]{0,300}/node_modules/|/node_modules/|${known}`, "g");
    this.#anyFolder = new RegExp(`/node_modules/|\\bat [^\\n]{0,200}\\bnode:|${known}`);
  }

  /** A WebSocket client masks its frames with random bytes from a pool that Node.js keeps between runs. */
  addSent({ connection, data, isFromOpener }: Segment): void {
    if (this.#webSockets.has(connection)) {
      this.#world.addToHash(data.length);
      return;
    }
    const text = data.toString("latin1");
    if (isFromOpener && text.startsWith("GET ") && UPGRADE.test(text))
      this.#webSockets.add(connection);
    this.#addBytes(text);
  }

  addWritten(data: Buffer): void {
    this.#addBytes(data.toString("latin1"));
  }

  addPrinted(text: string): void {
    const withoutFrames = text.replace(FRAMES, "").replace(PROPERTIES_START, "");
    const hasFolder = this.#anyFolder.test(withoutFrames);
    this.#world.addToHash(
      wordOf(hasFolder ? withoutFrames.replace(this.#folders, "") : withoutFrames),
    );
  }

  /** A real path or a stack would also change the lengths and checksums around it, so such data is left out. */
  #addBytes(text: string): void {
    if (!this.#anyFolder.test(text)) this.#world.addToHash(wordOf(text));
  }
}
