import { execFileSync } from "node:child_process";
import { afterEach, describe, expect, test, vi } from "vitest";
import { runAlone } from "./probe.ts";
import { CHECKED_FLAGS, compileScenarios, newFolder } from "./testing/scenarios.ts";

afterEach(() => vi.unstubAllEnvs());

describe.each([
  ["sockets"],
  ["socket-states"],
  ["datagrams"],
  ["processes"],
  ["signals", "-static"],
  ["files"],
  ["machine"],
  ["aio"],
])("%s", (name, ...flags) => {
  const project = compileScenarios(name, ...flags);
  const real = (...args) => execFileSync(`${project}/program`, args, { encoding: "utf8" });

  test.each(real().trim().split("\n"))("%s behaves as on the real kernel", (scenario) => {
    const expected = real(scenario, newFolder());
    expect(expected).not.toBe("");
    const command = { command: ["./program", scenario, "/data"], env: {}, project };
    const withSlowTicks = runAlone(command, 1);
    vi.stubEnv("FAULTLINE_STEPPER_CFLAGS", CHECKED_FLAGS);
    for (const seed of [1, 2, 3]) {
      const run = runAlone(command, seed);
      if (seed === 1) expect(run).toEqual(withSlowTicks);
      expect(run.output).toBe(expected);
      expect([run.ending?.how, run.problems]).toEqual(["exited with status 0", []]);
    }
  });
});
