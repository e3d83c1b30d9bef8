import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { packageRoot } from "../../node/compiled-entry.ts";
import { checkBothWays } from "./testing/check-both-ways.ts";
import { checkInProcess } from "./testing/check-in-process.ts";

const FIXTURES = join(packageRoot(), "harness/cli/check/fixtures/extra-fields");
const [VALID, INVALID, UNKNOWN, REFUSED] = [0, 1, 2, 254];

function fileOf(text) {
  const path = join(mkdtempSync(join(tmpdir(), "faultline-check-")), "history");
  writeFileSync(path, `${text}\n`);
  return path;
}

async function expectAnswer(path, code, words = "", flags = "", options = {}) {
  const { exitCode, stderr, stdout } = await checkBothWays(path, flags, options);
  expect(exitCode, stdout + stderr).toBe(code);
  expect(stdout + stderr).toContain(words);
}

test.each([
  ["03-ok-without-end.csv", INVALID],
  [
    "03-ok-without-end.csv",
    INVALID,
    "",
    "--field duration=latency_ms",
    { fields: { duration: "latency_ms" } },
  ],
  [
    "03-ok-without-end.csv",
    UNKNOWN,
    "--field end=",
    "--field ignore=latency_ms",
    { fields: { ignore: "latency_ms" } },
  ],
  ["04-extra-field-refused.edn", VALID, "ignore=via"],
  ["05-canonical-plus-alias.jsonl", VALID, "ignore=pid"],
  ["06-maelstrom-echo.edn", VALID],
  ["08-api-nil-read.edn", VALID, "read of nil", "--initial 0", { initial: 0 }],
  [
    "08-api-nil-read.edn",
    INVALID,
    "",
    "--initial 0 --nil-reads value",
    { initial: 0, nilReads: "value" },
  ],
  ["09-success-as-digit.csv", VALID],
  ["10-set-and-get.csv", VALID, "--op SET=write"],
  ["11-excerpt-starts-midway.txt", INVALID, "excerpt"],
  ["12-starts-at-zero.txt", INVALID, "--initial 0"],
  ["12-starts-at-zero.txt", VALID, "", "--initial 0", { initial: 0 }],
])("%s exits with %d", (name, ...more) => expectAnswer(join(FIXTURES, name), ...more));

/** Sequential operations, each `[f, value, fields of both lines, fields of the completion]`. */
const jsonOf = (operations) =>
  operations
    .flatMap(([f, value, both, completion], process) => [
      { process, type: "invoke", f, value: f === "read" ? null : value, ...both },
      { process, type: "ok", f, value, ...both, ...completion },
    ])
    .map((record) => JSON.stringify(record))
    .join("\n");

describe("a file with Faultline's own names is read by those names", () => {
  const history = (last, both, completion) =>
    jsonOf(
      [
        ["read", null],
        ["write", 1],
        ["cas", [1, 2]],
        ["read", last],
      ].map(([f, value], at) => [f, value, both(at), completion(at)]),
    );
  const none = () => ({});

  test.each([
    [(at) => ({ pid: 100 + at, client: `c${at}`, Process: 1 }), none],
    [() => ({ op: "sql", method: "POST", kind: "audit", event: "call", v: 0 }), none],
    [(at) => ({ key: "a", Key: at, table: at % 2 }), none],
    [(at) => ({ request: { key: at, path: "/kv" } }), () => ({ response: { code: 200 } })],
    [none, () => ({ result: "done", status: 200 })],
    [none, () => ({ result: 7, status: "timeout", found: false })],
    [() => ({ old: 9, new: 8, Index: 0 }), none],
    [() => ({ timestamp: "01/02/2025 10:00" }), none],
    [() => ({ logged_at: "2025-01-02T10:00:01Z" }), () => ({ latency_ms: 3, elapsed: 1 })],
    [none, (at) => ({ ts: 100 - at, error: null, err: "none" })],
    [(at) => ({ step: 2 * at }), (at) => ({ step: 2 * at + 1 })],
  ])("%#", async (both, completion) => {
    await expectAnswer(fileOf(history(2, both, completion)), VALID, "--field ignore=");
    await expectAnswer(fileOf(history(1, both, completion)), INVALID);
  });

  test("a lock's request and response are not its token", async () => {
    const more = [{ request: "r1" }, { response: { code: 200 } }];
    const operations = ["acquire", "release", "acquire"].map((f) => [f, null, ...more]);
    const text = jsonOf(operations).replace(/"process":\d/g, '"process":0');
    await expectAnswer(fileOf(text), VALID);
  });

  test("a read without a value read null, as JSON.stringify writes it", async () => {
    await expectAnswer(fileOf(jsonOf([["read"], ["write", 1]])), VALID);
    await expectAnswer(fileOf(jsonOf([["write", 1], ["read"]])), INVALID);
  });
});

describe("a field that could be the key or the value is tried both ways", () => {
  const slots = (last, [a, b, c]) =>
    jsonOf([
      ["write", 1, a],
      ["write", 2, b],
      ["read", last, c],
    ]);
  const [one, two] = [{ slot: 1 }, { slot: 2 }];

  test.each([
    [slots(2, [one, two, two]), VALID, "ignore=slot"],
    [slots(3, [one, two, two]), INVALID, "ignore=slot"],
    [slots(1, [one, two, one]), REFUSED, "--field key=slot"],
    [slots(2, [one, two, one]), REFUSED, "--field key=slot"],
    [slots(1, [{ Key: 1 }, { Key: 2 }, { Key: 1 }]), VALID],
    [
      jsonOf([
        ["write", 1, { a: 1, b: 1 }],
        ["write", 2, { a: 1, b: 2 }],
        ["write", 3, { a: 2, b: 1 }],
        ["read", 1, { a: 1, b: 1 }],
      ]),
      REFUSED,
      "--field key=a,b",
    ],
    [
      jsonOf([
        ["write", 1],
        ["read", null, {}, { got: 1 }],
      ]),
      REFUSED,
      "--field value=got",
    ],
    ["client,op,slot,value,start,end\n0,write,a,1,1,2\n0,write,b,2,3,4\n0,read,b,2,5,6", VALID],
    [
      "client,op,slot,value,start,end\n0,write,a,1,1,2\n0,write,b,2,3,4\n0,read,a,1,5,6",
      REFUSED,
      "key=slot",
    ],
  ])("%#", async (text, code, words = "") => {
    await expectAnswer(fileOf(text), code, words);
    expect((await checkInProcess(["-"], `${text}\n`)).exitCode).toBe(code);
  });
});

test.each([
  ["client,op,value,start,end,ok\n0,write,1,1,2,t\n0,write,2,3,4,f\n1,read,2,5,6,t", INVALID],
  ["client,op,value,start,end,status\n0,write,1,1,2,Y\n0,write,2,3,4,N\n1,read,1,5,6,Y", VALID],
  ["client,op,value,start,end,status\n0,write,1,1,2,0", REFUSED, "--field status=status"],
  [
    'client,op,value,result,start,end\n0,write,5,,1,2\n0,cas,"[4,6]",0,3,4\n0,cas,"[5,7]",t,5,6\n1,read,,7,7,8',
    VALID,
  ],
  ["client,op,value,found,start,end\n0,read,0,f,1,2\n0,write,1,,3,4", VALID],
  [
    "client,op,key,value,start,end\n0,GET,a,(nil),1,2\n0,SET,a,1,3,4\n0,DEL,a,,5,6\n1,GET,a,,7,8",
    VALID,
  ],
  ["client,op,key,value,start,end\n0,set,a,1,1,2\n0,set,a,2,3,4\n1,get,a,1,5,6", INVALID],
  ["client,op,key,value,start,end\n0,SET,a,x,1,2\n0,APPEND,a,y,3,4\n1,GET,a,xy,5,6", VALID],
  [
    "client,op,value,start,status\n0,write,1,1,ok\n0,write,2,3,ok\n1,read,1,5,ok",
    UNKNOWN,
    "no end time",
  ],
  ["client,op,value,start,latency_ms,status\n0,write,1,1,1,ok\n1,read,2,5,1,ok", INVALID],
])("the table %j exits with %d", (text, code, words = "") =>
  expectAnswer(fileOf(text), code, words),
);

describe("an excerpt", () => {
  /** Lines such as `1 ok read 3`. */
  const excerpt = (...lines) =>
    fileOf(
      lines
        .map((line) =>
          line.replace(/(\S+) (\w+) (\w+) (.*)/, "{:process $1 :type :$2 :f :$3 :value $4}"),
        )
        .join("\n"),
    );
  const OVERWRITE = ["0 invoke write 4", "0 ok write 4", "1 invoke read nil"];

  test.each([
    [["1 ok write 3", ...OVERWRITE, "1 ok read 4"], VALID],
    [["1 ok write 3", ...OVERWRITE, "1 ok read 3"], INVALID],
    [["1 ok read 3", ...OVERWRITE, "1 ok read 4"], VALID],
    [["1 ok read 3", ...OVERWRITE, "1 ok read 3"], INVALID],
    [['"c1" ok write 3', '"c1" invoke read nil', '"c1" ok read nil', "0 invoke write 4"], INVALID],
    [["0 ok read [:a 1]", "0 invoke read [:b nil]", "0 ok read [:b 2]"], UNKNOWN],
    [["0 ok add 7", "0 invoke read nil", "0 ok read #{5 7}"], UNKNOWN],
    [["0 ok add 1", "0 invoke read nil", "0 ok read 40"], UNKNOWN],
    [
      ["0 ok txn [[:append 1 3]]", "0 invoke txn [[:r 1 nil]]", "0 ok txn [[:r 1 [1 2 3]]]"],
      UNKNOWN,
    ],
    [["0 ok txn [[:append 1 3]]", "0 invoke txn [[:r 1 nil]]", "0 ok txn [[:r 1 []]]"], INVALID],
  ])("%j exits with %d", (lines, code) => expectAnswer(excerpt(...lines), code, "excerpt"));
});

test("a stale or invented read gets no hint about --initial", async () => {
  for (const operations of [
    [
      ["write", 1],
      ["write", 2],
      ["read", 1],
    ],
    [
      ["write", 1],
      ["read", 7],
    ],
    [
      ["read", null],
      ["read", 7],
    ],
  ]) {
    const { exitCode, stdout } = await checkInProcess([fileOf(jsonOf(operations))]);
    expect([exitCode, stdout]).toEqual([INVALID, expect.not.stringContaining("--initial")]);
  }
});
