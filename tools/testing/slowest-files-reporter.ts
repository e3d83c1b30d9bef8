import { relative } from "node:path";
import type { Reporter, TestModule } from "vitest/node";

/** Prints the slowest test files. The times include loading their imports. */
export function slowestFilesReporter(count: number): Reporter {
  return {
    onTestRunEnd(modules) {
      const slowest = modules.toSorted((a, b) => tookMs(b) - tookMs(a)).slice(0, count);
      const total = modules.reduce((sum, module) => sum + tookMs(module), 0);
      const lines = slowest.map((module) => `${seconds(tookMs(module))}  ${nameOf(module)}`);
      console.log([`${seconds(total)}  all files; the slowest:`, ...lines, ""].join("\n"));
    },
  };
}

function tookMs(module: TestModule): number {
  const { collectDuration, setupDuration, duration } = module.diagnostic();
  return collectDuration + setupDuration + duration;
}

function nameOf({ moduleId }: TestModule): string {
  return relative(process.cwd(), moduleId);
}

function seconds(durationMs: number): string {
  return `${(durationMs / 1_000).toFixed(1).padStart(7)} s`;
}
