import type { Incident } from "../../core/history/notes.ts";
import { withoutValues } from "../../core/verdicts/failure-groups.ts";

/** The first line of a printed error. Its causes are indented further. */
const ERROR = /^ {0,2}\[?([\w$]*(?:[Ee]rror|Exception)(?: \[\w+\])?(?::.*?)?)(?:\] \{)?$/;
const FRAME = /^\s+at (?:.*\()?(?!node:)(\S*[\\/][^()]+:\d+):\d+\)?(?: \{)?$/;
const IN_PACKAGE = /.*[\\/]node_modules[\\/]/;

/**
 * Names a crash by its uncaught error, or else the last error that the node printed, and by the innermost line of the
 * program's own code on that error's stack, or else of a package. Without an error, the name says how the node ended.
 */
export function crashGroup({ how, message, uncaught }: Incident): string {
  const lines = message.split("\n").slice(1);
  const start = uncaught?.replace(/^[\w$]+: /, "").slice(0, 60);
  const at = lines.findLastIndex((line) => (start ? line.includes(start) : ERROR.test(line)));
  const error = uncaught ?? ERROR.exec(lines[at] ?? "")?.[1];
  if (error === undefined) return how ?? "no error";
  // The start of a long error may have been cut off.
  const places = lines.slice(Math.max(0, at)).flatMap((line) => FRAME.exec(line)?.[1] ?? []);
  const own = places.find((place) => !IN_PACKAGE.test(place));
  // The name must not depend on the folder of the checkout.
  const site = own?.replace(/.*[\\/]/, "") ?? places[0]?.replace(IN_PACKAGE, "");
  return `${withoutValues(error)}${site === undefined ? "" : ` at ${site}`}`;
}
