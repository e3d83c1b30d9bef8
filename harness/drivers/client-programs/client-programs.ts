import {
  type ClientProgramOptions,
  hasClientProgram,
  type Probe,
  type ProgramEndpoint,
  type ProgramSession,
  programProbesOf,
  wordsSchema,
} from "../../cluster/server/client-program.ts";
import type { ServerEndpoint } from "../../cluster/server/endpoint.ts";
import type { ProgramHost, StartedProgram } from "../../cluster/server/program-host.ts";
import type { Server } from "../../cluster/server/server.ts";
import { DefiniteFailure } from "../../cluster/server/server-client.ts";
import { requestsOf } from "../../cluster/server/server-requests.ts";
import { mapRoles } from "../../cluster/server/tracked-endpoints.ts";
import { HarnessError, messageOf } from "../../core/errors.ts";
import { type NodeId, NS_PER_MS } from "../../core/ids.ts";
import { harmless, oneLine } from "../../core/text/visible.ts";
import type { Cancel } from "../../core/time/clock.ts";
import { sleep } from "../../core/time/waiting.ts";
import { cannotStart } from "./client-process.ts";
import { JsonRpc } from "./json-rpc.ts";

const RESTART_DELAY_MS = 100;
/** A program that exits this often before the run's first response does not work at all. */
const MAX_EARLY_EXITS = 5;
/** The session of the probes. Those of clients count from 1. */
const PROBE_SESSION = 0;

export interface ClientProgramsOptions {
  readonly host: ProgramHost;
  /** The programs' working directory, for messages. */
  readonly folder: string;
  readonly firstResponseMs: number;
  readonly printStatus: (message: string) => void;
}

interface Running {
  readonly process: StartedProgram;
  readonly rpc: JsonRpc;
}

/** A command of one node, across restarts. */
interface Program {
  readonly node: NodeId;
  readonly command: readonly string[];
  running: Running | null;
  exitCount: number;
}

/** The client programs of one run. Each starts at its first request, and again at the first one after an exit. */
export class ClientPrograms {
  /** Called once, when a program cannot start or violates the protocol. All later requests fail. A host's `fail` replaces it. */
  onProblem: (problem: string) => void;
  readonly #options: ClientProgramsOptions;
  readonly #programs = new Map<string, Program>();
  #cancelSilenceCheck: Cancel | undefined;
  #failStart: (error: Error) => void = () => {};
  #hasResponded = false;
  #isOver = false;
  #sessionCount = 0;

  constructor(options: ClientProgramsOptions) {
    this.#options = options;
    this.onProblem = options.printStatus;
  }

  /** Connects a server's clients to the current run. They stay in this process, where the faults of a node spare them. */
  static serving(server: Server, current: () => ClientPrograms): Server {
    const served = mapRoles(server, (role) => {
      const { client: Client } = role;
      if (typeof Client !== "function" || !hasClientProgram(role)) return role;
      const inRun = (endpoint: ServerEndpoint): ProgramEndpoint => ({
        ...endpoint,
        openProgram: (command) => current().#open(command, endpoint),
        probeProgram: (command, probe) => current().#probe(command, endpoint, probe),
      });
      const { isLeader, ready } = role;
      const probes = Object.keys(programProbesOf(Client)).length > 0 && {
        ready: (endpoint: Parameters<typeof ready>[0]) =>
          ready({ ...endpoint, ...inRun(endpoint) }),
        isLeader: isLeader && ((endpoint: ServerEndpoint) => isLeader(inRun(endpoint))),
      };
      return {
        ...role,
        ...probes,
        client: { open: (endpoint) => new Client(inRun(endpoint)), methods: requestsOf(Client) },
      };
    });
    return { ...served, isTracked: true };
  }

  /** Waits for the cluster's start. @throws HarnessError at the first problem, since no later readiness probe can succeed. */
  unlessFailed(start: Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#failStart = reject;
      start.then(resolve, reject);
    });
  }

  /** Resolves when no process of any program is left. */
  async close(): Promise<void> {
    this.#cancelSilenceCheck?.();
    this.#reportSilence();
    this.#isOver = true;
    await Promise.all([...this.#programs.values()].map((it) => it.running?.process.stop()));
    await this.#options.host.close();
  }

  async #probe(
    command: ClientProgramOptions["command"],
    { signal: _, ...endpoint }: ServerEndpoint & { readonly signal?: AbortSignal },
    probe: Probe,
  ): Promise<boolean> {
    const result = await this.#open(command, endpoint, PROBE_SESSION).call(probe, []);
    if (typeof result === "boolean") return result;
    const problem = `returned ${oneLine(JSON.stringify(result), 200)} for ${probe}\nReturn true or false`;
    this.#fail(endpoint.name, problem);
    throw new Error(`the client program ${problem}`);
  }

  #open(
    given: ClientProgramOptions["command"],
    endpoint: ServerEndpoint,
    client = ++this.#sessionCount,
  ): ProgramSession {
    const node = endpoint.name;
    const command = this.#orFail(node, () => commandFor(given, endpoint));
    const key = JSON.stringify([node, command]);
    const program = this.#programs.get(key) ?? { node, command, running: null, exitCount: 0 };
    this.#programs.set(key, program);
    let used: JsonRpc | undefined;
    return {
      call: async (method, args) => {
        while (program.running?.process.isRunning === false)
          await sleep(this.#options.host.clock, RESTART_DELAY_MS);
        if (this.#isOver) throw new DefiniteFailure("the client program has been stopped");
        program.running ??= this.#orFail(node, () => this.#start(program));
        // A probe may wait for a node that starts slowly, which `readyTimeout` limits.
        if (client !== PROBE_SESSION && !this.#cancelSilenceCheck) this.#checkSilenceLater();
        used = program.running.rpc;
        return used.call(method, { client, args });
      },
      close: () => used?.notify("close", { client }),
    };
  }

  #start(program: Program): Running {
    const { folder, host, printStatus } = this.#options;
    const { command, node } = program;
    const log = host.logOf(node);
    const onProblem = (problem: string): void => this.#fail(node, problem);
    const rpc: JsonRpc = new JsonRpc({
      write: (text) => started.write(text),
      onFlush: () => {
        this.#hasResponded = true;
      },
      onProblem,
    });
    const started = host.start({ node, command, onStdout: (it) => rpc.receive(it), onProblem });
    void started.ended.then(async (how) => {
      rpc.abandon(`the client program ${how}`);
      if (++program.exitCount === 1 && !this.#isOver)
        printStatus(`The client program of ${node} ${how}. Restarting it. See ${log}`);
      if (program.exitCount >= MAX_EARLY_EXITS && !this.#hasResponded) {
        const stderr = harmless(started.endOfStderr.trim()) || "(empty)";
        const why = `it ${how} before any response, ${MAX_EARLY_EXITS} times. The end of its stderr:\n${stderr}`;
        this.#fail(node, cannotStart(why, folder, host.target));
      }
      await sleep(host.clock, RESTART_DELAY_MS);
      program.running = null;
    });
    return { process: started, rpc };
  }

  #checkSilenceLater(): void {
    const { firstResponseMs, host } = this.#options;
    const at = host.clock.now() + firstResponseMs * NS_PER_MS;
    this.#cancelSilenceCheck = host.clock.schedule(at, () => {
      this.#reportSilence();
      if (!this.#hasResponded && !this.#isOver) this.#checkSilenceLater();
    });
  }

  #reportSilence(): void {
    if (!this.#hasResponded)
      for (const it of this.#programs.values()) it.running?.rpc.reportSilence();
  }

  #orFail<T>(node: NodeId, start: () => T): T {
    try {
      return start();
    } catch (thrown) {
      const { folder, host } = this.#options;
      this.#fail(node, cannotStart(messageOf(thrown), folder, host.target));
      throw thrown;
    }
  }

  #fail(node: NodeId, problem: string): void {
    if (this.#isOver) return;
    this.#isOver = true;
    const text = `The client program of ${node} ${problem}`;
    const [{ host }, error] = [this.#options, new HarnessError(text)];
    if (host.fail) host.fail(error);
    else this.onProblem(text);
    this.#failStart(error);
    for (const it of this.#programs.values())
      it.running?.rpc.abandon("the client program has been stopped");
  }
}

function commandFor(
  given: ClientProgramOptions["command"],
  endpoint: ServerEndpoint,
): readonly string[] {
  const command = typeof given === "function" ? given(endpoint) : given;
  if (wordsSchema.safeParse(command).success) return command;
  throw new Error(`command returned ${JSON.stringify(command)}, but must return a list of strings`);
}
