import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inspect } from "node:util";
import { oneLine } from "../../core/text/visible.ts";
import { packageRoot } from "../../node/compiled-entry.ts";

// Client libraries throw from their own timers and sockets, where no call of Faultline can catch the error.

const FILE = "client-error.txt";
const FRAME = /^\s+at (?:.*?\(|async )?((?:file:|\/).*?:\d+):\d+\)?$/gm;
const PACKAGE = /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)\//;

/** Describes an uncaught error or unhandled rejection in one line, with the library or file that it came from. */
export function uncaughtText(thrown: unknown): string {
  const places = placesOf(thrown).filter((place) => !isFaultline(place));
  const error = oneLine(thrown instanceof Error ? String(thrown) : inspect(thrown), 300);
  const [place] = places;
  if (place === undefined) return `Uncaught error in a client or its library: ${error}`;
  // The outermost package is the one that the user chose. The others are its dependencies.
  const names = new Set(places.flatMap((it) => PACKAGE.exec(it)?.[1] ?? []).toReversed());
  const source = PACKAGE.test(place) ? `the library ${[...names].join(" > ")}` : "your code";
  return `Uncaught error in ${source}: ${error} (${place})`;
}

/** Whether the stack trace has only Faultline's own code. */
export function isInternalError(thrown: unknown): boolean {
  const places = placesOf(thrown);
  return places.length > 0 && places.every(isFaultline);
}

/** Keeps the first uncaught error of clients that run in the process of a node, for the controller to print. */
export function writeClientError(nodeFolder: string, text: string): void {
  try {
    writeFileSync(join(nodeFolder, FILE), `${text}\n`, { flag: "wx" });
  } catch {
    // The node's log has every error.
  }
}

/** Null if the node's clients had no uncaught error. */
export function readClientError(nodeFolder: string): string | null {
  try {
    return readFileSync(join(nodeFolder, FILE), "utf8").trimEnd();
  } catch {
    return null;
  }
}

/** The `file:line` of each stack frame outside Node.js itself, innermost first. */
function placesOf(thrown: unknown): readonly string[] {
  if (!(thrown instanceof Error)) return [];
  // A socket's error has no frame of the library. If it was an `error` event without a listener, Node.js attaches an
  // undocumented function that adds the frames of the `emit` call.
  const key = Object.getOwnPropertySymbols(thrown).find(
    ({ description }) => description === "kEnhanceStackBeforeInspector",
  );
  const withEmitter: unknown = key && Reflect.get(thrown, key);
  const stack = String(typeof withEmitter === "function" ? withEmitter() : thrown.stack);
  return [...stack.matchAll(FRAME)].map(([, place = ""]) =>
    place.startsWith("file://") ? decodeURI(place.slice("file://".length)) : place,
  );
}

function isFaultline(place: string): boolean {
  return ["dist/", "harness/"].some((folder) => place.startsWith(join(packageRoot(), folder)));
}
