import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { formatOp } from "../../../history/history-line.ts";
import { passingRun } from "../../../report/testing/fixtures.ts";
import { startServer } from "../server.ts";

export const { plan, verdict, history } = passingRun();

/** Serves three runs, one of them in progress, next to a file that must not be served. */
export async function serveRuns() {
  const top = mkdtempSync(join(tmpdir(), "faultline-serve-"));
  const results = join(top, "results");
  const addRun = (name: string, files: Readonly<Record<string, string>>): void => {
    const folder = join(results, "raft-kv-register", name);
    mkdirSync(join(folder, "nodes", "n1"), { recursive: true });
    writeFileSync(join(folder, "plan.json"), JSON.stringify(plan));
    writeFileSync(join(folder, "nodes", "n1", "report.html"), "<script>alert(1)</script>");
    for (const [file, content] of Object.entries(files)) writeFileSync(join(folder, file), content);
  };
  addRun("done-1", { "verdict.json": JSON.stringify(verdict), "report.html": "<p>report</p>" });
  const broken = { ...verdict, valid: false, reason: "Key <b>k</b> is not linearizable." };
  addRun("done-2", { "verdict.json": JSON.stringify(broken), "report.html": "<p>2</p>" });
  addRun("going-on", { "history.jsonl": linesOf(0, 400) });
  const outside = join(top, "outside.txt");
  writeFileSync(outside, "secret");
  symlinkSync(outside, join(results, "raft-kv-register", "link.txt"));
  const server = await startServer({ results, host: "127.0.0.1", port: 0 });
  const close = async (): Promise<void> => {
    await server.close();
    rmSync(top, { recursive: true });
  };
  return { results, url: server.url, addRun, close };
}

export function linesOf(from: number, to: number): string {
  return history.ops
    .slice(from, to)
    .map((op) => `${formatOp(op)}\n`)
    .join("");
}
