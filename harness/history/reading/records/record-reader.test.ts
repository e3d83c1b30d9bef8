import { describe, expect, test } from "vitest";
import { historyIn, passThrough } from "../read-history.ts";

const lines = (...records) => records.map((record) => JSON.stringify(record)).join("\n");
const read = (text, options = {}) => historyIn(text, "some.file", options);
const notes = (history) => history.facts.setAside.map(({ what }) => what);
const brief = ({ ops }) => ops.map(({ type, f, key, value }) => [type, f, key, value]);

/** A write and a read, each with extra fields on both of its records. */
const pair = (onWrite, onRead, result = { value: 1 }) =>
  lines(
    { process: 0, type: "invoke", f: "write", value: 1, ...onWrite },
    { process: 0, type: "ok", f: "write", value: 1, ...onWrite },
    { process: 1, type: "invoke", f: "read", ...onRead },
    { process: 1, type: "ok", f: "read", ...result, ...onRead },
  );

/** The same history in a file that does not have Faultline's own names. */
const other = (text) => text.replaceAll('"type"', '"event"');

describe("field names", () => {
  test.each([
    '{"Client_ID":3,"Type":"Invoke","OP":"READ","Key":"a","Timestamp":5}\n{"Client_ID":3,"Type":"return","OP":"READ","Key":"a","result":2,"Timestamp":7}',
    '[{"thread":3,"event":"call","type":"read","k":"a","ts":5},\n{"thread":3,"event":"ok","type":"read","k":"a","output":2,"ts":7}]',
    '{:client 3 :status :invoke :op :read :Key "a" :t 5}\n{:client 3 :status :ok :op :read :Key "a" :t 7 :val 2}',
  ])("usual spellings are read: %s", (text) => {
    expect(read(text).ops).toEqual([
      { index: 0, time: 5, process: 3, type: "invoke", f: "read", key: "a", value: null },
      { index: 1, time: 7, process: 3, type: "ok", f: "read", key: "a", value: 2 },
    ]);
  });

  test.each([
    [pair({ register: "a" }, { register: "b" }), "key=register"],
    [pair({ slot: 1 }, { slot: 2 }), "key=slot"],
    [pair({}, {}, { got: 1 }), "value=got"],
    [pair({}, {}, { value: null, got: 1 }), "value=got"],
    [pair({ value: null, data: 1 }, {}), "value=data"],
    [other(pair({ key: 1, table: "a" }, { key: 1, table: "b" })), "key=table,KEY"],
    [other(pair({}, {}, { got: 1 })), "output=got"],
    [other(pair({ logged: "2025-01-02T10:00:01Z" }, {})), "time=logged"],
    [other(pair({ pid: 1, client: 1 }, {})).replaceAll("process", "thread"), "ignore=pid"],
    [other(pair({}, {}, { value: 1, result: 2 })), "ignore=result"],
    [other(pair({}, {}, { value: 1, status: "timeout" })), "ignore=status"],
    [lines({ process: 0, f: "read", value: 1, start: 1, until: 2 }), "end=until"],
  ])("a field that could matter is not dropped: %# names %s", (text, option) => {
    const hint = expect.stringContaining(`--field ${option}`);
    expect(() => read(text)).toThrow(expect.objectContaining({ hint }));
  });

  test("a streaming pass that stops early refuses such a field too", async () => {
    const bytes = (async function* () {
      yield Buffer.from(`${pair({ slot: 1 }, { slot: 2 })}\n`);
    })();
    const visitor = { visit() {}, isEnough: true };
    await expect(passThrough(bytes, "stdin", { format: "jsonl" }, visitor)).rejects.toThrow("slot");
  });

  test("other fields are reported once, unless they are ignored", () => {
    const text = pair({ host: "a", build: 7 }, { host: "b", build: 7 });
    expect(notes(read(text))).toEqual(['field "host"', 'field "build"']);
    expect(notes(read(text, { fields: { ignore: "host,build" } }))).toEqual([]);
  });

  test("Jepsen's keywords win over extra data with a similar name", () => {
    const history = read(`{:process 0 :type :invoke :f :read :value nil :time 1 :client 4}
{:process 0 :type :ok :f :read :value 3 :time 2 :ts 99 :result {:rows 1} :status 200}`);
    expect(history.ops[1]).toMatchObject({ process: 0, time: 2, value: 3 });
    expect(notes(history).sort()).toEqual(
      ["client", "result", "status", "ts"].map((name) => `field "${name}"`),
    );
  });

  test("a successful read without a value is nil only with Jepsen's names", () => {
    expect(() => read(other(pair({}, {}, {})))).toThrow(
      "some.file:4: this successful read has no value",
    );
    const edn = "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read}";
    expect(read(edn).ops[1].value).toBeNull();
  });
});

describe("mappings", () => {
  test("fields and operations get other names", () => {
    const text = pair({ t1: "x", id: 1 }, { t1: "y", id: 1 }, { got: 2 });
    const options = { fields: { key: "t1,id", value: "got" }, ops: { write: "add" } };
    expect(brief(read(text, options))).toEqual([
      ["invoke", "add", ["x", 1], 1],
      ["ok", "add", ["x", 1], 1],
      ["invoke", "read", ["y", 1], null],
      ["ok", "read", ["y", 1], 2],
    ]);
  });

  test("the steps of transactions get other names", () => {
    const text = "{:process 0 :type :invoke :value [[:get 1 nil] [:w 1 2]]}";
    expect(read(text, { ops: { get: "r" } }).ops[0].value[0]).toEqual(["r", 1, null]);
  });

  test.each([
    [{ fields: { key: "register" } }, 'no record in some.file has a field "register"'],
    [{ fields: { register: "key" } }, 'Faultline has no field "register"'],
    [{ ops: { increment: "add" } }, 'no operation in some.file is named "increment"'],
    [{ fields: { key: "k" }, format: "plume" }, "has no named fields"],
  ])("a mapping without effect is an error: %j", (options, message) => {
    expect(() => read(pair({}, {}), options)).toThrow(message);
  });
});

describe("times", () => {
  const timesOf = (name, one, two) =>
    read(
      lines(
        { process: 0, type: "invoke", f: "write", value: 1, [name]: one },
        { process: 0, type: "ok", f: "write", value: 1, [name]: two },
      ),
    ).ops.map(({ time }) => time);

  test.each([
    ["time", "2025-01-02T10:00:01.000000001Z", "2025-01-02T11:30:01.000000004+01:30", 3],
    ["time", "2025-01-02 10:00:01", "2025-01-02 10:00:01.25", 250_000_000],
    ["time", 1.75, 2, 250_000_000],
    ["time_ms", 1.5, 2, 500_000],
  ])("%s from %s to %s", (name, one, two, nanoseconds) => {
    const [first, second] = timesOf(name, one, two);
    expect(second - first).toBe(nanoseconds);
  });

  test.each([
    [5, "2025-01-02T10:00:01Z", "but an earlier time is a number"],
    ["2025-01-02T10:00:01Z", 5, "this time is a number"],
    ["2025-01-02T10:00:01", "2025-01-02T10:00:02Z", "without a time zone"],
    ["2025-02-30T10:00:01Z", 1, "ISO 8601"],
    ["01/02/2025 10:00", 1, "ISO 8601"],
  ])("%s and %s are refused", (one, two, message) => {
    expect(() => timesOf("time", one, two)).toThrow(message);
  });
});

describe("one record per operation", () => {
  test.each([
    [{ end: 2 }, "ok"],
    [{ duration: 1 }, "ok"],
    [{}, "info"],
    [{ end: null, status: "ok" }, "ok"],
    [{ end: 2, status: "failed" }, "fail"],
    [{ end: 2, status: "timeout" }, "info"],
    [{ end: 2, error: "connection reset" }, "info"],
    [{ end: 2, error: "" }, "ok"],
    [{ end: 2, f: "cas", value: [1, 2], result: false }, "fail"],
  ])("%j ends as %s", (more, type) => {
    const { ops } = read(lines({ process: 0, f: "write", value: 1, start: 1, ...more }));
    expect(ops.map((op) => op.type)).toEqual(["invoke", type]);
  });

  test("an end before the start is refused", () => {
    const text = lines({ process: 0, f: "write", value: 1, start: 5, end: 3 });
    expect(() => read(text)).toThrow("some.file:1: the operation ends before it starts");
  });

  const go = (ClientId, Input, Call, Output, Return) => ({ ClientId, Input, Call, Output, Return });

  test("Porcupine's operations are sorted by time", () => {
    const text = lines(
      go(1, { Op: 0, Key: "a", Value: "" }, 30, { Value: "x" }, 40),
      go(0, { Op: 2, Key: "a", Value: "x" }, 10, { Value: "" }, 20),
    );
    expect(brief(read(text))).toEqual([
      ["invoke", "append", "a", "x"],
      ["ok", "append", "a", "x"],
      ["invoke", "get", "a", null],
      ["ok", "get", "a", "x"],
    ]);
  });

  test("other numbers of operations need --op, and versions are not dropped", () => {
    const text = lines(go(0, { Op: 0, Key: "a", Value: "x" }, 1, {}, 2));
    expect(() => read(text)).toThrow("has an argument, so it is not a get");
    expect(read(text, { ops: { 0: "put" } }).ops[0]).toMatchObject({ f: "put", value: "x" });
    const versioned = lines(go(0, { Op: 1, Key: "a", Value: "x", Version: 0 }, 1, {}, 2));
    expect(() => read(versioned)).toThrow('"Input.Version"');
  });

  test("Porcupine's events are joined by their Id", () => {
    const text = lines(
      { ClientId: 0, Kind: false, Value: { Op: 1, Key: "a", Value: "x" }, Id: 0 },
      { ClientId: 0, Kind: false, Value: { Op: 0, Key: "a" }, Id: 1 },
      { ClientId: 0, Kind: true, Value: { Value: "x" }, Id: 1 },
    );
    expect(brief(read(text))).toEqual([
      ["invoke", "put", "a", "x"],
      ["info", "put", "a", "x"],
      ["invoke", "get", "a", null],
      ["ok", "get", "a", "x"],
    ]);
  });
});

test("a cas may be [key from to]", () => {
  const text =
    '{:process 0 :type :invoke :f :write :value ["a" 1]}\n{:process 1 :type :invoke :f :cas :value ["a" 1 2]}';
  expect(brief(read(text))).toEqual([
    ["invoke", "write", "a", 1],
    ["invoke", "cas", "a", [1, 2]],
  ]);
});

test.each(["#'app/save", "#<Fn a->b <c>>", "^:private a", "'(1 2)", "@a", "#(inc %)", "#=(a 1)"])(
  "an error may hold the Clojure form %s",
  (form) => {
    const text = `{:process 0 :type :info :f :write :error {:in ${form}} :value 7}`;
    expect(read(text).ops[1]).toMatchObject({ type: "info", value: 7 });
  },
);

test.each([
  ['[{"process":0,"type":"invoke","f":"read"}, {"process":1,"type":"invoke","f":"read"}]', [0, 1]],
  ["[{:process 0 :type :invoke :f :read} {:process 1 :type :invoke :f :read}]", [0, 1]],
  [
    '[{"f":"write","value":1,"start":5,"end":6},{"f":"write","value":2,"start":1,"end":2}]',
    [1, 1, 0, 0],
  ],
  [
    "[{:process 0 :type :invoke :f :read}\n{:process 1 :type :invoke :f :read}]",
    [undefined, undefined],
  ],
])("records have array indexes only if they share a line: %j", (text, indexes) => {
  expect(read(text).ops.map(({ arrayIndex }) => arrayIndex)).toEqual(indexes);
});
