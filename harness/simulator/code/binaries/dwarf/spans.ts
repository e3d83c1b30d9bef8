import type { SourceLine, Span } from "../function-sites.ts";
import type { InlinedCall } from "./inlined-calls.ts";
import type { FunctionName, SourceFile } from "./libraries.ts";
import type { Row } from "./line-table.ts";

export interface Names {
  readonly fileOf: (index: number) => SourceFile;
  /** Null stands for the function that contains all the rows. */
  readonly functionOf: (call: InlinedCall | null) => FunctionName;
}

/** A position in the function that `call` has called. */
interface Frame {
  readonly file: SourceFile;
  readonly line: number;
  readonly call: InlinedCall | null;
}

/** Attributes each row of a function to a line outside the standard library. A row without one keeps the previous line. */
export function spansOf(
  rows: readonly Row[],
  calls: readonly (InlinedCall | null)[],
  names: Names,
): Span[] {
  const isUserFunction = rows[0] && names.fileOf(rows[0].file).origin !== "library";
  let source: SourceLine | null = null;
  return rows.map((row, index) => {
    const frames = framesOf(row, calls[index] ?? null, names);
    const shown = shownFrameOf(frames);
    const frame = shown < 0 ? null : frames[shown];
    let startsLine: Span["startsLine"] = "never";
    // The destructor of a canceled future repeats the lines of its async function.
    if (frame && names.functionOf(frame.call).isDrop) source = null;
    else if (frame && frame.line > 0) {
      source = sourceOf(frame, names);
      startsLine = shown === 0 && row.isStatement ? "always" : "if new";
    } else if (!frame && !isUserFunction) source = null;
    return {
      start: row.start,
      source,
      startsLine,
      operation: operationIn(frames, shown, names),
      isStallable: true,
    };
  });
}

/** Innermost first. */
function framesOf(row: Row, innermost: InlinedCall | null, { fileOf }: Names): Frame[] {
  const frames = [{ file: fileOf(row.file), line: row.line, call: innermost }];
  for (let call = innermost; call; call = call.caller)
    frames.push({ file: fileOf(call.file), line: call.line, call: call.caller });
  return frames;
}

/** A dependency's inlined lock belongs to the user's line, as the standard library's does. */
function shownFrameOf(frames: readonly Frame[]): number {
  const own = frames.findIndex((it) => it.file.origin === "own");
  if (frames.some((it, index) => index < own && it.file.isSync)) return own;
  return frames.findIndex((it) => it.file.origin !== "library");
}

function sourceOf({ file, line, call }: Frame, { functionOf }: Names): SourceLine {
  // GCC's ranges of inlined code can include a row of the caller.
  let named = call;
  while (named && (functionOf(named).isStandard || !functionOf(named).name)) named = named.caller;
  return { file: file.path, line, function: functionOf(named).name, isOwn: file.origin === "own" };
}

/** The outermost operation inside the shown frame. */
function operationIn(
  frames: readonly Frame[],
  shown: number,
  { functionOf }: Names,
): string | null {
  if (shown <= 0 || !frames.some((it) => it.file.isSync || it.file.countsReferences)) return "";
  let operation = "";
  for (const { file, call } of frames.slice(0, shown)) {
    if (file.countsReferences) return null;
    operation = functionOf(call)[file.isSync ? "operationIfSync" : "operation"] || operation;
  }
  return operation;
}
