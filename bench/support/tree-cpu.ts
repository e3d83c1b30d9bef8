import { readdirSync, readFileSync } from "node:fs";

const MS_PER_TICK = 10;

/** The CPU time that this process and all its descendants use during `work`. Linux only. */
export async function cpuMsOf(work: () => Promise<unknown>): Promise<number> {
  const before = ticksOf(process.pid);
  await work();
  return MS_PER_TICK * (ticksOf(process.pid) - before);
}

/** Includes the descendants that have exited. */
function ticksOf(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ") ?? [];
  const children = readdirSync(`/proc/${pid}/task`).flatMap(
    (task) => readFileSync(`/proc/${pid}/task/${task}/children`, "utf8").match(/\d+/g) ?? [],
  );
  return [...fields.slice(11, 15).map(Number), ...children.map((it) => ticksOf(Number(it)))].reduce(
    (a, b) => a + b,
  );
}
