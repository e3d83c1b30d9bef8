import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { BenchOperation } from "./generate.ts";

/** Runs Porcupine, the Go checker, for comparison. */
export interface GoPorcupine {
  /** Checks cas-register histories, one at a time. */
  check(histories: readonly (readonly BenchOperation[])[], initial: unknown): GoResult;
  dispose(): void;
}

export interface GoResult {
  /** The numbers of histories that were ok, were illegal, or timed out. */
  readonly Ok: number;
  readonly Illegal: number;
  readonly Unknown: number;
  /** CPU time of the checks, excluding reading the input. */
  readonly CpuMs: number;
  /** Peak memory of the process. */
  readonly PeakMb: number;
}

/**
 * Wraps the compiled `go-porcupine/main.go`. Returns null if no path is given.
 * @param program the path of the executable, from PORCUPINE_GO.
 */
export function goPorcupine(program: string | undefined, timeoutMs: number): GoPorcupine | null {
  if (!program) return null;
  const folder = mkdtempSync(join(tmpdir(), "porcupine-bench-"));
  const env = { ...process.env, GOMAXPROCS: "1" };
  return {
    check(histories, initial) {
      const file = join(folder, "history.jsonl");
      writeFileSync(file, linesOf(histories, initial));
      const output = execFileSync(program, [file, String(timeoutMs)], { env, encoding: "utf8" });
      return JSON.parse(output) as GoResult;
    },
    dispose: () => rmSync(folder, { recursive: true }),
  };
}

/** The input of the Go program: the initial value, then one operation per line, with values as JSON text. */
function linesOf(histories: readonly (readonly BenchOperation[])[], initial: unknown): string {
  const lines = [JSON.stringify({ A: JSON.stringify(initial) })];
  histories.forEach((history, number) => {
    for (const { process, input, output, call, return: end } of history) {
      const [a, b] =
        input.f === "cas" ? [input.from, input.to] : ["value" in input ? input.value : null];
      lines.push(
        JSON.stringify({
          History: number,
          Client: Number(process ?? 0),
          F: input.f,
          Key: input.key,
          A: JSON.stringify(a),
          B: JSON.stringify(b ?? null),
          Output: JSON.stringify(output ?? null),
          Call: call,
          // Porcupine needs a return time. The Go model accepts any outcome of an operation that never returned.
          Return: end ?? Number.MAX_SAFE_INTEGER,
          Returned: end !== null,
        }),
      );
    }
  });
  return `${lines.join("\n")}\n`;
}
