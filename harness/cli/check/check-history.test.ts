import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { check as checkInLibrary } from "../../api/check.ts";
import { surveyFile } from "../../checkers/file/survey-file.ts";
import { PLAN } from "../../report/testing/run-fixture.ts";
import { checkInProcess } from "./testing/check-in-process.ts";

/** Sequential operations from JSON such as `["write", 1], ["read", null, 1]`: name, argument, result and key. */
const textOf = (operations) =>
  JSON.parse(`[${operations}]`)
    .flatMap(([f, value = null, result = value, key]) => [
      { process: 0, type: "invoke", f, key, value },
      { process: 0, type: "ok", f, key, value: result },
    ])
    .map((op) => `${JSON.stringify(op)}\n`)
    .join("");

function fileOf(text) {
  const path = join(mkdtempSync(join(tmpdir(), "faultline-check-")), "history.jsonl");
  writeFileSync(path, text);
  return path;
}

const words = (flags) => flags.split(" ").filter(Boolean);
const check = (operations, flags = "") =>
  checkInProcess([fileOf(textOf(operations)), ...words(flags)]);
const checkStdin = (operations, flags = "") =>
  checkInProcess(["-", ...words(flags)], textOf(operations));

const REGISTER = '["write",1], ["read",null,1]';
const COUNTER = '["read",null,0], ["add",2], ["read",null,2]';
const SET = '["read",null,[]], ["add",2], ["read",null,[2]]';
const QUEUE = '["enqueue",1], ["dequeue",null,1]';
const BANK =
  '["read",null,[5,5]], ["transfer",{"from":0,"to":1,"amount":7}], ["read",null,[-2,12]]';
const APPENDS = '["txn",[["append",1,1]]], ["txn",[["r",1,null]],[["r",1,[1]]]]';
const WRITES = '["txn",[["w",1,1]]], ["txn",[["r",1,null]],[["r",1,1]]]';
const LONG_FORK = '["write",[["w",1,1]]], ["read",[["r",1,null]],[["r",1,1]]]';
const INSERTS = '["write",5], ["write",6], ["read",null,[5,6]]';

describe.each([
  ["a file", check],
  ["stdin", checkStdin],
])("choosing the checker for %s", (_, run) => {
  test.each([
    [REGISTER, "", "linearizable", "cas-register"],
    [REGISTER, "--claims sequential", "ladder"],
    ['["write",1], ["write",[1]], ["read",null,[1]]', "", "linearizable", "cas-register"],
    ['["write",[["w",1,1]]], ["read",null,[["w",1,1]]]', "", "linearizable", "cas-register"],
    ['["read",null,[]], ["write",[1]]', "--initial []", "linearizable", "cas-register"],
    [
      '["write",[null,7],[1,7],"k"], ["read",[null,null],[1,7],"k"]',
      "",
      "linearizable",
      "versioned-register",
    ],
    ['["put","a"], ["get",null,"a"]', "", "linearizable", "kv"],
    [COUNTER, "", "counter"],
    [COUNTER, "--claims linearizable", "counter"],
    [COUNTER, "--checker linearizable", "linearizable", "counter"],
    [COUNTER.replace("add", "increment"), "", "counter"],
    [COUNTER.replace("add", "bump"), "--op bump=add", "counter"],
    ['["lock"], ["unlock"]', "", "lock"],
    [SET, "", "set-full"],
    [`${SET}, ["remove",2], ["read",null,[]]`, "", "linearizable", "set"],
    [INSERTS, "--op write=add", "set-full"],
    [QUEUE, "", "queue"],
    [BANK, "--allow-negative-balances --total-amount 10", "bank"],
    ['["acquire"], ["release"]', "", "lock"],
    [
      '["send",[["send",7,1]],[["send",7,[0,1]]]], ["poll",[["poll"]],[["poll",{"7":[[0,1]]}]]]',
      "",
      "kafka",
    ],
    ['["generate",null,1], ["generate",null,2]', "", "unique-ids"],
    [APPENDS, "", "list-append"],
    [WRITES, "--consistency-models serializable", "rw-register"],
    [WRITES, "--checker linearizable", "linearizable", "multi-register"],
    [LONG_FORK, "--consistency-models snapshot-isolation", "rw-register"],
  ])("%s %s is valid by %s", async (operations, flags, checker, model = undefined) => {
    const { exitCode, stderr, stdout } = await run(operations, `${flags} --json`);
    expect(exitCode, stdout + stderr).toBe(0);
    expect(JSON.parse(stdout).chosen).toEqual({ checker, model, reason: expect.any(String) });
  });

  test.each([
    [LONG_FORK, "", "--checker rw-register"],
    [LONG_FORK, "--model cas-register", "--checker rw-register"],
    ['["write",[["w",1,1]]]', "--model register", "--checker rw-register"],
    [INSERTS, "--checker linearizable", "--checker set-full"],
    [INSERTS, "--checker sequential", "--checker set-full"],
    ['["write",[1,2],[1,2],"k"], ["read",null,[[1,2]],"k"]', "", "--checker set-full"],
    [
      `["write",1,1,"a"], ["write",1,1,"b"], ["write",1,1,"c"], ["read",null,[1],"c"]`,
      "",
      "set-full",
    ],
    ['["read",null,{"a":5}]', "", "--checker bank"],
    [APPENDS, "--checker linearizable", "--checker list-append"],
    [`${APPENDS}, ${WRITES}`, "", "--checker rw-register"],
    [QUEUE, "--checker linearizable", "--model fifo-queue"],
    [COUNTER, "--checker ladder", "--checker counter"],
    ['["add",1], ["read",null,null]', "", "--checker counter"],
    ['["push",1], ["pop",null,1]', "", "--model stack"],
    ['["put",1], ["get",null,1]', "", "--op get=read"],
    ['["frobnicate",1]', "", "--op frobnicate="],
  ])("%s %s is refused with the hint %s", async (operations, flags, hint) => {
    expect(await run(operations, flags)).toMatchObject({
      exitCode: 254,
      stderr: expect.stringContaining(hint),
    });
  });

  test.each([
    `${REGISTER}, ["read",null,[1]]`,
    '["write",[1]], ["write",[2]], ["read",null,[1]]',
    '["write",[1]], ["write",[2]], ["read",null,[1,2]]',
    '["read",null,0]',
  ])("a wrong read of a register is still a violation: %s", async (operations) => {
    expect((await run(operations)).exitCode).toBe(1);
  });

  test("--field and --op apply to registers too", async () => {
    const text = textOf('["store",1,1,"a"], ["store",2,2,"b"], ["load",null,1,"a"]');
    const renamed = text.replaceAll('"key"', '"cell"');
    const flags = ["--field", "key=cell", "--op", "store=write", "--op", "load=read"];
    const history = run === check ? fileOf(renamed) : "-";
    expect((await checkInProcess([history, ...flags], renamed)).exitCode).toBe(0);
  });
});

test("the terminal names a chosen checker, and not one that the user named", async () => {
  expect((await check(SET)).stdout).toContain("--checker set-full");
  expect((await check(SET, "--checker set-full")).stdout).not.toContain("--checker");
});

test("registers that hold arrays stay on the streaming path", async () => {
  const path = fileOf(textOf('["write",[1,2,3]], ["read",null,[1,2,3]]'));
  const found = await surveyFile({ path, name: path, flags: {}, initial: null, timeoutMs: 60_000 });
  expect(found.result.valid).toBe(true);
});

describe("options that the checker cannot use", () => {
  test.each([
    [COUNTER, "--initial 5"],
    [SET, "--initial [1]"],
    [APPENDS, "--initial [1]"],
    ['["put","a"]', '--initial "b"'],
    [QUEUE, "--model fifo-queue --checker queue"],
    [REGISTER, "--model mutex --checker ladder"],
    [REGISTER, "--model list-append"],
    [REGISTER, "--consistency-models serializable"],
    [REGISTER, "--total-amount 5"],
    [APPENDS, "--claims linearizable"],
    [APPENDS, "--wfr-keys"],
    [REGISTER, "--field key"],
    [REGISTER, "--op a=read --op a=write"],
  ])("%s %s is an error", async (operations, flags) => {
    const { exitCode, stderr } = await check(operations, flags);
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining(words(flags)[0].slice(2))]);
  });

  test.each([
    [REGISTER, "--allow-negative-balances"],
    [REGISTER, "--nil-reads unknown"],
    [REGISTER, "--model register --checker sequential"],
    [REGISTER, "--initial 5 --checker stats"],
    [SET, "--initial []"],
    [SET, "--nil-reads value"],
  ])("%s %s is a warning", async (operations, flags) => {
    const { exitCode, stderr, stdout } = await check(operations, `${flags} --json`);
    const warning = expect.stringContaining(words(flags)[0]);
    expect([exitCode, stderr, JSON.parse(stdout).warnings]).toEqual([0, warning, [warning]]);
  });

  test("a run that is checked by its plan rejects single-checker options", async () => {
    const run = join(fileOf(textOf(REGISTER)), "..");
    writeFileSync(join(run, "plan.json"), JSON.stringify(PLAN));
    for (const flags of [
      "--allow-negative-balances",
      "--total-amount 1",
      "--op a=read",
      "--field key=k",
    ])
      expect(await checkInProcess([run, ...words(flags)])).toMatchObject({
        exitCode: 254,
        stderr: expect.stringContaining(words(flags)[0]),
      });
    await expect(checkInLibrary(run, { totalAmount: 1 })).rejects.toThrow(/^totalAmount/);
  });
});

describe("the library", () => {
  const checked = (operations, options) => checkInLibrary(fileOf(textOf(operations)), options);

  test("chooses the checker and passes its options", async () => {
    expect(await checked(BANK)).toMatchObject({ valid: false, chosen: { checker: "bank" } });
    expect(await checked(BANK, { allowNegativeBalances: true })).toMatchObject({ valid: true });
    const options = { ops: { write: "add" }, claims: ["linearizable"] };
    expect((await checked(INSERTS, options)).results["set-full"].valid).toBe(true);
  });

  test("warns about an option that none of several checkers uses", async () => {
    const options = {
      checkers: ["stats", "linearizable"],
      initial: 0,
      allowNegativeBalances: true,
    };
    const { results, warnings } = await checked(REGISTER, options);
    expect(Object.keys(results)).toEqual(["stats", "linearizable"]);
    expect(warnings).toEqual([expect.stringContaining("negative")]);
  });

  test.each([
    [INSERTS, { checkers: ["linearizable"] }],
    [COUNTER, { initial: 5 }],
    [REGISTER, { checkers: [] }],
    [REGISTER, { workload: { name: "mine" } }],
  ])("refuses %s with %j", async (operations, options) => {
    await expect(checked(operations, options)).rejects.toMatchObject({ exitCode: 254 });
  });
});

test("a search that gave up on one key is not repeated for the whole file", async () => {
  const path = fileOf(
    textOf('["write",1,1,"a"], ["write",1,1,"b"], ["write",1,1,"c"], ["read",null,2,"c"]'),
  );
  const check = async () => ({ valid: "unknown", reason: "out of time" });
  const found = await surveyFile({
    path,
    name: path,
    flags: {},
    initial: null,
    timeoutMs: 60_000,
    check,
  });
  expect(found?.result).toMatchObject({ valid: "unknown", reason: "out of time" });
});
