import type { Workload } from "../../../workloads/registry.ts";
import type { ClusterSetup, RunConnections } from "../../cluster/driver.ts";
import { isDriver, loadPrograms, type ProgramKind } from "../../core/history/programs.ts";
import { heals, RECOVERY_WAIT_MS, recoveryStatus } from "../../core/history/recovery-status.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { type Random, random } from "../../core/random.ts";
import type { Clock } from "../../core/time/clock.ts";
import { sleep } from "../../core/time/waiting.ts";
import type { Case } from "../case.ts";
import type { RunFolder } from "../folder/run-folder.ts";
import { QuietPeriods } from "../runner/quiet-periods.ts";
import type { ProgramPhases } from "../runner/run-options.ts";
import { choosePrograms, type Program } from "./choose-programs.ts";
import { Executions, type ExecutionsOptions } from "./executions.ts";

const TIMEOUT_MS = 60_000;
const POLL_MS = 20;
/** At the end, programs get this long even if nothing depends on their result. */
const GRACE_MS = 1_000;
/** A serial driver gives up its turn after this time, because another driver may never end. */
const SERIAL_WAIT_MS = 3_000;
const ANYTIME_PAUSE_MS = 500;

interface TemplateRunOptions
  extends Omit<ExecutionsOptions, "onQuietRequest">,
    Pick<RunConnections, "interrupt" | "log" | "onPhase"> {
  readonly template: NonNullable<Workload["template"]>;
  readonly plan: Plan;
  readonly clock: Clock;
}

/** Undefined unless the workload is a test template. */
export function templateRunOf(
  { plan, workload: { template } }: Case,
  { clock, endpoints, programsIn }: ClusterSetup,
  connections: RunConnections,
  { assertions }: Pick<ExecutionsOptions, "assertions">,
  journal: ExecutionsOptions["journal"],
  folder?: RunFolder,
): ProgramPhases | undefined {
  const host = template && programsIn?.(template.folder);
  if (!template || !host || !endpoints || !folder) return undefined;
  const env = async () => template.env(await endpoints());
  const recording = { assertions, journal, runFolder: folder.path };
  return new TemplateRun({ ...connections, ...recording, clock, env, host, plan, template });
}

/**
 * Decides when the programs of a test template run. They are not a generator's operations, because a replay or a shrunk
 * schedule must keep the template's rules too: a driver without its `first_` program would fail for no reason.
 */
class TemplateRun implements ProgramPhases {
  readonly #quiet = new QuietPeriods();
  readonly #options: TemplateRunOptions;
  readonly #executions: Executions;
  readonly #rng: Random;
  readonly #stopped = new AbortController();
  #programs: readonly Program[] = [];
  #unchosen: readonly string[] = [];

  constructor(options: TemplateRunOptions) {
    this.#options = options;
    this.#rng = random(options.plan.seed, "template");
    this.#executions = new Executions({
      ...options,
      onQuietRequest: (seconds) => this.#quiet.request(seconds),
    });
  }

  async open(): Promise<void> {
    const { host, interrupt, log, plan, template } = this.#options;
    const choice = { rng: this.#rng, seed: plan.seed };
    const { chosen, unchosen } = choosePrograms(await host.list(), template.folder, choice, log);
    [this.#programs, this.#unchosen] = [chosen, unchosen];
    await host.awaitSetup?.(template.timeoutMs ?? TIMEOUT_MS, interrupt);
  }

  async runFirst(): Promise<boolean> {
    const programs = [...new Set(this.#programs.map(({ name }) => name))];
    this.#options.journal().note({ note: "template", programs, unchosen: [...this.#unchosen] });
    return this.#runAlone("first");
  }

  runUnder(...phase: Parameters<ProgramPhases["runUnder"]>): Promise<void> {
    const [, interpreter] = phase;
    this.#executions.onOp = (op) => interpreter.observe(op);
    if (this.#options.plan.rate > 0) void this.#runDrivers();
    for (const program of this.#ofKind("anytime")) void this.#repeat(program);
    return this.#quiet.run(...phase);
  }

  async finish(): Promise<void> {
    const { clock, journal, onPhase, plan, template } = this.#options;
    const endNs = clock.now() + (template.timeoutMs ?? RECOVERY_WAIT_MS) * NS_PER_MS;
    const leftMs = (): number => (endNs - clock.now()) / NS_PER_MS;
    const load = loadPrograms(this.#programs.map(({ name }) => name));
    const hasRecovered = (): boolean =>
      recoveryStatus(journal().history()).some(
        ({ state, type }) => load.includes(type) && state === "served",
      );
    const repeats =
      !load.some(isDriver) ||
      (plan.rate > 0 && this.#ofKind("parallel_driver", "serial_driver").length > 0);
    onPhase("final");
    const hasHealed = heals(journal().history()).length > 0;
    if (repeats && hasHealed) await this.#until(hasRecovered, leftMs());
    this.#stopped.abort();
    const awaitsLoad = !hasRecovered();
    const isAwaited = (program: Program): boolean =>
      this.#ofKind("finally").length > 0 ||
      (awaitsLoad && load.includes(program.name)) ||
      (program.kind === "anytime" && !this.#executions.completed.has(program));
    await this.#until(() => !this.#executions.running.some(isAwaited), leftMs());
    await this.#until(() => this.#executions.running.length === 0, GRACE_MS);
    await this.#executions.killAll();
    await this.#runAlone("eventually");
    if (!this.#executions.wasAnyKilled) await this.#runAlone("finally");
  }

  async close(): Promise<void> {
    this.#stopped.abort();
    await this.#executions.killAll();
    await this.#options.host.close();
  }

  /** Runs the run's program of this kind, if it has one. Returns false if that did not succeed. */
  async #runAlone(kind: ProgramKind): Promise<boolean> {
    const { log, template } = this.#options;
    const [program] = this.#ofKind(kind);
    if (!program) return true;
    if (this.#isAborted()) return false;
    log(`Running ${program.name}.`);
    const exit = this.#executions.run(program);
    await this.#until(
      () => this.#executions.running.length === 0,
      template.timeoutMs ?? TIMEOUT_MS,
    );
    await this.#executions.killAll();
    return (await exit) === 0;
  }

  async #runDrivers(): Promise<void> {
    const { clock, plan } = this.#options;
    const all = this.#programs.filter(({ name }) => isDriver(name));
    // Each program has its share of the concurrency, so that a slow one cannot starve the others.
    const share = Math.max(
      1,
      Math.floor(plan.concurrency / this.#ofKind("parallel_driver").length),
    );
    while (all.length > 0 && this.#mayStart()) {
      const program = this.#rng.pick(all);
      if (program.kind === "parallel_driver") {
        const running = this.#drivers();
        if (
          running.length < plan.concurrency &&
          running.filter((it) => it === program).length < share
        )
          void this.#executions.run(program);
      } else {
        await this.#until(() => this.#drivers().length === 0, SERIAL_WAIT_MS);
        if (this.#drivers().length === 0 && this.#mayStart()) await this.#executions.run(program);
        if (program.kind === "singleton_driver") return;
      }
      await sleep(clock, 1_000 / plan.rate, this.#stopped.signal);
    }
  }

  async #repeat(program: Program): Promise<void> {
    while (this.#mayStart()) {
      await this.#executions.run(program);
      await sleep(this.#options.clock, ANYTIME_PAUSE_MS);
    }
  }

  async #until(isDone: () => boolean, limitMs: number): Promise<void> {
    const { clock } = this.#options;
    const endNs = clock.now() + limitMs * NS_PER_MS;
    while (!isDone() && !this.#isAborted() && clock.now() < endNs) await sleep(clock, POLL_MS);
  }

  #ofKind(...kinds: readonly ProgramKind[]): readonly Program[] {
    return this.#programs.filter(({ kind }) => kinds.includes(kind));
  }

  #drivers(): readonly Program[] {
    return this.#executions.running.filter(({ name }) => isDriver(name));
  }

  #isAborted(): boolean {
    return this.#options.interrupt.aborted || this.#executions.isBroken;
  }

  #mayStart(): boolean {
    return !this.#stopped.signal.aborted && !this.#isAborted();
  }
}
