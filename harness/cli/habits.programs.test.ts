import { resolve } from "node:path";
import { expect, test } from "vitest";
import { ownProject } from "./service/testing/own-project.ts";

const ALONE = "--node-count 1";
const KV = `-w lin-kv ${ALONE}`;
const TXN = `-w txn-rw-register ${ALONE}`;
const VALID = [0, /✓ VALID/];

/** Third-party programs with typical beginner habits, each with its flags, exit code and expected output. */
test.concurrent.for([
  [
    "kv.py strict",
    "-w lin-kv --node-count 3 --concurrency 1 --nemesis partition --nemesis-interval 1",
    ...VALID,
  ],
  ["kv.py truthy", KV, ...VALID],
  ["kv.py no-newline", `${KV} --init-timeout 4`, 255, /newline/],
  ["primary.py", "-w lin-kv --node-count 3", ...VALID],
  ["early.py", "-w lin-kv --node-count 3 --concurrency 1", ...VALID],
  ["txn.py 0", TXN, 1, /never written.*null/],
  ["slowkv.py", `${TXN} --concurrency 5`, ...VALID],
])("%s", async ([program, flags, code, expected], { onTestFinished }) => {
  const { faultline, remove } = ownProject(new Map());
  onTestFinished(remove);
  const [file, ...args] = program.split(" ");
  const command = `test --bin python3 --rate 50 --time-limit 3 ${flags} --`.split(" ");
  const ran = await faultline(...command, resolve("../shared/programs", file), ...args);
  expect(`${ran.stdout} ${ran.stderr}`.replaceAll(/\s+/g, " ")).toMatch(expected);
  expect(ran.exitCode).toBe(code);
});
