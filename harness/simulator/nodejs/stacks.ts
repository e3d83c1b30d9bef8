import type { SourceMap } from "node:module";
import { isAbsolute, join, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { packageRoot } from "../../node/compiled-entry.ts";

/** Ends the name under which transformed code is compiled, so that its frames can be recognized. */
export const COMPILED = "?compiled";

const COMPILED_FRAME = /((?:\/|[A-Z]:\\)[^\n()]*?)\?compiled:(\d+):(\d+)/g;
const FRAME = /^\s+at (?:async )?(?:.*? \()?(.+?:\d+:\d+)\)?$/;
const MAX_FRAMES = 200;

const sourceMaps = new Map<string, () => SourceMap>();

/** @param read returns a map whose sources are absolute paths. It is called only when a stack needs it. */
export function registerSourceMap(file: string, read: () => SourceMap): void {
  let map: SourceMap | undefined;
  sourceMaps.set(file, () => (map ??= read()));
}

/** Replaces each position in transformed code with the position in its source file. */
export function withSourcePositions(text: string): string {
  if (!text.includes(COMPILED)) return text;
  return text.replace(COMPILED_FRAME, (frame, file: string, line: string, column: string) => {
    const entry = sourceMaps
      .get(file)?.()
      .findEntry(Number(line) - 1, Number(column) - 1);
    if (entry === undefined || !("originalSource" in entry)) return frame;
    return `${entry.originalSource}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
  });
}

/** Maps a stack to the sources, and removes the frames of the simulator. */
export function userStack(text: string): string {
  return withSourcePositions(text)
    .split("\n")
    .filter((line) => {
      const place = FRAME.exec(line)?.[1];
      return (
        place === undefined || !(isOwn(place) || /^node:(vm|async_hooks)|^evalmachine/.test(place))
      );
    })
    .join("\n");
}

/**
 * The innermost line of user code on the current stack, such as `server.ts:12:5`, followed by the package through which
 * it made the call. Null if the stack has only frames of Node.js and Faultline.
 */
export function callerOf(): string | null {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = MAX_FRAMES;
  const { stack = "" } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  const places = withSourcePositions(stack)
    .split("\n")
    .map((line) => pathOf(FRAME.exec(line)?.[1] ?? ""))
    .filter((place) => isAbsolute(place) && !isOwn(place) && !place.includes(OWN_UNDICI));
  const [innermost] = places;
  if (innermost === undefined) return null;
  const user = places.find((place) => !place.includes(`${sep}node_modules${sep}`)) ?? innermost;
  return user === innermost ? short(user) : `${short(user)} (through ${short(innermost)})`;
}

const OWN_UNDICI = `${sep}node_modules${sep}undici${sep}`;
let ownFolders: readonly string[] | undefined;

function isOwn(place: string): boolean {
  ownFolders ??= ["dist", "harness"].map((folder) => join(packageRoot(), folder, sep));
  const path = pathOf(place);
  return ownFolders.some((folder) => path.startsWith(folder)) && !/fixtures|\.test\.ts/.test(path);
}

function pathOf(place: string): string {
  return place.startsWith("file://") ? fileURLToPath(place) : place;
}

function short(path: string): string {
  const near = relative(process.cwd(), path);
  return near.startsWith("..") ? path : near;
}
