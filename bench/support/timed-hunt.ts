// Runs the hunt of one case until it has found its bugs, and times each of its failures.

import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { execa } from "execa";
import type { Bug, BugCase } from "../fixtures/bug-cases.ts";
import { createCgroup } from "./cgroup-cpu.ts";

/** A line of a hunt's finds.jsonl, and when it appeared. */
export interface TimedFind {
  readonly group: string;
  readonly seed: number;
  readonly folder: string;
  readonly afterS: number;
}

export interface TimedHunt {
  readonly finds: readonly TimedFind[];
  readonly spentS: number;
  /** Whether the hunt gave up with a verdict. */
  readonly hasEnded: boolean;
}

export interface HuntSetup {
  readonly build: string;
  readonly programs: string;
  readonly on: string;
  readonly flags: readonly string[];
  readonly interrupt: AbortSignal;
}

const POLL_MS = 200;
/** The exit codes of a hunt that has a verdict. */
const VERDICTS = [0, 1, 2];

export function findOf(bug: Bug, finds: readonly TimedFind[]): TimedFind | undefined {
  const { failure = "", unless } = bug;
  return finds.find(
    ({ group, seed }) =>
      group.match(failure) &&
      !(unless && finds.some((it) => it.seed === seed && it.group.match(unless))),
  );
}

export function isOver({ bugs, limitS }: BugCase, { finds, hasEnded, spentS }: TimedHunt): boolean {
  return hasEnded || spentS >= limitS || bugs.every((it) => findOf(it, finds));
}

/**
 * Times are CPU seconds in the simulator, and real seconds elsewhere.
 * @param folder is emptied first, because what an earlier hunt has learned would shorten the times.
 */
export async function timeHunt(it: BugCase, folder: string, setup: HuntSetup): Promise<TimedHunt> {
  const { build, flags, interrupt, on, programs } = setup;
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(join(folder, "node_modules"), { recursive: true });
  symlinkSync(build, join(folder, "node_modules/faultline"));
  const filter = (path: string): boolean => !/\/(node_modules|results)$/.test(path);
  if (it.folder) cpSync(join(programs, it.folder), folder, { recursive: true, filter });

  const group = on === "sim" ? createCgroup() : null;
  const budget = group ? "24h" : it.limitS;
  const args = `${it.hunt} --on ${on} --budget ${budget} --jobs 1 --keep-going --no-shrink`.split(
    " ",
  );
  const command = [process.execPath, join(build, "dist/harness/cli/main.js"), "hunt", ...args];
  const log = { file: join(folder, "hunt.log") };
  // The hunt has its own process group and gets one interrupt, because a second would end it before its cleanup.
  const child = execa(
    "sh",
    [...(group?.shellArgs ?? ["-c", 'exec "$0" "$@"']), ...command, ...flags],
    {
      cwd: folder,
      env: it.env ?? {},
      detached: true,
      reject: false,
      stdio: ["ignore", log, log],
    },
  );
  const startedMs = performance.now();
  const file = join(folder, "results/hunts", args[0] ?? "", "finds.jsonl");
  const finds: TimedFind[] = [];
  try {
    for (;;) {
      const exit = await Promise.race([child, setTimeout(POLL_MS)]);
      const spentS = group?.cpuS() ?? (performance.now() - startedMs) / 1_000;
      // The hunt may be writing the last line.
      const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n").slice(0, -1) : [];
      for (const line of lines.slice(finds.length))
        finds.push({ ...JSON.parse(line), afterS: spentS });
      const hunt = { finds, spentS, hasEnded: VERDICTS.includes(exit?.exitCode ?? -1) };
      if (exit || interrupt.aborted || isOver(it, hunt)) return hunt;
    }
  } finally {
    child.kill("SIGINT");
    await child;
    await group?.remove();
  }
}
