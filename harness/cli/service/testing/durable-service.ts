import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect } from "vitest";
import { retryOnUnknown } from "../../testing/retry-on-unknown.ts";
import type { OwnProject } from "./own-project.ts";

const FIXTURE = fileURLToPath(new URL("../fixtures/durable-kv/", import.meta.url));
export const files = new Map(
  readdirSync(FIXTURE).map((file) => [file, readFileSync(join(FIXTURE, file), "utf8")]),
);

/** Runs the service with faults, and expects a valid run that used compare-and-set and survived every kill. */
export async function expectDurable(
  own: OwnProject,
  driver: string,
  faults: readonly string[],
  seconds: number,
): Promise<void> {
  const how = ["--faults", faults.join(), "--rate", "40", "--fault-interval", "2", "--time-limit"];
  const args = ["run", "durable-kv", "-w", "register", "--on", driver, "--node-count", "3"];
  const run = (seed: number) =>
    own.faultline(...args, ...how, String(seed * seconds), "--seed", String(seed), "--json");
  // Each attempt uses a new seed and runs longer.
  const { exitCode, stderr, stdout } = await retryOnUnknown(join(own.cwd, "results"), run, 4);
  expect(exitCode, stderr).toBe(0);
  const { incidents, nemesis } = JSON.parse(stdout);
  expect(incidents).toEqual([]);
  for (const fault of faults) {
    expect(nemesis[fault].verified, fault).toBeGreaterThan(0);
    expect(nemesis[fault]).toMatchObject({ verified: nemesis[fault].installed, failed: 0 });
  }
  const history = readFileSync(join(own.cwd, "results", "latest", "history.jsonl"), "utf8");
  expect(history.includes("readyMs")).toBe(true);
  expect(/"type":"ok".*"f":"cas"/.test(history)).toBe(true);
}
