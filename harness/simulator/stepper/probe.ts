import { PERFECT_LINKS } from "../../cluster/cluster.ts";
import { DEFAULT_POLICY, type Threading } from "../../core/plans/stepper-policy.ts";
import type { RunCode } from "../code/code.ts";
import type { Ending, ServiceObserver } from "../engine/incarnation.ts";
import { World } from "../engine/world.ts";
import { Tcp } from "../tcp/tcp.ts";
import { LIMITS } from "./limits.ts";
import { NodeCode } from "./node-code.ts";
import { type HostCommand, hostPathOf, placedCommand, placedFiles } from "./placement.ts";
import type { Problem } from "./problems.ts";
import { Stepper } from "./stepper.ts";

const HOST = "n1";
const DATA_FOLDER = "/data";

export interface LoneRun {
  /** Of stdout and stderr. */
  readonly output: string;
  /** Undefined if all threads wait forever. */
  readonly ending: Ending | undefined;
  readonly problems: readonly Problem[];
  readonly hash: string;
}

/** Runs one command to its end on a simulated machine of its own. @throws as {@link Stepper} does. */
export function runAlone(
  given: HostCommand,
  seed = 1,
  observer: ServiceObserver = {},
  threading?: Threading,
  policy = DEFAULT_POLICY,
  code?: RunCode,
): LoneRun {
  const world = new World();
  const hosts = new Map([[HOST, []]]);
  const tcp = new Tcp({ world, seed, observer, hosts, conditions: PERFECT_LINKS });
  const command = placedCommand(given, DATA_FOLDER);
  const [chunks, problems]: [Buffer[], Problem[]] = [[], []];
  let ending: Ending | undefined;
  const stepper = new Stepper({
    world,
    tcp,
    threading,
    policy,
    code:
      code && new NodeCode(code, { node: HOST, seed, observer, nowUs: () => world.nowUs }, given),
    machine: {
      node: HOST,
      seed,
      dataFolder: DATA_FOLDER,
      observer,
      nowUs: () => world.nowUs,
      wallClockMs: () => world.startMs + Math.floor(world.nowUs / 1_000),
    },
    view: {
      ...placedFiles(given),
      hosts: tcp.hostsSeenBy(HOST),
      dataFolder: DATA_FOLDER,
      diskMegabytes: LIMITS.diskMegabytes,
      files: {},
      logs: [],
    },
    hostPathOf: (path) => hostPathOf(path, given),
    onOutput: (_, data) => chunks.push(data),
    onEnd(it) {
      ending = it;
    },
    onProblem: (problem) => problems.push(problem),
  });
  try {
    stepper.stallsUntilUs = Number.POSITIVE_INFINITY;
    stepper.start(command, 0);
    while (ending === undefined && world.step());
  } finally {
    stepper.close();
  }
  return { output: Buffer.concat(chunks).toString(), ending, problems, hash: world.hash };
}

/** Builds the stepper if necessary, and tries it. @throws UsageError or HarnessError, which says what this machine lacks. */
export function assertStepperWorks(): void {
  const { problems } = runAlone({ command: ["/bin/sh", "-c", ":"], env: {}, project: null });
  for (const problem of problems) if (problem.kind === "fatal") throw problem.error;
}
