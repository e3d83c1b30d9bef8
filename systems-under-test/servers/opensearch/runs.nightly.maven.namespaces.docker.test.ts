import { beforeAll, expect, test } from "vitest";
import { temporaryOut } from "../../../harness/api/testing/run-ledger.ts";
import { verdictMessage } from "../../../harness/cli/testing/retry-on-unknown.ts";
import { installDefaultVersion, runServerConfiguration } from "../testing/run-configuration.ts";
import { opensearch } from "./system.ts";

beforeAll(() => installDefaultVersion(opensearch));

test.each([
  "-w register --on docker --faults power-loss,partition",
  "-w set --on local --faults partition,pause",
  "-w rows --on local --faults maintenance,kill",
])("the claim holds with %s", async (flags) => {
  const args = ["run", "opensearch", ...flags.split(" "), "--seed", "1", "--out", temporaryOut()];
  const verdict = await runServerConfiguration(args);
  expect(verdict.valid, verdictMessage(verdict)).toBe(true);
});
