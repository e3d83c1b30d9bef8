import { withoutValues } from "../../core/verdicts/failure-groups.ts";

/** The first line of a printed error. Its causes are indented further. */
const ERROR = /^ {0,2}(?:Uncaught )?\[?([\w$]*(?:[Ee]rror|Exception)(?: \[\w+\])?(?::.*|$))/;
const FRAME = /^\s+at (?:.*\()?(?!node:)(\S*[\\/][^()]+:\d+):\d+\)?(?: \{)?$/;
const IN_PACKAGE = /.*[\\/]node_modules[\\/]/;

/**
 * Names a crash by the last error in the node's output, and by the innermost line of the program's own code on that
 * error's stack, or else of a package. Without an error, the name says how the node ended.
 */
export function crashGroup(incidentMessage: string): string {
  const lines = incidentMessage.split("\n");
  const at = lines.findLastIndex((line) => ERROR.test(line));
  if (at === -1)
    return /(?:exited with status|was \w+ by) \w+/.exec(incidentMessage)?.[0] ?? "no error";
  const error = withoutValues(ERROR.exec(lines[at] ?? "")?.[1]?.replace(/\] \{$/, "") ?? "");
  const places = lines.slice(at).flatMap((line) => FRAME.exec(line)?.[1] ?? []);
  const own = places.find((place) => !IN_PACKAGE.test(place));
  // The name must not depend on the folder of the checkout.
  const site = own?.replace(/.*[\\/]/, "") ?? places[0]?.replace(IN_PACKAGE, "");
  return site === undefined ? error : `${error} at ${site}`;
}
