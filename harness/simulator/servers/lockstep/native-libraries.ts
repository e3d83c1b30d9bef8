import { join } from "node:path";
import { HarnessError, messageOf } from "../../../core/errors.ts";
import { packageRoot } from "../../../node/compiled-entry.ts";
import { compiled, LIBRARY_FLAGS } from "../../native/compile.ts";
import { loadSyncIo } from "../../native/sync-socket.ts";

const SOURCES = "harness/simulator/servers/lockstep";
const LIBRARIES = ["virtual-clock", "postgres-turns", "event-loop-steps"] as const;
export type LibraryName = (typeof LIBRARIES)[number] | "addon-hooks";

const built = new Map<LibraryName, string>();

/** Why this machine cannot run real servers in the simulator, or null if it can. Builds the libraries if necessary. */
export function whyNoLockstep(): string | null {
  try {
    for (const name of LIBRARIES) nativeLibrary(name);
    loadSyncIo();
    return null;
  } catch (thrown) {
    return messageOf(thrown);
  }
}

/**
 * The path of a shared library. It is compiled on first use, and cached by the hash of its source.
 * @throws HarnessError if it cannot be built.
 */
export function nativeLibrary(name: LibraryName): string {
  const file = built.get(name) ?? build(name);
  built.set(name, file);
  return file;
}

function build(name: LibraryName): string {
  if (process.platform !== "linux")
    throw new HarnessError("real servers run in the simulator only on Linux", {
      hint: "Run Faultline in a Linux container, or run this system with --on local.",
    });
  const sources = [join(packageRoot(), SOURCES, `${name}.c`)];
  return compiled({
    name: `${name}.so`,
    purpose: "the clock library",
    sources,
    flags: LIBRARY_FLAGS,
  });
}
