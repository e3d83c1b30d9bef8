import { chownSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";

const NOBODY = 65_534;
/** The repository can be in a private home, which takes a capability to read. The secure bit keeps it for access(2). */
const AS_NOBODY = `setpriv --reuid ${NOBODY} --regid ${NOBODY} --clear-groups --inh-caps +dac_read_search --ambient-caps +dac_read_search --securebits +no_setuid_fixup`;

/**
 * Runs Node.js as an ordinary user, in a new network namespace that has only loopback, so that no open port is exposed.
 * The working directory is a new folder of that user. Needs root, and rejects unless the exit code is 0.
 */
export async function runWithoutRoot(
  args: readonly string[],
): Promise<{ readonly stdout: string; readonly stderr: string }> {
  const cwd = mkdtempSync(join(tmpdir(), "faultline-nobody-"));
  chownSync(cwd, NOBODY, NOBODY);
  const script = `ip link set lo up && exec ${AS_NOBODY} "$@"`;
  const command = ["--net", "sh", "-c", script, "sh", process.execPath, ...args];
  return execa("unshare", command, { cwd, env: { TMPDIR: cwd } });
}
