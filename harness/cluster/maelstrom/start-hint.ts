/** What is known about a node that did not become ready. */
export interface FailedStart {
  /** Whether it printed something other than a message on stdout. */
  readonly hasBadLine: boolean;
  readonly hasEnded: boolean;
  /** Whether its last line on stdout has no trailing newline. */
  readonly isInsideLine: boolean;
  /** The number of stdout lines printed before the timeout, and the number printed after stdin was closed. */
  readonly linesInTime: number;
  readonly linesAfterwards: number;
}

const PROTOCOL =
  "A node must respond to `init` with `init_ok`, as one line of JSON on stdout that is flushed immediately.";
export const FLUSH =
  "Flush stdout after each message: print(line, flush=True) in Python, $stdout.sync = true in Ruby, fflush(stdout) in C.";

/** The hint for the author of a node program that did not start. */
export function startHint(start: FailedStart): string {
  const { hasBadLine, hasEnded, isInsideLine, linesAfterwards, linesInTime } = start;
  if (hasBadLine)
    return "stdout is for messages only. Print everything else to stderr, including banners and library logs.";
  if (hasEnded) return `The output above may show why it exited. ${PROTOCOL}`;
  if (isInsideLine)
    return "Its last line on stdout is incomplete. Print a newline after each message, and flush stdout.";
  if (linesInTime > 0)
    return `${PROTOCOL} Set \`in_reply_to\` to the request's \`msg_id\`, and \`dest\` to the request's \`src\`.`;
  if (linesAfterwards > 0)
    return `The node responded, but the response stayed in a buffer until its input was closed. ${FLUSH}`;
  return `The node printed nothing. If it starts slowly, as on a JVM, allow more time with --init-timeout 60. ${PROTOCOL}`;
}

/** The hint for a server whose node did not become ready. */
export function serverStartHint(hasEnded: boolean): string {
  return hasEnded
    ? "The log above may show why. If the node needs another role to be up, list that role in dependsOn."
    : "Check that the node listens on the port that it was given, and that `ready` returns true. If it only needs more time, raise readyTimeout.";
}
