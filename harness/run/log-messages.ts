import type { MessageObserver } from "../cluster/message-observer.ts";
import { UsageError } from "../core/errors.ts";
import { countOf } from "../core/text/numbers.ts";
import { clip } from "../core/text/visible.ts";
import type { RunFlags } from "./plan/run-request.ts";

const MAX_LINE_CHARS = 10_000;
/** Messages are dropped above this backlog, so that a slow reader of stderr cannot exhaust memory. */
const MAX_BACKLOG_BYTES = 4 * 1024 * 1024;

interface MessageLog {
  readonly messageObserver: MessageObserver;
  /** Prints how many messages were dropped. */
  end(): void;
}

/**
 * Logs each message when it is sent, received, or both, as Maelstrom does. Returns null if neither flag is set.
 * @param stream the stream that `printStatus` writes to.
 */
export function logMessages(
  { logNetRecv, logNetSend }: Partial<Pick<RunFlags, "logNetRecv" | "logNetSend">>,
  stream: Pick<NodeJS.WriteStream, "writableLength">,
  printStatus: (line: string) => void,
): MessageLog | null {
  if (!logNetSend && !logNetRecv) return null;
  let dropped = 0;
  const log = (what: string, line: string): void => {
    if (stream.writableLength > MAX_BACKLOG_BYTES) dropped++;
    else printStatus(`${what} ${clip(line, MAX_LINE_CHARS)}`);
  };
  return {
    messageObserver: {
      onSent(_from, _to, line) {
        if (logNetSend) log("send", line);
        return 0;
      },
      onReceived(_sent, _from, _to, line) {
        if (logNetRecv) log("recv", line);
      },
      onLost(_sent, _from, _to, line, why) {
        if (logNetRecv) log(`lost (${why})`, line);
      },
    },
    end() {
      if (dropped > 0)
        printStatus(
          `${countOf(dropped, "message")} not shown: they arrived faster than stderr could be written.`,
        );
    },
  };
}

/** @throws UsageError if messages are to be logged on a driver that cannot see them. */
export function assertCanLogMessages({ bin, logNetRecv, logNetSend, on }: RunFlags): void {
  if (on === "local" || (on === "sim" && bin !== undefined) || !(logNetSend || logNetRecv)) return;
  throw new UsageError(`--log-net-${logNetSend ? "send" : "recv"} does not work with --on ${on}`, {
    hint: "Faultline can log messages with --on local, and those of a --bin program also with --on sim.",
  });
}
