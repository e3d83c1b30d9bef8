import { beforeAll, expect, test } from "vitest";
import { temporaryOut } from "../../../harness/api/testing/run-ledger.ts";
import { verdictMessage } from "../../../harness/cli/testing/retry-on-unknown.ts";
import { installVersion } from "../../../harness/software/software.ts";
import { runServerConfiguration } from "../testing/run-configuration.ts";
import { mongodb } from "./system.ts";

const VERSION = "7.0.34";
const progress = { onProgress: () => {}, signal: new AbortController().signal };
beforeAll(() => installVersion("mongodb", mongodb.nodes, VERSION, progress));

// A run is not valid unless each of its faults took effect.
test.each([
  "-w register --faults membership,leader-transfer,partition",
  "-w rows --faults maintenance,kill",
  "-w rows --set shards=2 --faults maintenance:operation=move-chunk,pause",
])("the claim holds with %s", async (flags) => {
  const command = `run mongodb --set version=${VERSION} --time-limit 40 --seed 1 ${flags}`;
  const verdict = await runServerConfiguration([...command.split(" "), "--out", temporaryOut()]);
  expect(verdict.valid, verdictMessage(verdict)).toBe(true);
});
