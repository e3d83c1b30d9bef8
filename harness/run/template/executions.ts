import { mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { ProgramExecution, ProgramExit, ProgramHost } from "../../cluster/program-host.ts";
import { messageOf } from "../../core/errors.ts";
import type { Op } from "../../core/history/op.ts";
import { plainLines } from "../../core/text/visible.ts";
import type { AssertionWatch } from "../assertions/assertion-watch.ts";
import type { Journal, OpLine } from "../runner/journal.ts";
import type { Program } from "./choose-programs.ts";

const MAX_OUTPUT_CHARS = 256 * 1024;
const QUOTED_LINES = 10;

export interface ExecutionsOptions extends Pick<ProgramExecution, "onQuietRequest"> {
  readonly host: ProgramHost;
  readonly runFolder: string;
  readonly assertions: AssertionWatch | undefined;
  journal(): Journal;
  env(): Promise<ProgramExecution["env"]>;
}

/** Runs programs, and records each execution as an operation whose value is the folder with its output. */
export class Executions {
  /** Whether a program could not be run, which is an error of the test and not a finding. */
  isBroken = false;
  wasAnyKilled = false;
  /** The programs that have ended by themselves at least once. */
  readonly completed = new Set<Program>();
  onOp: (op: Op) => void = () => {};
  readonly #options: ExecutionsOptions;
  readonly #running = new Map<AbortController, { program: Program; ended: Promise<unknown> }>();
  /** A process whose operation had an unknown outcome is never used again. */
  readonly #freeProcesses: number[] = [];
  #processCount = 0;
  #count = 0;

  constructor(options: ExecutionsOptions) {
    this.#options = options;
  }

  get running(): readonly Program[] {
    return [...this.#running.values()].map(({ program }) => program);
  }

  /** Never rejects. */
  run(program: Program): Promise<ProgramExit> {
    const kill = new AbortController();
    const ended = this.#record(program, kill.signal).finally(() => this.#running.delete(kill));
    this.#running.set(kill, { program, ended });
    return ended;
  }

  async killAll(): Promise<void> {
    for (const kill of this.#running.keys()) kill.abort();
    await Promise.all([...this.#running.values()].map(({ ended }) => ended));
  }

  async #record(program: Program, signal: AbortSignal): Promise<ProgramExit> {
    const { assertions, env, host, onQuietRequest, runFolder } = this.#options;
    const journal = this.#options.journal();
    const process = this.#freeProcesses.shift() ?? this.#processCount++;
    const op = { process, f: program.name, value: `programs/${++this.#count}` };
    const folder = resolve(runFolder, op.value);
    let output = "";
    const onOutput = (text: string): void => {
      output = (output + text).slice(-MAX_OUTPUT_CHARS);
    };
    let exit: ProgramExit = null;
    this.onOp(journal.record({ ...op, type: "invoke" }));
    const unfollow = assertions?.follow(program.name, folder);
    try {
      mkdirSync(folder, { recursive: true });
      exit = await host.run(program, {
        folder,
        env: await env(),
        signal,
        onOutput,
        onQuietRequest,
      });
      writeFileSync(join(folder, "output.log"), output);
    } catch (thrown) {
      if (!this.isBroken)
        journal.note({
          note: "problem",
          message: `${program.path} could not be run: ${messageOf(thrown)}`,
        });
      this.isBroken = true;
    }
    unfollow?.();
    this.onOp(journal.record({ ...op, ...outcomeOf(exit, op.value, output) }));
    if (exit === null) this.wasAnyKilled = true;
    else {
      this.completed.add(program);
      this.#freeProcesses.push(process);
    }
    return exit;
  }
}

function outcomeOf(
  exit: ProgramExit,
  folder: string,
  output: string,
): Pick<OpLine, "error" | "type"> {
  if (exit === 0) return { type: "ok" };
  if (exit === null)
    return { type: "info", error: ["killed", "Faultline or a fault ended the program"] };
  const how = typeof exit === "number" ? `exited with status ${exit}` : `was ended by ${exit}`;
  const lines = plainLines(output.trimEnd(), 200).slice(-QUOTED_LINES);
  const quoted = output ? [`The end of ${folder}/output.log:`, ...lines] : [];
  return { type: "fail", error: ["nonzero-exit", [`${how}.`, ...quoted].join("\n")] };
}
