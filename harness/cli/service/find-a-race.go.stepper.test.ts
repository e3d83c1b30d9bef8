import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, onTestFinished, test } from "vitest";
import { packageRoot } from "../../node/compiled-entry.ts";
import { ownProject } from "./testing/own-project.ts";

const TIMEOUT_MS = 600_000;

test("docs/find-a-race.md: the story names the line, the run replays, and the fix passes", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { cwd, faultline, remove } = ownProject(new Map(), TIMEOUT_MS);
  onTestFinished(remove);
  cpSync(join(packageRoot(), "examples/go-cache"), cwd, { recursive: true });
  cpSync(join(cwd, "cache.config.ts"), join(cwd, "faultline.config.ts"));
  const build = () =>
    execa("go", ["build", "-o", "bin/server", "."], { cwd, env: { CGO_ENABLED: "0" } });
  await build();
  const flags = "--focus store.go --seed 101 --seeds 30 --jobs 1 --run-time 1 --shrink-budget 500";
  const hunt = await faultline("hunt", "cache", ...flags.split(" "));
  expect(hunt.exitCode, hunt.stderr).toBe(1);
  expect(hunt.stdout).toMatch(/stalled for [\d.]+ ms at store\.go:(18|19)/);
  expect(hunt.stdout).toContain("overtaken by write");
  expect(readFileSync(join(cwd, "results/hunts/cache/coverage.lcov"), "utf8")).toMatch(
    /store\.go\n[\s\S]*DA:19,1/,
  );
  const replay = await faultline("replay", "results/latest", "--trace");
  expect(replay.exitCode, replay.stderr).toBe(1);
  expect(replay.stdout + replay.stderr).toMatch(/thread +a \w+ stalled for/);

  const [source, page] = [join(cwd, "store.go"), join(packageRoot(), "docs/find-a-race.md")];
  const [, fill, unlock] = /```go\n(.*\n)(.*\n)```/.exec(readFileSync(page, "utf8"));
  writeFileSync(source, readFileSync(source, "utf8").replace(unlock + fill, fill + unlock));
  await build();
  const fixed = await faultline("replay", "results/latest");
  expect(fixed.exitCode, fixed.stdout + fixed.stderr).toBe(0);
});
