import { afterAll, expect, test } from "vitest";
import { expectDurable, files } from "./testing/durable-service.ts";
import { ownProject } from "./testing/own-project.ts";

const own = ownProject(files);
afterAll(() => own.remove());

test("processes: data that a service has synced survives kills and pauses", async () => {
  await expectDurable(own, "local", ["kill", "pause"], 10);
});

test("a configured service runs in a suite like any other system", async () => {
  const { exitCode, stderr, stdout } = await own.faultline(
    "suite",
    "run",
    "own",
    "--run-name",
    "2026-01-01",
    "--json",
  );
  expect(exitCode, stderr).toBe(0);
  expect(JSON.parse(stdout).counts).toMatchObject({ passed: 1, violation: 0, infrastructure: 0 });
});
