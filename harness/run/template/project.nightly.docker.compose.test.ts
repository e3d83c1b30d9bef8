import { expect, test } from "vitest";
import { composeProject } from "../../drivers/docker/project/testing/compose-project.ts";
import { dockerForTests } from "../../drivers/docker/testing/docker-for-tests.ts";
import { folderWith, sdkLine, writing } from "./testing/project.ts";

const { image } = await dockerForTests();

test("a Compose project for Antithesis runs after init", { timeout: 180_000 }, async () => {
  const folder = folderWith({
    "main/first_a": "#!/bin/sh\nsetsid sleep 777 >/dev/null 2>&1 &\ntest -e /ready",
    "main/parallel_driver_a": "#!/bin/sh\nsleep 0.5",
    "main/anytime_a": "#!/bin/sh\nsleep 777",
    "main/eventually_a": `#!/bin/sh\n$ANTITHESIS_STOP_FAULTS 1 && ${writing(sdkLine("in a program"))}; exit 3`,
  });
  const service = (script) => ({
    image,
    command: ["sh", "-c", `${script.replaceAll("$", "$$$$")}; exec sleep 999`],
  });
  const services = {
    db: service(`mkdir /started || ${writing(sdkLine("after a restart"))}`),
    client: {
      ...service(`sleep 4; touch /ready; ${writing('{"antithesis_setup":{"status":"complete"}}')}`),
      volumes: [`${folder}:/opt/antithesis/test/v1`],
    },
  };
  const { compose, faultline, name } = composeProject({
    "compose.yaml": JSON.stringify({ services }),
  });
  await faultline("init");
  await compose("-f", "compose.yaml", "-f", "compose.faultline.yaml", "up", "-d");
  const { all, exitCode, stdout } = await faultline(
    "run",
    name,
    ..."--faults kill --fault-interval 1 --time-limit 6 --seed 1 --json".split(" "),
  );
  expect(exitCode, all).toBe(1);
  const { checkers, ops } = JSON.parse(stdout);
  expect(checkers.invariants.findings.map((it) => it.anomaly).sort()).toEqual([
    "after a restart",
    "in a program",
  ]);
  expect(ops.byF).toMatchObject({
    first_a: { ok: 1 },
    anytime_a: { info: 1 },
    eventually_a: { fail: 1 },
  });
  expect((await compose("top")).stdout).not.toContain("sleep 777");
});
