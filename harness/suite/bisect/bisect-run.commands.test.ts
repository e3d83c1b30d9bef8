import { execFileSync } from "node:child_process";
import { mkdtempSync, realpathSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { appendToResultsLog } from "../../core/suites/results-log.ts";
import { violating } from "../testing/scripted.ts";
import { bisectJob } from "./bisect-run.ts";

afterEach(() => vi.restoreAllMocks());

/** Creates commits 0 to 7. From commit 5 on, every second run fails. Commit 4 does not build. */
function repository(): { readonly cwd: string; readonly commits: readonly string[] } {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "faultline-bisect-test-")));
  const git = (...args: readonly string[]) =>
    execFileSync("git", ["-c", "user.name=t", "-c", "user.email=t@example.org", ...args], {
      cwd,
      encoding: "utf8",
    }).trim();
  git("init", "--quiet");
  const commits = Array.from({ length: 8 }, (_, n) => {
    writeFileSync(join(cwd, "build.sh"), n === 4 ? "exit 3" : "exit 0");
    const fails = `if [ -e ran ]; then exit 1; fi; touch ran; exit 0`;
    writeFileSync(join(cwd, "harness.sh"), n >= 5 ? fails : "exit 0");
    writeFileSync(join(cwd, "n"), String(n));
    git("add", "-A");
    git("commit", "--quiet", "-m", `commit ${n}`);
    return git("rev-parse", "HEAD");
  });
  return { cwd, commits };
}

test("finds the bad commit, using separate checkouts and repeated runs", async () => {
  const { cwd, commits } = repository();
  vi.spyOn(process, "cwd").mockReturnValue(cwd);
  const job = {
    suite: "s",
    runName: "2026-11-20",
    cell: "c",
    args: ["run", "x"],
    seed: 1,
    attempt: 1,
    limitMs: 1,
  };
  appendToResultsLog(join(cwd, "out", "s", "ledger.jsonl"), {
    schema: 1,
    suite: "s",
    runName: "2026-11-20",
    task: "c",
    cell: "c",
    why: "fill",
    outcome: "violation",
    reason: "stale",
    fingerprint: "0123456789ab",
    bug: null,
    isExpected: false,
    system: "x",
    workload: null,
    nemesis: null,
    driver: "sim",
    attempts: 1,
    hits: 2,
    tries: 4,
    elapsedMs: 1,
    commit: null,
    finishedAt: "2026-11-20T03:00:00Z",
    result: violating(job, "stale-read"),
  });
  const flags = {
    suite: "s",
    good: commits[0] ?? "",
    bad: commits[7] ?? "",
    json: false,
    build: "sh build.sh",
    faultline: "sh harness.sh",
    out: join(cwd, "out"),
  };
  const abort = new AbortController().signal;
  const found = await bisectJob({ ...flags, job: "0123456789ab" }, abort, () => {});
  expect(found).toMatchObject({ cell: "c", repeats: 5, command: "sh harness.sh run x" });
  // Commit 4 was skipped, so either 4 or 5 could be the first bad commit.
  expect(found.suspects).toEqual(commits.slice(3, 6));
  expect(found.confidence).toBeGreaterThan(0.9);
  expect(
    execFileSync("git", ["worktree", "list"], { cwd, encoding: "utf8" }).trim().split("\n"),
  ).toHaveLength(1);

  const attempt = (more: object) => bisectJob({ ...flags, job: "c", ...more }, abort, () => {});
  await expect(attempt({ job: "d" })).rejects.toMatchObject({ exitCode: 254 });
  await expect(attempt({ good: commits[7], bad: commits[0] })).rejects.toThrow(
    /No commits lead from --good/,
  );
});
