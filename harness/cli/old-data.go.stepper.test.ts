import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, test } from "vitest";
import { packageRoot } from "../node/compiled-entry.ts";
import { unpack } from "./fixtures/releases/unpack.ts";

async function withStore() {
  const release = unpack("96decc2");
  await execa("go", ["build", "-buildvcs=false", "-o", join(release.cwd, "bin/"), "./..."], {
    cwd: join(packageRoot(), "examples/go-store"),
    env: { CGO_ENABLED: "0" },
  });
  return release;
}

test("96decc2: a replay of binaries names the other model, and finds the failure", async () => {
  const { faultline } = await withStore();
  const { exitCode, stderr, stdout } = await faultline("replay", "store-hunt/latest", "--json");
  expect(exitCode, stderr).toBe(1);
  expect(stderr).toContain("model of Linux (version 1, now");
  expect(JSON.parse(stdout)).toMatchObject({ sameModel: false, sameFingerprint: true });
});

test("96decc2: a hunt of binaries continues from the store, and the name of its find still matches", async () => {
  const { cwd, faultline, json } = await withStore();
  const stored = (name) => readFileSync(join(cwd, "store-hunt", name), "utf8");
  const finds = stored("hunts/store/finds.jsonl");
  const { group } = JSON.parse(finds);
  const plan = { ...JSON.parse(stored("latest/plan.json")), knownFailures: [group] };
  writeFileSync(join(cwd, "store-hunt/latest/plan.json"), JSON.stringify(plan));
  expect((await json("check", "store-hunt/latest")).checkers.linearizable.valid).toBe(true);

  const hunt = `hunt store --bug stale-read --out store-hunt --known-failure ${group}`;
  const { stderr } = await faultline(...`${hunt} --seeds 1 --run-time 3 --no-shrink`.split(" "));
  expect(JSON.parse(stored("hunts/store/store-490a3f32.json")), stderr).toMatchObject({
    runs: 2,
    nextSeed: 3,
  });
  expect(stored("hunts/store/finds.jsonl").slice(0, finds.length)).toBe(finds);
});
