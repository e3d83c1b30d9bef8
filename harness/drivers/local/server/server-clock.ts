import { errorCodeOf, messageOf } from "../../../core/errors.ts";
import type { Body } from "../../../node/message.ts";
import { type ClockSkew, NO_SKEW } from "../../../node/skewed-clock.ts";
import { setSkew, skewOf } from "../../common/vdso/clock-skew.ts";
import { descendantsOf } from "../../common/vdso/descendants.ts";

/**
 * Handles `faultline.clock` as the hosts of built-in nodes do: if the request has an offset, the server's wall clock is
 * skewed first. The server is not queried. Instead, the skew is read from the memory of its processes, and the reply
 * reports the one that is furthest from the requested offset.
 */
export function handleClockRequest(request: Body): Body {
  try {
    return response(request);
  } catch (thrown) {
    return { type: "error", code: 11, text: messageOf(thrown) };
  }
}

function response({ driftPpm = 0, offsetMs }: Body): Body {
  if (offsetMs !== undefined)
    skewProcesses({ offsetMs: Number(offsetMs), driftPpm: Number(driftPpm) });
  const wantedMs = Number(offsetMs ?? 0);
  const skews = eachProcess((pid) => skewOf(pid).offsetMs);
  const [furthest] = skews.toSorted((a, b) => Math.abs(b - wantedMs) - Math.abs(a - wantedMs));
  if (furthest === undefined) return { type: "error", code: 11, text: "the server is not running" };
  return { type: "faultline.clock_ok", realtimeMs: Date.now() + furthest };
}

/** Reapplies the skew once a restarted server is ready, because a new process starts with the correct time. */
export function restoreClockSkew(skew: ClockSkew): void {
  if (skew.offsetMs !== NO_SKEW.offsetMs || skew.driftPpm !== NO_SKEW.driftPpm) skewProcesses(skew);
}

function skewProcesses(skew: ClockSkew): void {
  eachProcess((pid) => setSkew(pid, skew));
}

/** Calls `work` for each of the server's processes, skipping any that exit in the meantime. */
function eachProcess<T>(work: (pid: number) => T): readonly T[] {
  return descendantsOf(process.pid).flatMap((pid) => {
    try {
      return [work(pid)];
    } catch (thrown) {
      const code = errorCodeOf(thrown);
      if (code === "ENOENT" || code === "ESRCH") return [];
      throw thrown;
    }
  });
}
