import { mkdtempSync, readFileSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { execa } from "execa";

/**
 * Creates a cgroup below this process's, which needs root or a delegated cgroup. A parent's CPU time would omit the
 * processes that it did not wait for, such as those of a killed node.
 */
export function createCgroup() {
  const own = readFileSync("/proc/self/cgroup", "utf8");
  const v1 = /cpuacct[^:]*:(.*)/.exec(own)?.[1];
  const parent = v1 ? `cpuacct${v1}` : (/^0::(.*)/m.exec(own)?.[1] ?? "");
  const group = mkdtempSync(join("/sys/fs/cgroup", parent, "bench-"));
  const read = (name: string): string => readFileSync(join(group, name), "utf8");
  const cpuS = (): number =>
    v1
      ? Number(read("cpuacct.usage")) / 1e9
      : Number(/usage_usec (\d+)/.exec(read("cpu.stat"))?.[1]) / 1e6;
  return {
    cpuS,
    /** With these arguments before it, `sh` runs a command in the group. */
    shellArgs: ["-c", 'echo $$ > "$0/cgroup.procs" || exit 255; exec "$@"', group],
    /** Waits until the group is empty, and returns its CPU time. */
    async remove(): Promise<number> {
      for (let polls = 0; polls < 300 && read("cgroup.procs") !== ""; polls++)
        await setTimeout(100);
      const total = cpuS();
      rmdirSync(group);
      return total;
    },
  };
}

export async function runInCgroup(command: readonly string[]) {
  const group = createCgroup();
  const { exitCode, stderr, stdout } = await execa("sh", [...group.shellArgs, ...command], {
    reject: false,
  });
  return { cpuS: await group.remove(), exitCode, stderr, stdout };
}
