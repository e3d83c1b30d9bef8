import { expect, onTestFinished, test, vi } from "vitest";
import { installServers } from "./install-servers.ts";
import { examineServers } from "./servers.ts";

test("without apt, a server from Debian is left to containers", async () => {
  vi.stubEnv("PATH", "/nonexistent");
  onTestFinished(() => vi.unstubAllEnvs());
  const servers = [
    { name: "db", role: { packages: ["db"], program: "db", command: () => ["db"] } },
  ];
  await installServers(servers, false, {});
  expect(examineServers(servers).fix).toContain("--on docker");
});
