import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { capabilitiesOf } from "../../cluster/fault-table.ts";
import { displayFaultName } from "../../core/faults/fault-types.ts";
import { FAULT_NAMES } from "../../core/faults/faults.ts";
import { PROGRAM_FAULTS } from "../../drivers/local/local-faults.ts";
import { examineClockLibrary } from "./clock-library.ts";
import { examineDocker } from "./docker.ts";
import { examine } from "./examine.ts";
import { faultsOn, localFaults } from "./faults.ts";
import { asSummary, asText } from "./finding.ts";
import { defaultServers, examineServers, serversInVersions } from "./servers.ts";

afterEach(() => vi.unstubAllEnvs());

const named = (...names) => SYSTEMS.filter(({ name }) => names.includes(name));

it("tutorial: one line per finding, with its fix below", () => {
  const text = asText([
    { name: "node", state: "ok", message: "Node.js 22.1.0" },
    { name: "build", state: "missing", message: "not compiled: raft-kv", fix: "npm run build" },
  ]);
  expect(text).toBe(
    [
      "ok       node           Node.js 22.1.0",
      "MISSING  build          not compiled: raft-kv",
      "                        npm run build",
      "",
    ].join("\n"),
  );
});

it("the summary has only the findings that need attention", () => {
  const limited = { name: "disk", state: "limited", message: "almost full" };
  expect(asSummary([localFaults(), localFaults(), limited])).toBe(
    `${asText([limited])}2 checks passed. To see them, add --all.\n`,
  );
});

it("lists every fault of a driver, and gives each reason once", () => {
  const able = capabilitiesOf(PROGRAM_FAULTS);
  const faults = { ...able, cpu: "no cgroups", memory: "no cgroups", clock: "no libfaketime" };
  const finding = faultsOn("docker", faults);
  expect(finding.state).toBe("limited");
  const text = asText([finding]);
  expect(text).toContain("no cpu, memory: no cgroups\n");
  expect(text).toContain("no clock: no libfaketime\n");
  for (const fault of FAULT_NAMES.map(displayFaultName))
    expect(text).toMatch(new RegExp(`[ ,]${fault}[,:\\n]`));
});

it("reports the local driver as ok although it lacks some faults", () => {
  expect(localFaults()).toMatchObject({ name: "faults, local", state: "ok" });
  expect(localFaults().message).toMatch(
    new RegExp(`^\\d+ of ${FAULT_NAMES.length}: partition, kill, pause`),
  );
});

it("works without a Docker daemon, and says how to start one", async () => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-doctor-"));
  const endpoint = `unix://${folder}/docker.sock`;
  vi.stubEnv("DOCKER_HOST", endpoint);
  expect(await examineDocker()).toEqual([
    {
      name: "docker",
      state: "limited",
      message: expect.stringMatching(/docker\.sock.*DOCKER_HOST.*only --on docker needs it$/),
      fix: expect.stringContaining("sudo systemctl start docker"),
    },
  ]);
  rmSync(folder, { recursive: true });
});

it("checks only the named servers, or all if none is named", async () => {
  expect(defaultServers(named("redis", "raft-kv")).map(({ name }) => name)).toEqual(["redis"]);
  expect(defaultServers(SYSTEMS).length).toBeGreaterThan(5);
  await expect(examine({ names: ["redsi"] }, SYSTEMS)).rejects.toThrow("Unknown system 'redsi'");
  expect(examineServers(defaultServers(named("raft-kv")))).toMatchObject({ state: "ok" });
});

it("takes versions only for one server that has a source", () => {
  expect(serversInVersions(named("etcd"), ["3.4.16", "3.5"])).toMatchObject([
    { version: "3.4.16" },
    { version: "3.5" },
  ]);
  expect(() => serversInVersions(named("etcd"), ["../3"])).toThrow("expected a version number");
  for (const systems of [named(), named("raft-kv"), named("etcd", "nats")])
    expect(() => serversInVersions(systems, ["3.5"])).toThrow("needs the name of one server");
});

it("reports a missing version, with the command that installs it", () => {
  expect(defaultServers(named("seaweedfs"))).toMatchObject([{ version: "4.18" }]);
  expect(examineServers(serversInVersions(named("seaweedfs"), ["0.0.1"]))).toMatchObject({
    state: "limited",
    fix: expect.stringContaining("faultline doctor seaweedfs --fix --server-version 0.0.1"),
  });
});

it("checks the clock library only for servers that the simulator runs", () => {
  expect(examineClockLibrary(named("raft-kv", "etcd"))).toEqual([]);
  expect(examineClockLibrary(named("redis"))).toMatchObject([{ name: "clock library" }]);
});
