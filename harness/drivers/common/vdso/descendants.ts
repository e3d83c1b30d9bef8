import { readdirSync, readFileSync } from "node:fs";

/** All descendants of a process, excluding zombies. Pid 0 selects all processes. */
export function descendantsOf(pid: number): readonly number[] {
  const all = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
  const parents = new Map(all.map((name) => [Number(name), parentOf(name)]));
  const isBelow = (one: number | undefined): boolean =>
    one !== undefined && (parents.get(one) === pid || isBelow(parents.get(one)));
  return [...parents.keys()].filter(isBelow);
}

/** Returns undefined if the process has exited. */
function parentOf(pid: string): number | undefined {
  try {
    // The program name, in parentheses, can contain any character.
    const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
    const parent = /.*\) [^Z] (\d+)/s.exec(stat)?.[1];
    return parent === undefined ? undefined : Number(parent);
  } catch {
    return undefined;
  }
}
