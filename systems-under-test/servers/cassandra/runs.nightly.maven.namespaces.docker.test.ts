import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { verdictMessage } from "../../../harness/cli/testing/retry-on-unknown.ts";
import {
  anomaliesIn,
  argumentsOf,
  installDefaultVersion,
  runServerConfiguration,
} from "../testing/run-configuration.ts";
import { cassandra } from "./system.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-cassandra-"));
beforeAll(() => installDefaultVersion(cassandra));
afterAll(() => rmSync(out, { recursive: true }));

const run = (args) => runServerConfiguration([...args, "--seed", "1", "--out", out]);

test.each([
  "-w register --on local --set paxos-variant=v1",
  "-w queue --on local",
  "-w sessions --on local --set commitlog-sync=group",
  "-w counter --on local",
  "-w set --on docker --faults power-loss:target=all --time-limit 25",
])("the claim holds with %s", async (flags) => {
  const verdict = await run(["run", "cassandra", ...flags.split(" ")]);
  expect(verdict.valid, verdictMessage(verdict)).toBe(true);
});

test.each(cassandra.configurations.filter((it) => it.shows))(
  "$name shows $shows",
  async (configuration) => {
    const driver = configuration.faults?.[0].startsWith("power-loss") ? "docker" : "local";
    const verdict = await run([...argumentsOf(cassandra, configuration), "--on", driver]);
    expect(anomaliesIn(verdict), verdict.reason).toContain(configuration.shows);
  },
);
