import { isAbsolute, join, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { packageRoot } from "../../node/compiled-entry.ts";

/** Ends the name under which transformed code is compiled, so that its frames can be recognized. */
export const COMPILED = "?compiled";

const POSITION = /((?:\/|[A-Z]:\\)[^\n():]*):(\d+):(\d+)/g;
const FRAME = /^\s+at (?:async )?(?:.*? \()?(.+?:\d+:\d+)\)?$/;
const MAX_FRAMES = 200;
const CAPTURED_FRAMES = 40;

/** Maps a line and a column, which count from 0, to a position such as `/app/main.ts:3:8`. */
export type Locate = (line: number, column: number) => string | null;

const locators = new Map<string, Locate>();
const knownPlaces = new Map<string, readonly Place[]>();

/** @param filename the name under which the code was compiled. */
export function registerPositions(filename: string, locate: Locate): void {
  locators.set(filename, locate);
  knownPlaces.clear();
}

/** Replaces each position in transformed code with the position in its source file. */
export function withSourcePositions(text: string): string {
  return text.replace(
    POSITION,
    (position, file: string, line: string, column: string) =>
      locators.get(file)?.(Number(line) - 1, Number(column) - 1) ?? position,
  );
}

/** @param column counts from 0. */
export function syntaxError(file: string, line: number, column: number, text: string): SyntaxError {
  return new SyntaxError(`${file}:${line}:${column + 1}: ${text}`);
}

/** Maps a stack to the sources, and removes the frames of the simulator. */
export function userStack(text: string): string {
  const isHidden = (line: string): boolean => {
    if (/^\s+at \w+\.next \(<anonymous>\)$/.test(line)) return true;
    const place = FRAME.exec(line)?.[1];
    return (
      place !== undefined && (isOwn(place) || /^node:(vm|async_hooks)|^evalmachine/.test(place))
    );
  };
  // The properties of an error start in the line of its last frame.
  return withSourcePositions(text).replace(
    /(?:^|\n)(.*?)( \{)?(?=\n|$)/g,
    (all, line, brace = "") => (isHidden(line) ? brace : all),
  );
}

/**
 * The innermost line of user code on the current stack, such as `server.ts:12:5`, followed by the package through which
 * it made the call. Null if the stack has only frames of Node.js and Faultline.
 */
export function callerOf(): string | null {
  return originOf([]).line;
}

/**
 * Like {@link callerOf}, with the name of the outermost package between that line and the call.
 * @param importers the positions of the import statements that are being evaluated, innermost first.
 */
export function originOf(importers: readonly string[]) {
  const { prepareStackTrace, stackTraceLimit } = Error;
  // The program may format stacks in its own way.
  Object.assign(Error, { prepareStackTrace: ownFormat, stackTraceLimit: MAX_FRAMES });
  const { stack = "" } = new Error();
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  const frames = withSourcePositions(stack).split("\n");
  const places = [
    ...frames.map((line) => pathOf(FRAME.exec(line)?.[1] ?? "")),
    ...importers,
  ].filter((place) => isAbsolute(place) && !isOwn(place) && !place.includes(OWN_UNDICI));
  const [innermost] = places;
  if (innermost === undefined) return { line: null, packageName: undefined };
  const at = places.findIndex((place) => !PACKAGE.test(place));
  const line =
    at <= 0 ? short(innermost) : `${short(places[at] ?? "")} (through ${short(innermost)})`;
  return {
    line,
    packageName: PACKAGE.exec(places.at(at === -1 ? -1 : Math.max(0, at - 1)) ?? "")?.[1],
  };
}

/** A line in a source file of the user or of a package. */
export interface Place {
  readonly file: string;
  readonly line: number;
  /** Undefined for the user's own code. */
  readonly packageName: string | undefined;
  /** True if the function waits in an `await`, and so is not really on the stack. */
  readonly isAwaiting: boolean;
}

/** Records the current stack. That is cheap, because V8 formats a stack only when it is read. */
export function captureStack(): Error {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = CAPTURED_FRAMES;
  const error = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return error;
}

/** The places of a stack from {@link captureStack}, innermost first, without those of Node.js and Faultline. */
export function placesOf(error: Error | null): readonly Place[] {
  if (error === null) return [];
  const { prepareStackTrace } = Error;
  Error.prepareStackTrace = (_, sites) =>
    sites.flatMap((site) => {
      const file = site.getFileName();
      if (!file || file.startsWith("node:")) return [];
      return placeAt(`${file}:${site.getLineNumber()}:${site.getColumnNumber()}`, site.isAsync());
    });
  const places: unknown = error.stack;
  Error.prepareStackTrace = prepareStackTrace;
  return Array.isArray(places) ? places : [];
}

/** The same for a stack in text form. */
export function placesIn(stack: string): readonly Place[] {
  return stack.split("\n").flatMap((line) => placeAt(FRAME.exec(line)?.[1] ?? "", false));
}

function placeAt(position: string, isAwaiting: boolean): readonly Place[] {
  const key = `${position} ${isAwaiting}`;
  const found = knownPlaces.get(key) ?? parsePlace(position, isAwaiting);
  knownPlaces.set(key, found);
  return found;
}

function parsePlace(position: string, isAwaiting: boolean): readonly Place[] {
  if (isOwn(position) || position.includes(OWN_UNDICI)) return [];
  const [, file = "", line] = /^(.*):(\d+):\d+$/.exec(withSourcePositions(pathOf(position))) ?? [];
  if (!isAbsolute(file)) return [];
  return [{ file, line: Number(line), packageName: PACKAGE.exec(file)?.[1], isAwaiting }];
}

const ownFormat = Error.prepareStackTrace;
const PACKAGE = /.*[\\/]node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/;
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
