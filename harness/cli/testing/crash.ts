import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { execa } from "execa";
import { expect } from "vitest";
import { random } from "../../core/random.ts";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { waitUntil } from "./wait-until.ts";

const MAIN = compiledEntry("harness/cli/main.js");
/** An environment variable that marks the command and all its descendants. */
const MARK = "FAULTLINE_CRASH_TEST";
/** Time allowed for startup on a busy machine. */
const BEGIN_MS = 90_000;
/** Time allowed for leftover processes and containers to be removed. */
export const REAPED_MS = 15_000;

/** A command to kill while it runs. */
export interface CrashCase {
  readonly name: string;
  readonly args: (seed: number) => readonly string[];
  /** The content of faultline.config.ts. */
  readonly config?: string;
  /** Whether the command has got far enough for a kill to be a meaningful test. */
  readonly hasBegun: (cwd: string, pid: number) => boolean | Promise<boolean>;
  /** The kill happens at a random time within this period after `hasBegun`. */
  readonly withinMs: number;
  /** Matches the command line of a descendant to kill one second before the command. */
  readonly first?: RegExp;
}

/** The working directory and process ID of a killed command. */
export interface Crashed {
  readonly cwd: string;
  readonly pid: number;
}

/** Kills the command with SIGKILL, and expects all its descendants to exit within `REAPED_MS`. */
export async function crash(course: CrashCase, seed: number): Promise<Crashed> {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "faultline-crash-")));
  if (course.config) writeFileSync(join(cwd, "faultline.config.ts"), course.config);
  const command = execa(process.execPath, [MAIN, ...course.args(seed)], {
    cwd,
    reject: false,
    stdin: "ignore",
    stdout: "ignore",
    cleanup: false,
    stderr: { file: join(cwd, "stderr.log") },
    env: { [MARK]: cwd },
  });
  const pid = command.pid as number;
  const hasEnded = () => command.exitCode !== null;
  const isUnderWay = async () => hasEnded() || (await course.hasBegun(cwd, pid));
  if (!(await waitUntil(isUnderWay, BEGIN_MS)) || hasEnded()) {
    command.kill("SIGKILL");
    throw new Error(`The command did not start: ${readFileSync(join(cwd, "stderr.log"), "utf8")}`);
  }
  await sleep(random(seed, `crash ${course.name}`).below(course.withinMs));
  const { first } = course;
  const worker = first && processesOf(cwd).find((each) => first.test(commandLineOf(each)));
  if (worker) {
    process.kill(worker, "SIGKILL");
    await sleep(1_000);
  }
  expect(processesOf(cwd)).toContain(pid);
  command.kill("SIGKILL");
  await command;
  await waitUntil(() => processesOf(cwd).length === 0, REAPED_MS);
  expect(processesOf(cwd).map(commandLineOf)).toEqual([]);
  return { cwd, pid };
}

/** Expects `check` to read every complete line of every history, then removes the folder. */
export async function expectNothingLost({ cwd }: Crashed): Promise<number> {
  const histories = readdirSync(cwd, { recursive: true, encoding: "utf8" }).filter(
    (path) => path.endsWith("history.jsonl") && !path.includes("latest"),
  );
  for (const path of histories) {
    const lines = readFileSync(join(cwd, path), "utf8").split("\n").slice(0, -1);
    const ops = lines
      .map((line) => JSON.parse(line))
      .filter(({ process }) => process !== "nemesis");
    const args = [MAIN, "check", join(path, ".."), "--json"];
    const check = await execa(process.execPath, args, { cwd, reject: false });
    const verdict = JSON.parse(check.stdout);
    expect(verdict.interrupted).toBe(true);
    expect(verdict.valid).not.toBe(false);
    expect(verdict.ops.total.invoked).toBe(ops.filter(({ type }) => type === "invoke").length);
    expect(verdict.ops.total.ok).toBe(ops.filter(({ type }) => type === "ok").length);
  }
  rmSync(cwd, { recursive: true });
  return histories.length;
}

/** Whether the latest run has completed an operation. */
export function hasOkOperation(cwd: string): boolean {
  try {
    return readFileSync(join(cwd, "results", "latest", "history.jsonl"), "utf8").includes('"ok"');
  } catch {
    return false;
  }
}

/** The IDs of the command that was started in `cwd` and of its descendants. */
export function processesOf(cwd: string): readonly number[] {
  return readdirSync("/proc")
    .filter((pid) => /^\d+$/.test(pid) && fileOf(pid, "environ").includes(`${MARK}=${cwd}\0`))
    .map(Number);
}

function commandLineOf(pid: number): string {
  return fileOf(String(pid), "cmdline").replaceAll("\0", " ");
}

function fileOf(pid: string, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, "latin1");
  } catch {
    return "";
  }
}
