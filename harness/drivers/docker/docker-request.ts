import { HarnessError, messageOf } from "../../core/errors.ts";
import { within } from "../common/within.ts";

/** Far longer than any of Faultline's requests takes on a healthy machine. */
const DAEMON_TIMEOUT_MS = 20_000;

const CLEAN_UP = "Once Docker is back, run `faultline heal` to remove what this run left behind.";

/**
 * Awaits a Docker API request with a timeout, so that an unresponsive daemon cannot hang a run.
 * @param what the action, for the error message, such as `start container x`.
 * @throws HarnessError on a timeout, or on a failure with the original error as its cause.
 */
export async function dockerRequest<T>(
  what: string,
  request: Promise<T>,
  timeoutMs: number = DAEMON_TIMEOUT_MS,
): Promise<T> {
  try {
    return await within(timeoutMs, request, () => {
      const message = `The Docker daemon did not respond within ${timeoutMs} ms to a request to ${what}.`;
      throw new HarnessError(message, { hint: `Check \`docker info\`. ${CLEAN_UP}` });
    });
  } catch (thrown) {
    throw thrown instanceof HarnessError ? thrown : requestError(what, thrown);
  }
}

/** The HTTP status of a Docker error. Null if the daemon did not respond or the error came from elsewhere. */
export function statusOf(thrown: unknown): number | null {
  for (let error = thrown; error instanceof Error; error = error.cause) {
    if ("statusCode" in error && typeof error.statusCode === "number") return error.statusCode;
  }
  return null;
}

function requestError(what: string, cause: unknown): HarnessError {
  const reason = messageOf(cause);
  if (statusOf(cause) === null)
    return new HarnessError(`The Docker daemon is unreachable (${reason}). Cannot ${what}.`, {
      hint: `Run \`docker info\` to check that the daemon is running. ${CLEAN_UP}`,
      cause,
    });
  return new HarnessError(`The Docker daemon could not ${what}: ${reason}`, {
    hint: hintFor(reason),
    cause,
  });
}

const UNSHARED = /bind source path does not exist|mounts denied|statfs .*no such file/i;
/** Homebrew's folder is a Git repository, so a simulation mounts all of it. */
const GLOBAL_PACKAGES = /\/lib\/node_modules\b|\/opt\/homebrew\b/;

function hintFor(reason: string): string {
  if (/no such image/i.test(reason)) return "Build the images with `faultline doctor --fix`.";
  if (UNSHARED.test(reason) && GLOBAL_PACKAGES.test(reason))
    return "The daemon cannot see globally installed npm packages. Install Faultline in your project and run it with `npx faultline`, or share this folder with the daemon's virtual machine.";
  if (UNSHARED.test(reason))
    return "The daemon cannot see this folder. Share it with the daemon's virtual machine, copy it to the same path on the daemon's host, or give the role an `image`.";
  if (/no space left/i.test(reason))
    return "The Docker host's disk is full. Free space with `faultline heal --images` and `docker system prune`.";
  if (/port is already allocated|address already in use/i.test(reason))
    return "Another program took the port at the same moment. Try again.";
  return "Run `faultline doctor` to check Docker, and `faultline heal` to clean up after crashed runs.";
}
