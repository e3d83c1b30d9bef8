import { readlinkSync } from "node:fs";
import { errorCodeOf } from "../../../core/errors.ts";
import { setSkew, skewOf } from "../../common/vdso/clock-skew.ts";
import { descendantsOf } from "../../common/vdso/descendants.ts";
import { whyNoClockSkew } from "../../common/vdso/probe-clocks.ts";

/**
 * Runs in a node's PID namespace. Applies the clock skew in its argument to all other processes, then prints the offset
 * read back from each one as JSON, in milliseconds. With `probe`, prints why skew is unsupported, or null.
 */
const [skew = "probe"] = process.argv.slice(2);
process.stdout.write(JSON.stringify(skew === "probe" ? await whyNoClockSkew() : skewAll(skew)));

function skewAll(wanted: string): readonly number[] {
  const processes = descendantsOf(0).filter((pid) => pid !== process.pid);
  return processes.flatMap((pid) => {
    try {
      setSkew(pid, JSON.parse(wanted));
      return skewOf(pid).offsetMs;
    } catch (thrown) {
      // A server's child can exit at any time. Its link to the program goes away together with its memory.
      if (isExiting(pid)) return [];
      throw thrown;
    }
  });
}

function isExiting(pid: number): boolean {
  try {
    return readlinkSync(`/proc/${pid}/exe`) === "";
  } catch (thrown) {
    return errorCodeOf(thrown) !== "EACCES";
  }
}
