import { afterEach, expect, test, vi } from "vitest";
import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { examineJvmAgent } from "./jvm-agent.ts";

afterEach(() => vi.unstubAllEnvs());

test("only a system on the JVM needs the agent", async () => {
  vi.stubEnv("HOME", "/nonexistent");
  const progress = { onProgress() {}, signal: new AbortController().signal };
  const examine = (name: string) => {
    const systems = SYSTEMS.filter((it) => it.name === name);
    return examineJvmAgent(systems, false, progress);
  };
  expect(await examine("etcd")).toEqual([]);
  expect(await examine("zookeeper")).toMatchObject([
    { state: "limited", fix: expect.stringContaining("doctor zookeeper --fix") },
  ]);
});
