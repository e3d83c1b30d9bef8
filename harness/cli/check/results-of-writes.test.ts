import { expect, test } from "vitest";
import { checkInProcess } from "./testing/check-in-process.ts";

const [VALID, INVALID, UNKNOWN, REFUSED] = [0, 1, 2, 254];

/** Records run one after the other, unless they have times. Text is checked as it is. */
function check(history, flags = "") {
  const lines = history.map((it, at) =>
    typeof it === "string"
      ? it
      : JSON.stringify({ client: 0, key: "k", start: 10 * at, end: 10 * at + 5, ...it }),
  );
  return checkInProcess(["-", ...(flags.match(/\S+/g) ?? [])], `${lines.join("\n")}\n`);
}
async function expectExit(_, code, history, flags = "", mention = "") {
  const { exitCode, stderr, stdout } = await check(history, flags);
  expect(exitCode, stdout + stderr).toBe(code);
  expect(stdout + stderr).toContain(mention);
}
const write = (input, more = {}) => ({ op: "write", input, ...more });
const put = (input, output) => ({ op: "put", input, output });
const append = (input, output) => ({ op: "append", input, output });
const create = (input, output) => ({ op: "create", input, output });
const read = (output) => ({ op: "read", output });
const remove = (more = {}) => ({ op: "delete", ...more });
const cas = (expected, output) => ({ op: "cas", expected, new: 99, output });
/** One operation in EDN. */
const edn = (f, request, response = request, type = "ok", process = 0) => [
  `{:process ${process} :type :invoke :f :${f} :value ${request}}`,
  `{:process ${process} :type :${type} :f :${f} :value ${response}}`,
];
const event = (type, f, more = {}) => JSON.stringify({ process: 0, type, f, key: "k", ...more });

const STALE_OLD = [write(7, { output: null }), write(8, { output: 7 }), write(9, { output: 7 })];

test.each([
  [
    "correct old values",
    VALID,
    [put("p", ""), put("q", "p"), remove({ output: "q" }), put("r", "")],
  ],
  ["a stale old value", UNKNOWN, STALE_OLD, "", "line 2"],
  ["the same, mapped", INVALID, [...STALE_OLD, read(9)], "--field previous=output"],
  ["the same, under a weaker claim", UNKNOWN, STALE_OLD, "--claims read-your-writes"],
  ["the same, with the model register", UNKNOWN, STALE_OLD, "--model register"],
  [
    "correct ones, mapped",
    VALID,
    [...STALE_OLD.slice(0, 2), read(8), remove({ output: true })],
    "--field previous=output",
  ],
  ["an old value is missing", UNKNOWN, [put("p", ""), put("q", "p"), put("r", "")]],
  ["in the field previous", INVALID, [write(7), write(8, { previous: null })]],
  ["a repeated zero", VALID, [write(0, { previous: null }), write(0, { previous: 0 })]],
  ["in the field old", UNKNOWN, [write(7), write(8), write(9, { old: 7 })]],
  ["in the field prev", UNKNOWN, [write(7), write(8), remove({ prev: 7 })]],
  ["in a completion", UNKNOWN, [...edn("write", 7), ...edn("write", 8), ...edn("write", 9, 7)]],
  [
    "in a stream",
    UNKNOWN,
    [7, 8, 9].flatMap((value) => [
      event("invoke", "write", { value }),
      event("ok", "write", { value: 7 }),
    ]),
  ],
  ["an append's old value", UNKNOWN, [put("p", ""), append("q", "p"), append("r", "p")]],
  ["an append's new value", VALID, [put("p", ""), append("q", "pq"), append("q", "pqq")]],
  [
    "revisions",
    VALID,
    [write(7, { output: 41 }), write(8, { output: 42 })],
    "",
    "result of a write",
  ],
  ["counts", VALID, [1, 2, 3].map((it) => write(it, { output: 1 }))],
])("previous values: %s", expectExit);

test.each([
  ["words", VALID, [create(7, "CREATED"), create(8, "Already exists"), read(7)]],
  ["a refusal in words is checked", INVALID, [create(7, "NOT_STORED")]],
  ["two successes in words", INVALID, [create(7, "OK"), create(8, "OK")]],
  ["two revisions", INVALID, [create(7, 31), create(8, 32)]],
  ["an unknown word", UNKNOWN, [create(7, "OK"), create(8, "occupied"), read(7)], "", "occupied"],
  ["OK or nil", UNKNOWN, [create(7, "OK"), create(8, null), read(7)]],
  ["the existing value", UNKNOWN, [create(7, null), create(8, 7), read(7)]],
  ["a status", UNKNOWN, [create(7, 201), create(8, 409), read(7)]],
  ["another violation", INVALID, [create(7, "OK"), create(8, "occupied"), read(5)]],
  ["a write returns an error", UNKNOWN, [write(7), write(8, { output: "ERR readonly" }), read(7)]],
  ["a delete misses its key", INVALID, [write(7), remove({ output: "NOT_FOUND" })]],
  [
    "a full queue",
    VALID,
    [
      { op: "push", input: 7, output: true },
      { op: "push", input: 8, output: false },
      { op: "pop", output: 7 },
    ],
    "--model stack",
  ],
])("answers of writes: %s", expectExit);

const LATE_DELETE = { ...remove({ found: false }), start: 100, end: 105 };

test.each([
  ["in records", INVALID, [LATE_DELETE, write(7)]],
  [
    "in events",
    INVALID,
    [
      JSON.stringify({ process: 1, type: "invoke", f: "write", key: "k", value: 7, time: 1 }),
      event("invoke", "delete", { time: 3 }),
      event("ok", "delete", { found: false, time: 4 }),
      JSON.stringify({ process: 1, type: "ok", f: "write", key: "k", value: 7, time: 2 }),
    ],
  ],
  ["unless every record has it", VALID, [LATE_DELETE, write(7, { found: false })]],
])("found: false counts before the first write: %s", expectExit);

const OWN_DELETE = [write(7), remove(), create(8, false)];

test.each([
  ...["sequential", "causal", "regular", "safe", "no-lost-writes"].map((model) => [
    `a create finds an unwritten key: ${model}`,
    INVALID,
    [create(7, false), read(null)],
    `--claims ${model}`,
  ]),
  ["the same with one checker", INVALID, [create(7, false), read(null)], "--checker pram"],
  ["a cas misses the only value", INVALID, [write(7), cas(7, false)], "--claims read-your-writes"],
  ["a create misses its session's delete", INVALID, OWN_DELETE, "--claims sequential"],
  [
    "a create misses another session's delete",
    VALID,
    [write(7), remove(), { ...create(8, false), client: 1 }],
    "--claims sequential",
  ],
  [
    "a create finds a write that timed out",
    VALID,
    [{ ...write(7), client: 1, status: "info" }, create(8, false), read(null)],
    "--claims regular",
  ],
  ["a delete finds an unwritten key", INVALID, [remove({ found: true })], "--claims causal"],
  [
    "a delete misses its session's write",
    INVALID,
    [write(7), remove({ found: false })],
    "--claims pram",
  ],
])("weaker models: %s", expectExit);

const ADDS = [...edn("add", "nil", 7), ...edn("add", "nil", 8)];

test.each([
  ["a set", VALID, [...ADDS, ...edn("remove", "nil", 7), ...edn("read", "nil", "#{8}")]],
  ["a set that lost one", INVALID, [...ADDS, ...edn("read", "nil", "#{8}")], "--model set"],
  ["set-full", VALID, [...ADDS, ...edn("read", "nil", "#{7 8}")]],
  ["a register", VALID, [...edn("write", "nil", 7), ...edn("read", "nil", 7)]],
  ["a stale register", INVALID, [...edn("write", "nil", 7), ...edn("read", "nil", "nil")]],
  ["a queue", VALID, [...edn("enqueue", "nil", 7), ...edn("dequeue", "nil", 7)]],
  [
    "an add that timed out without its element",
    UNKNOWN,
    [...ADDS, ...edn("add", "nil", "nil", "info", 1), ...edn("read", "nil", "#{7 8 9}")],
    "",
    "line 5",
  ],
])("arguments that only the completion has: %s", expectExit);

const removes = (...results) => results.flatMap((it) => edn("remove", 7, it));

test.each([
  ["one remove finds the element", VALID, [...edn("add", 7), ...removes(true, false)]],
  ["two removes find it", INVALID, [...edn("add", 7), ...removes(true, true, false)]],
  ["always false", VALID, [...edn("add", 7), ...removes(false)], undefined, "not checked"],
])("results of a set: %s", (name, code, history, _, mention) =>
  expectExit(name, code, history, "--model set", mention),
);

const TWO_KEYS = [write(7, { key: "a" }), write(8, { key: "b" })];
const scan = (output, more) => ({ op: "scan", key: "", output, ...more });

test.each([
  ["a page", REFUSED, [...TWO_KEYS, scan({ a: 7 }, { per_page: 1 })], "", "per_page"],
  ["a field of any name", REFUSED, [...TWO_KEYS, scan({ b: 8 }, { n: 1 })]],
  ["a flag", REFUSED, [...TWO_KEYS, scan({ a: 7 }, { truncated: true })]],
  ["a page that has all keys", VALID, [...TWO_KEYS, scan({ a: 7, b: 8 }, { per_page: 9 })]],
  ["an ignored field", INVALID, [...TWO_KEYS, scan({ a: 7 }, { n: 1 })], "--field ignore=n"],
  ["metadata", INVALID, [...TWO_KEYS, scan({ a: 7 }, { host: "db1" })]],
])("scans with other fields: %s", expectExit);

const txn = (steps) => ({ op: "txn", key: undefined, value: steps });
const init = (value) => ({ op: "init", key: undefined, value });
const indexed = (first, step, lines) =>
  lines.map((it, at) => it.replace("{", `{:index ${first + step * at} `));
const UNKNOWN_READ = [...edn("read", "nil", 3), ...edn("write", 7)];
const completions = (first) => indexed(first, 3, [edn("txn", "[[:r 1 [4]] [:append 1 5]]")[1]]);

test.each([
  ["pairs", VALID, [init([[3, 30]]), txn([["r", 3, 30]])]],
  ["pairs are checked", INVALID, [init([[3, 30]]), txn([["r", 3, null]])]],
  ["digits in strings", VALID, [init({ 3: 30 }), txn([["rp", true, [["3", 30]]]])]],
  ["the reverse", VALID, [init([["3", 30]]), txn([["rp", true, { 3: 30 }]])]],
  ["another form", UNKNOWN, [init([{ id: 3, value: 30 }]), txn([["r", 3, 30]])], "", "'init'"],
  ["late completions", UNKNOWN, completions(500)],
  ["early completions", INVALID, completions(1)],
  ["late invocations", UNKNOWN, indexed(500, 1, UNKNOWN_READ)],
  ["the whole history of one key", INVALID, indexed(500, 4, UNKNOWN_READ)],
])("the initial state: %s", expectExit);

const step = (value = "nil") => `{:process 0 :type :info :f :snapshot-logs :value ${value}}`;
const [WRITE, WRITTEN] = edn("write", 7);

test.each([
  ["during an operation", VALID, [WRITE, step(), WRITTEN], "", "snapshot-logs"],
  ["next to a violation", INVALID, [step(), ...edn("read", "nil", 3)]],
  ["with a value", VALID, [step('"n1"'), WRITE, WRITTEN]],
  ["with a value that was read", UNKNOWN, [step(3), ...edn("txn", "[[:r 1 nil]]", "[[:r 1 3]]")]],
  ["invoked", REFUSED, [...edn("vacuum", "nil"), WRITE, WRITTEN], "", "--op vacuum=ignore"],
  ["ignored", VALID, [...edn("vacuum", "nil"), WRITE, WRITTEN], "--op vacuum=ignore"],
])("a helper's step: %s", expectExit);

test("an unknown set names its missing elements", async () => {
  const history = [
    ...edn("add", 7),
    ...edn("add", 8),
    ...edn("add", 9),
    ...edn("read", "nil", "[9]"),
  ];
  const { exitCode, stdout } = await check(history);
  expect(exitCode).toBe(UNKNOWN);
  expect(stdout).toMatch(/Element 7 .*line 2.*line 7.*Also missing: 8\./);
});

const deleted = (result, ofWrite = "") => [
  "client,op,key,value,result,found,start,end",
  `0,write,a,5,${ofWrite},,0,1`,
  "0,read,a,,5,true,2,3",
  `0,delete,a,,${result},true,4,5`,
];

test.each([
  ["the written value", VALID, deleted(5)],
  ["an unwritten number", UNKNOWN, deleted(77), "", "--field previous=result"],
  ["an unwritten word", UNKNOWN, deleted("pear")],
  ["the same, mapped", INVALID, deleted("pear"), "--field previous=result"],
  ["a count", VALID, deleted(1)],
  ["an acknowledgment", VALID, deleted("DELETED")],
  ["a status", VALID, deleted(204)],
  ["a revision", VALID, deleted(42, 41)],
])("a delete finds its key and returns %s", expectExit);

const tagged = (last) => [
  read({ kind: "missing" }),
  write(7, { output: { kind: "ok" } }),
  write(8, { output: { kind: "ok" } }),
  write(9, { output: { kind: "err", why: "busy" }, client: 1 }),
  read({ kind: "timeout", data: 0 }),
  read({ kind: "hit", data: last }),
];
const VERSIONED = [...edn("write", 7, "{:n 7 :rev 1}"), ...edn("read", "nil", "{:n 7 :rev 1}")];
const ENUMS = [read("NotFound"), write(7), read({ Ok: { Value: 7 } })];
const STREAMED = [
  ...["invoke", "ok"].map((type) => event(type, "write", { value: 7 })),
  event("invoke", "read"),
  event("ok", "read", { value: { n: 7 } }),
];

test.each([
  ["tags", UNKNOWN, tagged(8), "", "--field unwrap=data"],
  ["tags, with the flag", VALID, tagged(8), "--field unwrap=data"],
  ["a stale read", INVALID, tagged(7)],
  ["a stale read, with the flag", INVALID, tagged(7), "--field unwrap=data"],
  ["a wrong flag", REFUSED, tagged(8), "--field unwrap=date", "--field unwrap=data"],
  ["versions", UNKNOWN, VERSIONED, "", "--field unwrap=n"],
  ["versions, with the flag", VALID, VERSIONED, "--field unwrap=n"],
  ["enums", UNKNOWN, ENUMS, "", "--field unwrap=Ok.Value"],
  ["enums, with the flag", VALID, ENUMS, "--field unwrap=Ok.Value"],
  ["an unknown tag", UNKNOWN, [...tagged(8), read({ kind: "moved" })], "--field unwrap=data"],
  ["a stream", UNKNOWN, STREAMED],
  ["a queue", UNKNOWN, [...edn("enqueue", 7), ...edn("dequeue", "nil", "{:id 1 :body 7}")]],
  ["get and put", REFUSED, [put("p"), { op: "get", output: { v: "p" } }], "", "unwrap=v"],
  ["only a write's error", UNKNOWN, [write(7), write(8, { output: { error: "busy" } }), read(7)]],
  ["one wrong read", INVALID, [write(7), read(7), read({ n: 7 })]],
  ["objects as values", INVALID, [write({ n: 7 }), read({ n: 8 })]],
])("wrapped results: %s", expectExit);

const STALE = [write(7), write(8), read(7)].map((it, start) => ({
  ...{ client: 0, start: 2 * start, end: 2 * start + 1 },
  ...it,
}));
const TWO_LISTS = [JSON.stringify({ warmup: STALE.slice(0, 1), ops: STALE })];

test.each([
  ["on many lines", INVALID, [JSON.stringify({ nodes: [{ id: 1 }], ops: STALE }, null, 1)]],
  ["nested", INVALID, [JSON.stringify({ seed: 1, run: { events: STALE } })], "", "seed"],
  ["in EDN", VALID, [`{:name "a" :history [${[...edn("write", 7), ...edn("read", "nil", 7)]}]}`]],
  ["two lists", REFUSED, TWO_LISTS, "", "--field ignore=warmup"],
  ["two lists, with the flag", INVALID, TWO_LISTS, "--field ignore=warmup"],
  ["two runs", REFUSED, Array(2).fill(JSON.stringify({ ops: STALE }))],
])("operations under a key: %s", expectExit);
