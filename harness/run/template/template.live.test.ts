import { chmodSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, test } from "vitest";
import { defineSystem, run, testTemplate } from "../../api/index.ts";
import { folderWith, sdkLine, writing } from "./testing/project.ts";

function project(scripts, timeout = 30) {
  const DIR = folderWith(
    Object.fromEntries(
      Object.entries(scripts).map(([name, it]) => [`t/${name}`, `#!/bin/sh\ncd "$DIR"\n${it}`]),
    ),
  );
  const env = ({ nodes }) => ({ DIR, URL: nodes[0].url });
  const system = defineSystem({
    name: "app",
    count: 1,
    sharesNetwork: true,
    command: [
      "node",
      "-e",
      `fs.writeFileSync("${DIR}/pid", "" + process.pid); net.createServer().listen(process.env.PORT)`,
    ],
    workloads: [testTemplate({ folder: join(DIR, "t"), env, timeout })],
  });
  return {
    DIR,
    run: (options) =>
      run({
        system,
        on: "local",
        faults: "none",
        timeLimit: 1,
        seed: 1,
        out: join(DIR, "out"),
        ...options,
      }),
  };
}

test("programs run in their order, keep their output, and leave no process", async () => {
  const own = project({
    first_a: 'echo "$URL"; sleep 600 & echo $! >child',
    parallel_driver_a: "test -e child && sleep 0.15 && test ! -e serial",
    serial_driver_a: "mkdir serial && sleep 0.15 && rmdir serial",
    anytime_a: "sleep 0.1",
    helper_a: "exit 1",
    eventually_a: "rm child",
    finally_a: "test -e child",
  });
  const { folder, verdict } = await own.run();
  expect(verdict).toMatchObject({
    valid: true,
    ops: { byF: { anytime_a: { info: 0 }, finally_a: { ok: 1 } } },
  });
  expect(readFileSync(join(folder, "programs/1/output.log"), "utf8")).toMatch(/^http:/);
  const child = readFileSync(join(own.DIR, "child"), "utf8").trim();
  expect((await execa("ps", ["-o", "stat=", "-p", child], { reject: false })).stdout).toMatch(
    /^(Z|$)/,
  );
});

test("a failed assertion, a nonzero exit and a crash are findings, unless they are known", async () => {
  const { verdict } = await project({
    singleton_driver_a: writing(sdkLine("it holds")),
    anytime_exits: "exit 3",
    anytime_known: "exit 3",
    finally_signal: "kill -TERM $$",
  }).run({ knownFailures: ["anytime_known"] });
  expect(verdict.checkers).toMatchObject({
    invariants: { findings: [{ anomaly: "it holds" }] },
    programs: { findings: [{ group: "anytime_exits" }, { group: "finally_signal" }] },
  });
});

test("a run whose drivers were all killed is unknown, and skips finally", async () => {
  const scripts = {
    parallel_driver_a: `${writing(sdkLine("off"))}; sleep 600`,
    finally_a: "exit 1",
  };
  expect((await project(scripts, 0.1).run({ invariants: false })).valid).toBe("unknown");
});

test("a killed anytime_ program also keeps finally from running", async () => {
  const scripts = { parallel_driver_a: "", anytime_a: "sleep 600", finally_a: "exit 1" };
  expect((await project(scripts, 0.1).run()).valid).toBe("unknown");
});

test("a quiet period heals the faults and holds new ones back", { tags: ["nightly"] }, async () => {
  const { verdict } = await project({
    singleton_driver_a: `pid=$(cat pid); while [ "$(cat pid)" = $pid ]; do sleep 0.05; done
      $ANTITHESIS_STOP_FAULTS 600; pid=$(cat pid); sleep 4; [ "$(cat pid)" = $pid ]`,
  }).run({ faults: "kill", faultInterval: 1, timeLimit: 10 });
  expect(verdict.ops.total).toMatchObject({ ok: 1 });
});

test("a bad template is refused before a node starts", async () => {
  await expect(project({ helper_a: "" }).run()).rejects.toThrow(/has no driver/);
  await expect(project({}).run()).rejects.toThrow(/not a folder/);
  const own = project({ parallel_driver_a: "" });
  await expect(own.run({ on: "sim" })).rejects.toThrow(/real programs/);
  chmodSync(join(own.DIR, "t/parallel_driver_a"), 0o644);
  await expect(own.run()).rejects.toThrow(/parallel_driver_a is not executable/);
  expect(existsSync(join(own.DIR, "pid"))).toBe(false);
  expect(() => testTemplate({ foldr: "t" })).toThrow(/'folder'/);
});
