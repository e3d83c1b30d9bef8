import { randomUUID } from "node:crypto";
import { basename } from "node:path";
import { PassThrough } from "node:stream";
import { finished } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import type Dockerode from "dockerode";
import { SDK_FILE, sdkVariables } from "../../../cluster/common/sdk-output.ts";
import {
  type ProgramExecution,
  type ProgramExit,
  type ProgramFile,
  type ProgramHost,
  QUIET_FILE,
  STOP_FAULTS_SCRIPT,
} from "../../../cluster/program-host.ts";
import { HarnessError, UsageError } from "../../../core/errors.ts";
import { shellWord } from "../../../core/text/shell-word.ts";
import { within } from "../../common/within.ts";
import { dockerRequest } from "../docker-request.ts";
import { nameOf, replicasIn } from "./find-containers.ts";
import { COPY_EVERY_MS, copier, readIn, sdkFileOf } from "./sdk-copies.ts";

const KILL_TIMEOUT_MS = 5_000;
const LIST = `for f in "$1"/* "$1"/*/*; do [ -f "$f" ] && if [ -x "$f" ]; then echo "x $f"; else echo "- $f"; fi; done`;
/**
 * Docker cannot kill an exec, but closes its stdin when the controller disconnects or dies. The last line reports the
 * exit status, and is missing if the whole container was killed. The sleep lets such a kill reach this shell too.
 */
const RUN = `exec 3<&0 4>&2 2>&1
mkdir -p "$ANTITHESIS_OUTPUT_DIR" && true >"$ANTITHESIS_SDK_LOCAL_OUTPUT"
printf %s "$2" >"$ANTITHESIS_STOP_FAULTS" && chmod +x "$ANTITHESIS_STOP_FAULTS"
(read _ <&3; kill -9 -$$) & guard=$!
"$1" </dev/null 3<&- 4>&-; status=$?
kill -9 $guard; wait $guard 2>/dev/null
[ $status = 137 ] && sleep 1
echo "status $status" >&4`;
/** When stdin closes, kills each process whose environment names the run's folder. */
const CLEAN_UP = `read _
for p in /proc/[0-9]*; do grep -qs "$1" $p/environ && kill -9 \${p#/proc/}; done; rm -rf "$1"`;

/** Runs the programs of a test template in the containers of a Compose project that have them. Those need `sh`. */
export class ProjectPrograms implements ProgramHost {
  readonly #options: ProjectProgramsOptions;
  readonly #scratch = `/var/tmp/faultline-${randomUUID()}`;
  readonly #ids = new Map<string, string>();
  readonly #cleaners = new Map<string, Promise<unknown>>();
  readonly #closed = new AbortController();

  constructor(options: ProjectProgramsOptions) {
    this.#options = options;
  }

  async list(): Promise<readonly ProgramFile[]> {
    const { docker, project, template } = this.#options;
    const files: ProgramFile[] = [];
    for (const replica of await replicasIn(docker, project)) {
      const container = nameOf(replica);
      this.#ids.set(container, replica.id);
      const output: string[] = [];
      await this.#shell(container, [LIST, template], { onOutput: (text) => output.push(text) });
      for (const [, mode, path = ""] of output.join("").matchAll(/^([x-]) (.*)$/gm))
        files.push({ path, isExecutable: mode === "x", container });
    }
    if (files.length > 0) return files;
    throw new UsageError(
      `No running container of the Compose project ${project} has a test template in ${template}`,
      {
        hint: "Start the project first. A container with a template must keep running, and needs /bin/sh.",
      },
    );
  }

  async awaitSetup(timeoutMs: number, signal: AbortSignal): Promise<void> {
    const { docker, printStatus, project } = this.#options;
    const readers: (() => Promise<Buffer | null>)[] = [];
    // A job that has exited may have written the line.
    for (const { id } of await replicasIn(docker, project, true)) {
      const path = await sdkFileOf(docker.getContainer(id));
      if (path) readers.push(() => readIn(docker.getContainer(id), path));
    }
    if (readers.length === 0)
      return printStatus(
        `Warning: no service of ${project} sets ANTITHESIS_SDK_LOCAL_OUTPUT, so Faultline sees neither the setup line nor the services' own assertions. Start the project with the compose.faultline.yaml that faultline init writes.`,
      );
    for (let waitedMs = 0; !signal.aborted; waitedMs += COPY_EVERY_MS) {
      for (const read of readers)
        if (/"antithesis_setup".*"complete"/.test(String(await read()))) return;
      if (waitedMs >= timeoutMs)
        throw new HarnessError(
          `No container of ${project} wrote the antithesis_setup line within ${timeoutMs / 1_000} s`,
          {
            hint: `See: docker compose -p ${shellWord(project)} logs. If the setup needs more time, raise \`timeout\` in testTemplate().`,
          },
        );
      if (waitedMs % 10_000 === 0) printStatus(`Waiting for the setup line of ${project}.`);
      await sleep(COPY_EVERY_MS);
    }
  }

  async run(
    { container: name = "", path }: ProgramFile,
    execution: ProgramExecution,
  ): Promise<ProgramExit> {
    const inside = `${this.#scratch}/${basename(execution.folder)}`;
    const env = {
      ...execution.env,
      ...sdkVariables(inside),
      ANTITHESIS_STOP_FAULTS: `${inside}/stop-faults`,
    };
    const copyTo = copier(this.#container(name), `${inside}/${SDK_FILE}`);
    const poll = async (): Promise<void> => {
      await copyTo(execution.folder);
      const seconds = await readIn(this.#container(name), `${inside}/${QUIET_FILE}`);
      if (!seconds?.length) return;
      await execution.onQuietRequest(Number(String(seconds)));
      await this.#shell(name, ['rm "$1"', `${inside}/${QUIET_FILE}`]);
    };
    this.#startCleaner(name);
    const running = this.#shell(name, [RUN, path, STOP_FAULTS_SCRIPT], { ...execution, env });
    // The last copy reports a lasting error.
    while ((await within(COPY_EVERY_MS, running, () => null)) === null)
      await poll().catch(() => {});
    const status = /^status (\d+)$/m.exec(await running)?.[1];
    const isCopied = await copyTo(execution.folder).catch(() => copyTo(execution.folder));
    if (status === undefined) return null;
    if (isCopied) return Number(status);
    throw new Error(
      `its assertions cannot be read. Give ${name} a writable /var/tmp that is not a tmpfs`,
    );
  }

  async close(): Promise<void> {
    this.#closed.abort();
    await Promise.all(this.#cleaners.values());
  }

  /** A cleaner ends with its container, so a restarted container gets a new one. */
  #startCleaner(name: string): void {
    if (this.#cleaners.has(name)) return;
    const cleaner = this.#shell(name, [CLEAN_UP, this.#scratch], { signal: this.#closed.signal });
    this.#cleaners.set(
      name,
      cleaner.then(() => this.#cleaners.delete(name)),
    );
  }

  #container(name: string): Dockerode.Container {
    return this.#options.docker.getContainer(this.#ids.get(name) ?? name);
  }

  /** Runs a script, whose stdin closes on `signal`. Returns its stderr, which is empty if the container is not running. */
  async #shell(
    name: string,
    [script = "", ...args]: readonly string[],
    { env = {}, onOutput = () => {}, signal }: Partial<ProgramExecution> = {},
  ): Promise<string> {
    const Env = Object.entries(env).map((it) => it.join("="));
    const attached = { AttachStdin: true, AttachStdout: true, AttachStderr: true };
    const starting = this.#container(name)
      .exec({ Cmd: ["/bin/sh", "-c", script, "sh", ...args], Env, ...attached })
      .then((exec) => exec.start({ hijack: true, stdin: true }));
    const stream = await dockerRequest(`run a program in ${name}`, starting).catch(() => null);
    if (stream === null) return "";
    const stderr: string[] = [];
    const to = (listener: (text: string) => void) =>
      new PassThrough({ encoding: "utf8" }).on("data", listener);
    this.#options.docker.modem.demuxStream(
      stream,
      to(onOutput),
      to((text) => stderr.push(text)),
    );
    const kill = (): void => {
      stream.end();
      setTimeout(() => stream.destroy(), KILL_TIMEOUT_MS).unref();
    };
    signal?.addEventListener("abort", kill);
    if (signal?.aborted) kill();
    await finished(stream, { writable: false }).catch(() => {});
    signal?.removeEventListener("abort", kill);
    stream.destroy();
    return stderr.join("");
  }
}

interface ProjectProgramsOptions {
  readonly docker: Dockerode;
  readonly project: string;
  /** The folder in the containers. */
  readonly template: string;
  readonly printStatus: (message: string) => void;
}
