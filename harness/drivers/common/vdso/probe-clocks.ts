import { spawn } from "node:child_process";
import { once } from "node:events";
import { messageOf } from "../../../core/errors.ts";
import { setSkew, skewOf } from "./clock-skew.ts";

const TRIAL = { offsetMs: 60_000, driftPpm: 0 };

/** Tries to skew the clock of a test process. Returns null on success, otherwise why that is impossible here. */
export async function whyNoClockSkew(): Promise<string | null> {
  if (process.platform !== "linux" || process.arch !== "x64")
    return "skewing the clock of a running program requires Linux on x86-64";
  const program = spawn("sh", ["-c", "echo; read line"], { stdio: ["pipe", "pipe", "ignore"] });
  try {
    await once(program, "spawn");
    // That event can come before the kernel has mapped the new program's vDSO. The program's output cannot.
    await once(program.stdout, "readable");
    const { pid = 0 } = program;
    setSkew(pid, TRIAL);
    return skewOf(pid).offsetMs === TRIAL.offsetMs
      ? null
      : "skewing the clock of a test process had no effect";
  } catch (thrown) {
    return `could not skew the clock of a test process: ${messageOf(thrown)}`;
  } finally {
    program.kill("SIGKILL");
  }
}
