import { readFileSync, readlinkSync } from "node:fs";
import { basename } from "node:path";
import { groupBy } from "../../core/history/history.ts";
import type { SteppedMachine, StoppedThread } from "../engine/stepped-machine.ts";

const SHELL = /^(?:(?:ba|da|z)?sh|busybox|tini|dumb-init|sleep|tee)$/;

export interface StoppedProcess {
  readonly id: number;
  /** Its folder in `/proc`. */
  readonly folder: string;
  /** The file of the host that it runs. */
  readonly program: string;
  /** The calling thread comes first. */
  readonly threads: readonly StoppedThread[];
  readonly mappings: readonly Mapping[];
}

export interface Mapping {
  readonly start: number;
  readonly end: number;
  readonly offset: number;
  /** Such as `rw-p`. */
  readonly access: string;
  /** Null unless it maps a file. */
  readonly file: string | null;
  /** Whether it has pages that no file of the host has. */
  readonly hasOwnPages: boolean;
}

/** The processes of a machine, with the calling one first. Start scripts are left out if anything else runs. */
export function processesOf(machine: SteppedMachine): readonly StoppedProcess[] {
  const threads = machine.threads().toSorted((a, b) => Number(b.isCalling) - Number(a.isCalling));
  const all = [...groupBy(threads, (it) => it.process)].map(([id, own]) => {
    const folder = `${machine.root}/proc/${id}`;
    const program = machine.hostPathOf(readlinkSync(`${folder}/exe`));
    return { id, folder, program, threads: own, mappings: mappingsIn(folder, machine) };
  });
  const wanted = all.filter((it) => it.threads[0]?.isCalling || !SHELL.test(basename(it.program)));
  return wanted.length > 0 ? wanted : all;
}

function mappingsIn(folder: string, machine: SteppedMachine): readonly Mapping[] {
  const entries = readFileSync(`${folder}/smaps`, "utf8").split(/^(?=[\da-f]+-)/m);
  return entries.flatMap((entry) => {
    const [, start = "", end = "", access = "", offset = "", path = ""] =
      /^(\w+)-(\w+) (\S+) (\w+) \S+ \d+ *(.*)/.exec(entry) ?? [];
    // The kernel's own pages lie beyond the integers that a number holds.
    if (path === "[vsyscall]" || path.startsWith("[vvar")) return [];
    const has = (field: string): boolean => new RegExp(`^${field}: +[1-9]`, "m").test(entry);
    return {
      start: Number.parseInt(start, 16),
      end: Number.parseInt(end, 16),
      offset: Number.parseInt(offset, 16),
      access,
      file: path.startsWith("/") ? machine.hostPathOf(path) : null,
      hasOwnPages: has("Anonymous") || has("Swap") || (access.endsWith("s") && has("Rss")),
    };
  });
}
