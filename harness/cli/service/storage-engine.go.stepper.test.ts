import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, onTestFinished, test } from "vitest";
import { packageRoot } from "../../node/compiled-entry.ts";
import { ownProject } from "./testing/own-project.ts";

/** A simulation uses one core, which it may have to share with several tests. */
const TIMEOUT_MS = 900_000;
const RUN = "run engine --on sim --seed 1 --rate 20";

/** The project of docs/test-a-storage-engine.md. */
async function engineProject(edit = (source) => source) {
  const { cwd, faultline, remove } = ownProject(new Map(), TIMEOUT_MS);
  onTestFinished(remove);
  cpSync(join(packageRoot(), "examples/go-engine"), cwd, { recursive: true });
  cpSync(join(cwd, "engine.config.ts"), join(cwd, "faultline.config.ts"));
  const source = join(cwd, "engine/engine.go");
  writeFileSync(source, edit(readFileSync(source, "utf8")));
  await execa("go", ["build", "-o", "bin/server", "./server"], { cwd, env: { CGO_ENABLED: "0" } });
  return {
    faultline,
    run: (flags) => faultline(...`${RUN} ${flags}`.split(" ")),
    verdict: () => JSON.parse(readFileSync(join(cwd, "results/latest/verdict.json"), "utf8")),
  };
}

function withFix(source) {
  const page = readFileSync(join(packageRoot(), "docs/test-a-storage-engine.md"), "utf8");
  const [, fix, anchor] = /```go\n(.*\n.*\n.*\n)(.*)\n```/.exec(page);
  return source.replace(anchor, fix + anchor);
}

test("crashes at each site find the tutorial's missing sync, and the story says what was lost", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { faultline, run } = await engineProject();
  const { exitCode, stderr, stdout } = await run("--faults crash-point");
  expect(exitCode, stdout + stderr).toBe(1);
  expect(stdout).toMatch(/crash-point: crashed n1; (before|after) \w+\("\/data/);
  expect(stdout).toMatch(/lost [\d,]+ unsynced bytes of log/);
  const traced = await faultline("replay", "results/latest", "--trace");
  expect(traced.stdout + traced.stderr).toMatch(/rename \/data\/log\.new \/data\/log/);
});

test("the fixed engine survives each disk fault, and the run repeats", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { run, verdict } = await engineProject(withFix);
  const faults = ["power-loss", "crash-point", "disk-error", "disk-slow", "disk-full"];
  const flags = `--faults ${faults} --fault-interval 0.5 --time-limit 40 --check-determinism`;
  const { exitCode, stderr, stdout } = await run(flags);
  expect(exitCode, stdout + stderr).toBe(0);
  expect(stderr).toContain("Deterministic: both runs");
  expect(stdout).not.toContain("never synced");
  for (const fault of faults) expect(verdict().nemesis[fault].healed, fault).toBeGreaterThan(0);
});

test.each(["corruption", "stale-chunk"])(
  "the fixed engine does not survive %s",
  { timeout: TIMEOUT_MS },
  async (fault) => {
    const { run } = await engineProject(withFix);
    const { exitCode, stderr, stdout } = await run(
      `--faults ${fault} --unbounded-corruption --fault-interval 0.5`,
    );
    expect(exitCode, stdout + stderr).toBe(1);
  },
);

test("an engine without syncs loses writes, and the summary says that it never synced", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { run } = await engineProject((it) => it.replaceAll(/[\w.]+\.Sync\(\)/g, "error(nil)"));
  const { exitCode, stderr, stdout } = await run("--faults power-loss --fault-interval 1");
  expect(exitCode, stdout + stderr).toBe(1);
  expect(stdout).toContain("n1 acknowledged writes, but never synced anything.");
});

test("a failed read in a recovery and a crash in the first start each show a bug", {
  timeout: TIMEOUT_MS,
}, async () => {
  // The engine takes a failed read for an empty log, and cannot finish its first compaction after a crash.
  const check = `if _, left := os.Stat(folder + "/log.new"); left == nil && errors.Is(err, os.ErrNotExist) {`;
  const { faultline, run } = await engineProject((it) =>
    withFix(it).replace(/if err != nil && !errors.*/, check),
  );
  const read = await run(
    "--faults disk-error:call=read:during=start:nth=5 --fault-interval 1 --time-limit 4",
  );
  expect(read.exitCode, read.stdout + read.stderr).toBe(1);
  expect(read.stdout).toContain('read("/data/log") failed');
  const hunt = await faultline(
    ..."hunt engine --faults crash-point --seed 1 --seeds 4 --run-time 1 --jobs 1 --no-shrink".split(
      " ",
    ),
  );
  expect(hunt.exitCode, hunt.stdout + hunt.stderr).toBe(2);
  expect(hunt.stdout).toContain("After a crash in the first start of n1, n1 did not start");
  expect(hunt.stdout).toMatch(
    /in its first start, (lost power|was killed) (before|after) \w+\("\/data/,
  );
});
