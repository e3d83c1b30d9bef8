import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import path from "node:path";
import { stripVTControlCharacters } from "node:util";
import { versionIn } from "../core/values/version-order.ts";
import type { Progress } from "./source.ts";

type Env = Readonly<Record<string, string>>;

const TIMEOUT_MS = 30_000;
const PROGRESS_EVERY_MS = 5_000;
const PROGRESS_CHARS = 100;
const ERROR_LINES = 6;

/** A suite plans hundreds of jobs, and some servers need a second to print their version. */
const printed = new Map<string, string>();

/** Whether a shell on this machine would find a program by this name or path. */
export function isProgramHere(program: string): boolean {
  if (program.includes(path.sep)) return existsSync(program);
  const folders = (process.env.PATH ?? "").split(path.delimiter);
  return folders.some((folder) => existsSync(path.join(folder, program)));
}

/** The first version number that a command prints. Undefined if there is no command, or if it fails. */
export function versionPrintedBy(
  command: readonly string[] | undefined,
  env: Env = {},
): string | undefined {
  return command && versionIn(rememberedOutputOf(command, env) ?? "");
}

/** Like {@link outputOf}, but a command that has succeeded does not run again. */
export function rememberedOutputOf(command: readonly string[], env: Env = {}): string | null {
  const key = JSON.stringify([command, env, process.env.PATH]);
  const output = printed.get(key) ?? outputOf(command, env);
  if (output !== null) printed.set(key, output);
  return output;
}

/** The stdout and then the stderr of a quick command. Null if it fails. */
export function outputOf([program = "", ...args]: readonly string[], env: Env = {}): string | null {
  const { status, stderr, stdout } = spawnSync(program, args, {
    encoding: "utf8",
    env: { ...process.env, ...env },
    timeout: TIMEOUT_MS,
  });
  return status === 0 ? stdout + stderr : null;
}

/**
 * Runs a slow command, and reports its latest line every few seconds.
 * @returns its stdout.
 * @throws Error with the lines that explain a failure.
 */
export async function runWithProgress(
  program: string,
  args: readonly string[],
  options: { readonly cwd?: string; readonly env?: Env },
  { onProgress, signal }: Progress,
): Promise<string> {
  const { execa } = await import("execa");
  const child = execa(program, args, {
    ...options,
    all: true,
    cancelSignal: signal,
    reject: false,
    stdin: "ignore",
  });
  let latest = "";
  let waitedMs = 0;
  child.all.on("data", (chunk) => {
    latest = linesOf(String(chunk)).at(-1) ?? latest;
  });
  const timer = setInterval(() => {
    waitedMs += PROGRESS_EVERY_MS;
    onProgress(`  ${program}, ${waitedMs / 1_000} s: ${latest.slice(0, PROGRESS_CHARS)}`);
  }, PROGRESS_EVERY_MS);
  const { all, failed, shortMessage, stderr, stdout } = await child;
  clearInterval(timer);
  if (!failed) return stdout;
  // Maven prints the cause to stdout, and then general advice.
  const cause = /^\[ERROR\] (.*?) -> \[Help/ms
    .exec(linesOf(stdout).join("\n"))?.[1]
    ?.replaceAll("[ERROR]", "")
    .trim();
  throw new Error(
    cause ??
      (linesOf(stderr || all)
        .slice(-ERROR_LINES)
        .join("\n") ||
        shortMessage),
  );
}

function linesOf(text = ""): readonly string[] {
  return stripVTControlCharacters(text)
    .split(/[\r\n]/)
    .map((line) => line.trim())
    .filter(Boolean);
}
