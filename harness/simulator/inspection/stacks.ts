import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, relative } from "node:path";
import { errorCodeOf, messageOf } from "../../core/errors.ts";
import { groupBy } from "../../core/history/history.ts";
import type { Frame, ProgramStacks, ThreadGroup } from "../../core/history/trace.ts";
import type { SteppedMachine } from "../engine/stepped-machine.ts";
import { frameOf } from "../nodejs/source-recorder.ts";
import { gdbArguments, writeCoreFile } from "./core-file.ts";
import { processesOf, type StoppedProcess } from "./processes.ts";
import {
  type Call,
  type DumpedThread,
  goroutinesIn,
  javaThreadsIn,
  nativeThreadsIn,
} from "./stack-dumps.ts";

const MAX_PROCESSES = 8;
const MAX_CALLS = 64;
const GDB_TIMEOUT_MS = 60_000;
const GO_MARK = Buffer.from("\xff Go buildinf:", "latin1");
const GDB_SETTINGS = ["debuginfod enabled off", "auto-load off", "print frame-arguments presence"];

type Dump = Pick<ProgramStacks, "problem" | "text" | "unit"> & {
  readonly threads: readonly DumpedThread[];
};

/**
 * Takes the stacks of a machine's programs. Go programs die of that, so the run must be over.
 * @returns a function to call once after the simulation, whose watchdog would not wait for gdb.
 */
export function takeStacks(machine: SteppedMachine): () => readonly ProgramStacks[] {
  const node = machine.name;
  // The end of one process can end the others, so core files come first.
  const dumps = processesOf(machine)
    .slice(0, MAX_PROCESSES)
    .map((process) => ({ process, runtime: runtimeOf(process) }))
    .sort((a, b) => a.runtime - b.runtime)
    .map(({ process, runtime }) => {
      const dump = runtime === NATIVE ? nativeDump(process) : ownDump(machine, process, runtime);
      return { program: basename(process.program), dump };
    });
  return () =>
    [...groupBy(dumps, (it) => it.program)].map(([program, alike]) => {
      const all = alike.map(({ dump }) => dump());
      const { problem, unit } = all[0] as Dump;
      const groups = folded(all.flatMap(({ threads }) => threads));
      const text = all.map((it) => it.text).join("\n");
      return {
        node,
        program,
        unit,
        groups,
        text,
        ...(groups.length === 0 && problem && { problem }),
      };
    });
}

const [NATIVE, JAVA, GO] = [0, 1, 2];

function runtimeOf({ folder, mappings }: StoppedProcess): number {
  if (mappings.some(({ file }) => file?.endsWith("/libjvm.so"))) return JAVA;
  return readFileSync(`${folder}/exe`).includes(GO_MARK) ? GO : NATIVE;
}

/** Go prints its goroutines for SIGQUIT too, but many servers catch that signal to shut down. */
function ownDump(machine: SteppedMachine, { id }: StoppedProcess, runtime: number): () => Dump {
  const [signal, unit, read] =
    runtime === GO
      ? (["SIGABRT", "goroutine", goroutinesIn] as const)
      : (["SIGQUIT", "thread", javaThreadsIn] as const);
  const text = machine.outputAfter(id, signal);
  const problem = `It printed no stacks after ${signal}. It may handle that signal, or redirect its output.`;
  return () => ({ unit, text, problem, threads: read(text) });
}

function nativeDump(process: StoppedProcess): () => Dump {
  const folder = mkdtempSync(join(tmpdir(), "faultline-core-"));
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  const core = join(folder, "core");
  try {
    writeCoreFile(process, core);
  } catch (thrown) {
    remove();
    const problem = `Its core file could not be written: ${messageOf(thrown)}`;
    return () => ({ unit: "thread", text: "", problem, threads: [] });
  }
  return () => {
    const settings = GDB_SETTINGS.flatMap((it) => ["-iex", `set ${it}`]);
    const command = ["-batch", "-nx", ...settings, "-ex", `thread apply all bt ${MAX_CALLS}`];
    const { error, stderr, stdout } = spawnSync(
      "gdb",
      [...command, ...gdbArguments(process, core)],
      {
        encoding: "utf8",
        timeout: GDB_TIMEOUT_MS,
        maxBuffer: 2 ** 27,
      },
    );
    remove();
    const problem =
      errorCodeOf(error) === "ENOENT"
        ? "Install gdb, and replay the run."
        : `gdb failed: ${error ? messageOf(error) : stderr.trim().split("\n").at(-1)}`;
    const text = (stdout ?? "").replace(/^\[New LWP.*\n/gm, "");
    return { unit: "thread", text, problem, threads: nativeThreadsIn(text) };
  };
}

/** Threads that wait for a lock come first, and then those in the program's own code. */
function folded(threads: readonly DumpedThread[]): readonly ThreadGroup[] {
  const rankOf = ({ calls, waitsForLock }: DumpedThread): number =>
    2 * Number(waitsForLock) + Number(calls.some((it) => !it.isInLibrary));
  const ranked = threads.toSorted((a, b) => rankOf(b) - rankOf(a));
  return [...groupBy(ranked, (it) => JSON.stringify(it)).values()].map((alike) => {
    const { calls, state, waitsForLock } = alike[0] as DumpedThread;
    const shown = calls.slice(0, MAX_CALLS).map((it) => ({ name: it.name, ...placeOf(it) }));
    return { count: alike.length, state, waitsForLock, calls: shown };
  });
}

/** A program names its own files, so only those in the project are read. */
function placeOf({ file = "", isInLibrary, line = 0 }: Call): Frame {
  const isInProject = file !== "" && !isInLibrary && !relative("", file).startsWith("..");
  if (isInProject) return frameOf({ file, line });
  return { file, line, isInPackage: isInLibrary, code: [], firstLine: line };
}
