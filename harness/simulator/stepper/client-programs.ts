import { StringDecoder } from "node:string_decoder";
import type {
  ProgramHost,
  ProgramLaunch,
  StartedProgram,
} from "../../cluster/server/program-host.ts";
import type { StepperPolicy } from "../../core/plans/stepper-policy.ts";
import { deriveSeed } from "../../core/random.ts";
import { outside, type SimProcess } from "../nodejs/sim-process.ts";
import type { Tcp } from "../tcp/tcp.ts";
import { LIMITS } from "./limits.ts";
import { hostPathOf, placedCommand, placedFiles } from "./placement.ts";
import type { Problem } from "./problems.ts";
import { Stepper } from "./stepper.ts";

const STDERR_CHARACTERS = 1_000;

export interface SteppedClientsOptions {
  /** The process of the clients. The programs share its host, which no fault affects. */
  readonly client: SimProcess;
  readonly tcp: Tcp;
  readonly policy: StepperPolicy;
  readonly project: string;
  /** Called for a problem that the run survives. */
  readonly onProblem: (node: string, problem: Exclude<Problem, { kind: "fatal" }>) => void;
}

/** Runs each start of a client program under a stepper of its own. */
export class SteppedClients implements ProgramHost {
  readonly target = "Linux, where the simulator runs it";
  readonly #options: SteppedClientsOptions;
  readonly #steppers = new Set<Stepper>();
  #startCount = 0;

  constructor(options: SteppedClientsOptions) {
    this.#options = options;
  }

  get clock(): ProgramHost["clock"] {
    return this.#options.client.simulation.world.clock;
  }

  fail(error: Error): void {
    this.#options.client.simulation.fail(error);
  }

  logOf(node: string): string {
    return `nodes/${clientOf(node)}/stderr.log in the run folder`;
  }

  start({ command, node, onStdout }: ProgramLaunch): StartedProgram {
    const { client, onProblem, policy, project, tcp } = this.#options;
    const { machine, simulation } = client;
    const given = { command, env: {}, project };
    const placed = outside(() => placedCommand(given, machine.dataFolder));
    const decoders = { stdout: new StringDecoder(), stderr: new StringDecoder() };
    let onEnded = (_how: string): void => {};
    const ended = new Promise<string>((resolve) => {
      onEnded = resolve;
    });
    const started = {
      ended,
      isRunning: true,
      endOfStderr: "",
      write: (text: string) => stepper.write(Buffer.from(text)),
      stop: async () => stepper.kill({ by: "signal", how: "was stopped" }),
    };
    const stepper: Stepper = new Stepper({
      world: simulation.world,
      suspendFor: (work, rest) => simulation.suspendFor(work, rest),
      machine: { ...machine, seed: deriveSeed(machine.seed, "program", ++this.#startCount) },
      name: clientOf(node),
      tcp,
      policy,
      hasInput: true,
      view: {
        ...outside(() => placedFiles(given)),
        hosts: tcp.hostsSeenBy(machine.node),
        dataFolder: machine.dataFolder,
        diskMegabytes: LIMITS.diskMegabytes,
        files: {},
        logs: [],
      },
      hostPathOf: (path) => hostPathOf(path, given),
      onOutput(stream, data) {
        if (stream === "assertions") return;
        const text = decoders[stream].write(data);
        if (stream === "stdout") client.schedule(0, "stdout", () => onStdout(text));
        else {
          started.endOfStderr = `${started.endOfStderr}${text}`.slice(-STDERR_CHARACTERS);
          machine.observer.onOutput?.(clientOf(node), stream, text);
        }
      },
      onEnd: ({ how }) => {
        started.isRunning = false;
        stepper.close();
        this.#steppers.delete(stepper);
        client.schedule(0, "exit", () => onEnded(how));
      },
      onProblem: (it) => (it.kind === "fatal" ? simulation.fail(it.error) : onProblem(node, it)),
    });
    this.#steppers.add(stepper);
    stepper.start(placed, policy.fastestStartUs);
    return started;
  }

  async close(): Promise<void> {
    for (const stepper of this.#steppers) stepper.close();
    this.#steppers.clear();
  }
}

function clientOf(node: string): string {
  return `${node}-client`;
}
