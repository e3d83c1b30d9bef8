import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, test } from "vitest";
import { neededRuns } from "../../hunt/regression/similar-runs.ts";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { steppedProject } from "./testing/stepped-project.ts";

/** Stands in for vitest, which takes longer to start than the saved test takes to run. */
const RUNNER = `import { replayNearby } from ${JSON.stringify(compiledEntry("harness/api/index.js"))};
const test = (_, run) => run();
const expect = (result) => ({ toBeValid: async () => console.log(JSON.stringify(await result)) });
`;

test("a shrunk run and its test still fail after a harmless edit, and pass after the fix", async () => {
  const { build, cwd, faultline, read, run } = steppedProject("c");
  const replay = async (...args) => {
    const { exitCode, stderr, stdout } = await faultline("replay", ...args, "--json");
    expect(stdout, stderr).not.toBe("");
    return { exitCode, ...JSON.parse(stdout) };
  };
  const edit = (from, to) => {
    writeFileSync(join(cwd, "server.c"), read("server.c").replace(from, to));
    build();
  };
  const savedTest = async () =>
    JSON.parse((await execa(process.execPath, ["saved.mjs"], { cwd })).stdout);

  await run("--bug wrong-read --faults pause --time-limit 8");
  const shrunk = await replay("results/latest", "--save-test", "a.test.js", "--shrink-runs", "6");
  expect(shrunk).toMatchObject({ exitCode: 1, test: "a.test.js", shrunk: { faults: 0 } });
  const { failureRate, noiseSeed } = JSON.parse(read(shrunk.shrunk.plan));
  expect(read("a.test.js")).toContain(`noiseSeed: ${noiseSeed}`);
  expect(await replay(shrunk.folder)).toMatchObject({ sameHash: true, changed: [], similar: null });
  const body = read("a.test.js").replace(/^import .*/gm, "");
  writeFileSync(join(cwd, "saved.mjs"), RUNNER + body.replace("violation:", "runs: 2, $&"));

  edit("int listener =", 'puts("starting"), fflush(stdout);\nint listener =');
  expect(await savedTest()).toMatchObject({
    valid: false,
    summary: expect.stringMatching(/^server has changed/),
  });

  edit("value = 424242", "requests++");
  expect(await savedTest()).toMatchObject({ valid: true, runs: 2 });
  const runs = neededRuns({ failureRate });
  expect(await replay(shrunk.folder)).toMatchObject({
    exitCode: 0,
    changed: ["server"],
    similar: { runs, passed: runs, before: failureRate },
  });
});
