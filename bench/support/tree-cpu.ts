import { readdirSync, readFileSync } from "node:fs";

const MS_PER_TICK = 10;

/** The CPU time that this process and all its descendants use during `work`. Linux only. */
export async function cpuMsOf(work: () => Promise<unknown>): Promise<number> {
  const before = treeCpuMs(process.pid);
  await work();
  return treeCpuMs(process.pid) - before;
}

/** The CPU time so far of a process and its descendants, including those that have exited. 0 if the process is gone. */
export function treeCpuMs(pid: number): number {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ") ?? [];
    const children = readdirSync(`/proc/${pid}/task`).flatMap(
      (task) => readFileSync(`/proc/${pid}/task/${task}/children`, "utf8").match(/\d+/g) ?? [],
    );
    const own = fields.slice(11, 15).map((ticks) => MS_PER_TICK * Number(ticks));
    return [...own, ...children.map((it) => treeCpuMs(Number(it)))].reduce((a, b) => a + b);
  } catch {
    return 0;
  }
}
