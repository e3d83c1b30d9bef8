import { text as readAll } from "node:stream/consumers";
import type Dockerode from "dockerode";
import { HarnessError } from "../../../core/errors.ts";
import { eachLine } from "../../../node/line-splitter.ts";
import { within } from "../../common/within.ts";
import {
  type HelperContainer,
  PTRACE_PRIVILEGES,
  sharingProcessesOf,
  startAttached,
} from "../helper-container.ts";
import { type Labels, labelsOf } from "../labels.ts";

export interface StraceSpec {
  readonly docker: Dockerode;
  /** The image that contains strace. */
  readonly image: string;
  readonly name: string;
  readonly labels: Labels;
}

/** What strace does to the system calls of a node. */
export interface Tampering {
  /** `action` is the part of strace's `--inject` option that follows the calls, such as `error=EIO`. */
  readonly rules: readonly { readonly calls: readonly string[]; readonly action: string }[];
  /** Limits the rules to the files that are open below this folder. Default: no limit. */
  readonly openBelow?: string;
  /**
   * The number of calls that pass before the rules apply, over all kinds of calls and all threads. strace itself counts
   * each kind in each thread separately, so it stops the caller after each of these calls, to be counted here.
   */
  readonly skip?: number;
}

/**
 * Attaches to the processes of the container whose PID namespace it shares, but not to other helpers in it. Closing
 * stdin detaches, so strace cannot outlive the controller. The last line counts the threads that are still traced.
 * `counting` is an option that overrides the rules, until the command `arm` starts strace again without it.
 */
const SCRIPT = `
exec 2>&1
folder=$1; counting=$2; shift 2; resume() { kill -s CONT -- 1 -1 2>/dev/null; }
for p in /proc/[0-9]*; do [ $p/root -ef /proc/1/root ] && set -- "$@" -p \${p#/proc/} && last=$p; done
if [ -n "$folder" ]; then
  set -- "$@" -P "$folder"
  IFS='
'
  for file in $(find /proc/[0-9]*/fd -lname "$folder/*" -printf '%l\\n' 2>/dev/null | sort -u); do set -- "$@" -P "$file"; done
fi
strace "$@" $counting &
while read -r command && [ -n "$command" ]; do
  if [ "$command" = arm ]; then
    kill $!; wait $! 2>/dev/null; echo armed; counting=
    strace "$@" &
    while grep -qs '^TracerPid:.0' $last/task/*/status && grep -qs '^State:.[^Z]' /proc/$!/status; do sleep 0.01; done
  fi
  resume
done
kill $!; wait $!
[ -z "$counting" ] || resume
echo "still traced: $(cat /proc/[0-9]*/task/*/status 2>/dev/null | grep -c '^TracerPid:.[1-9]')"
`;
const OPTIONS = ["--follow-forks", "--decode-fds=path", "--string-limit=0"];
/** strace ends the line of each call that it tampered with in this way. */
const TAMPERED = /\((INJECTED|DELAYED)\)$/;
const STOPPED = "--- stopped by SIGSTOP ---";
const THREAD = /^\[pid +(\d+)\] /;
const UNFINISHED = " <unfinished ...>";
const RESUMED = /^<\.\.\. \w+ resumed>/;
/** The signal stops the process before the call returns. The delay only makes strace mark the line of the call. */
export const STOP = "signal=SIGSTOP:delay_exit=1us";
const ATTACH_TIMEOUT_MS = 10_000;
const DETACH_TIMEOUT_MS = 10_000;

/** What an active disk fault needs from its mechanism. */
export type Interceptor = Pick<Strace, "count" | "detach" | "first" | "untilTampered">;

/** strace in a helper container, attached to all processes of one container. */
export class Strace {
  /** The first call that was tampered with, as strace prints it. Null if there was none. */
  first: string | null = null;
  /** The number of calls that were tampered with. */
  count = 0;
  readonly #helper: HelperContainer;
  readonly #ended: Promise<void>;
  readonly #attached = signal();
  readonly #tampered = signal();
  /** strace splits the line of a call if another thread makes a call in the meantime. */
  readonly #unfinished = new Map<string, string>();
  #problem = "it printed nothing";
  #stillTraced = 0;
  /** The calls that must still pass. Null once the rules apply. */
  #toSkip: number | null;
  /** The threads that have made a counted call, and have not stopped since. */
  readonly #stopping = new Set<string>();
  #isArming = false;

  /** @throws HarnessError if strace cannot attach. */
  static async attach(
    { docker, image, labels, name }: StraceSpec,
    containerId: string,
    { openBelow = "", rules, skip = 0 }: Tampering,
  ): Promise<Strace> {
    // A question mark lets strace skip a call that this architecture lacks.
    const setOf = (calls: readonly string[]): string => calls.map((it) => `?${it}`).join(",");
    const traced = setOf(rules.flatMap(({ calls }) => calls));
    const counting = skip > 0 ? `--inject=${traced}:${STOP}` : "";
    const args = [
      ...OPTIONS,
      `--signal=${skip > 0 ? "SIGSTOP" : "none"}`,
      `--trace=${traced}`,
      ...rules.map(({ action, calls }) => `--inject=${setOf(calls)}:${action}`),
    ];
    const helper = await startAttached(docker, name, {
      Cmd: ["sh", "-c", SCRIPT, "sh", openBelow, counting, ...args],
      Image: image,
      Labels: labels,
      User: "0:0",
      HostConfig: {
        ...sharingProcessesOf(containerId),
        CapAdd: [...PTRACE_PRIVILEGES.CapAdd, "KILL"],
      },
    });
    const strace = new Strace(helper, skip);
    const outcome = Promise.race([strace.#attached.done, strace.#ended.then(() => false)]);
    if (await within(ATTACH_TIMEOUT_MS, outcome, () => false)) return strace;
    await helper.remove();
    throw new HarnessError(`strace could not attach to the node: ${strace.#problem}`, {
      hint: "Run `faultline doctor` to see what this Docker daemon and its kernel support.",
    });
  }

  private constructor(helper: HelperContainer, skip: number) {
    this.#toSkip = skip > 0 ? skip : null;
    this.#helper = helper;
    const { errors, output } = helper.streams;
    errors.resume();
    eachLine(output, (line) => this.#onLine(line));
    this.#ended = new Promise((resolve) => {
      for (const event of ["end", "error"]) output.once(event, () => resolve());
    });
  }

  /** Resolves when a call has been tampered with, the node has exited, or the time is up. */
  untilTampered(timeoutMs: number): Promise<unknown> {
    return within(timeoutMs, Promise.race([this.#tampered.done, this.#ended]), () => {});
  }

  /** Removes the helper. Resolves to whether the node's threads are known to run untraced, or to be gone. */
  async detach(): Promise<boolean> {
    this.#helper.streams.input.write("\n");
    const isLate = await within(DETACH_TIMEOUT_MS, this.#ended, () => true);
    await this.#helper.remove();
    return !isLate && this.#stillTraced === 0;
  }

  #onLine(line: string): void {
    const thread = THREAD.exec(line)?.[1] ?? "";
    const text = line.replace(THREAD, "");
    if (text.endsWith(UNFINISHED)) this.#unfinished.set(thread, text.replace(UNFINISHED, ""));
    else if (text === "armed") this.#toSkip = null;
    else if (text === STOPPED) this.#onStopped(thread);
    else if (TAMPERED.test(text) && this.#toSkip !== null) {
      this.#toSkip--;
      this.#stopping.add(thread);
    } else if (TAMPERED.test(text)) {
      const call = text.replace(RESUMED, () => this.#unfinished.get(thread) ?? "");
      this.first ??= call.replaceAll(/ +/g, " ");
      this.count++;
      this.#tampered.resolve();
    } else if (/^strace: Process \d+ attached/.test(text)) this.#attached.resolve();
    else if (text.startsWith("strace: ")) this.#problem = text;
    else if (text.startsWith("still traced: ")) this.#stillTraced = Number(text.split(": ")[1]);
  }

  /** strace drops a signal that it holds when it detaches, so the process must have stopped before strace is replaced. */
  #onStopped(thread: string): void {
    if (this.#toSkip === null || this.#isArming || !this.#stopping.delete(thread)) return;
    this.#isArming = this.#toSkip <= 0;
    this.#helper.streams.input.write(this.#isArming ? "arm\n" : "resume\n");
  }
}

function signal(): { readonly done: Promise<true>; readonly resolve: () => void } {
  let resolve = (): void => {};
  const done = new Promise<true>((settle) => {
    resolve = () => settle(true);
  });
  return { done, resolve };
}

/** Tries to make a sync fail in a container. Returns null on success, otherwise why that is impossible here. */
export async function whyNoStrace(
  { docker }: { readonly docker: Dockerode },
  image: string,
  runId: string,
): Promise<string | null> {
  const { remove, streams } = await startAttached(docker, `faultline-${runId}-strace`, {
    Cmd: ["strace", "--trace=fsync", "--inject=fsync:error=EIO", "sync", "/"],
    Image: image,
    Labels: labelsOf(runId),
    User: "0:0",
    HostConfig: PTRACE_PRIVILEGES,
  });
  try {
    const printed = await readAll(streams.errors);
    if (printed.includes("(INJECTED)")) return null;
    return `strace cannot trace processes in containers: ${printed.trim().split("\n")[0]}`;
  } finally {
    await remove();
  }
}
