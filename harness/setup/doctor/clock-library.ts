import { SIMULATED_SERVERS, whyNoLockstep } from "../../simulator/engines.ts";
import { isProgramHere } from "../../software/software.ts";
import type { System } from "../../system/system.ts";
import type { Finding } from "./finding.ts";

const NAME = "clock library";

/** Builds the library with which real servers run in the simulator, and reports the result. Nothing if no system needs it. */
export function examineClockLibrary(systems: readonly System[]): readonly Finding[] {
  if (!needsLibrary(systems)) return [];
  const why = whyNoLockstep();
  if (why === null)
    return [{ name: NAME, state: "ok", message: "built, so the simulator can run real servers" }];
  const fix =
    process.platform === "linux"
      ? "Install gcc and libc6-dev. On Debian-based systems, `faultline doctor --fix` does that."
      : "Run Faultline in a Linux container to simulate Redis, or PostgreSQL with concurrent transactions.";
  return [{ name: NAME, state: "limited", message: why, fix }];
}

/** The Debian packages that are missing to build the library. */
export function missingCompilerPackages(systems: readonly System[]): readonly string[] {
  const isMissing = needsLibrary(systems) && isProgramHere("apt-get") && whyNoLockstep() !== null;
  return isMissing ? ["gcc", "libc6-dev"] : [];
}

function needsLibrary(systems: readonly System[]): boolean {
  return systems.some(({ name }) => SIMULATED_SERVERS.includes(name));
}
