import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkBothWays } from "./testing/check-both-ways.ts";

/** An operation: its name, the values of its two lines, and optionally its outcome and more fields of both lines. */
const op = (f, request, result = request, end = ":ok", fields = "") => ({
  f,
  request,
  result,
  end,
  fields,
});
const timedOut = (f, request) => op(f, request, request, ":info :net-timeout");
const finalRead = (result) => op("read", "nil", result, ":ok", ", :final? true");
const echo = (text) =>
  op("echo", '"Please echo 35"', `{:echo "${text}", :type "echo_ok", :msg_id 2, :in_reply_to 1}`);

/** Each workload's checker, its operations, and a right and a wrong last operation. */
const WORKLOADS = {
  echo: ["echo", [echo("Please echo 35")], echo("Please echo 35"), echo("Please echo 3")],
  "unique-ids": [
    "unique-ids",
    [op("generate", "nil", '["n0" 1]'), timedOut("generate", "nil")],
    op("generate", "nil", '["n1" 1]'),
    op("generate", "nil", '["n0" 1]'),
  ],
  broadcast: [
    "set-full",
    [
      op("broadcast", "0"),
      op("read", "nil", "[0]"),
      op("broadcast", "1"),
      op("read", "nil", "[0]"),
      timedOut("broadcast", "2"),
      op("broadcast", "3"),
    ],
    finalRead("[1 3 0]"),
    finalRead("[1 2 3]"),
  ],
  "g-set": [
    "set-full",
    [op("add", "0"), op("read", "nil", "nil"), op("add", "1"), op("read", "nil", "(1 0)")],
    op("read", "nil", "[0 1]"),
    op("read", "nil", "[1]"),
  ],
  "g-counter": [
    "counter",
    [op("add", "3"), op("read", "nil", "0"), op("add", "0"), timedOut("add", "4")],
    finalRead("7"),
    finalRead("2"),
  ],
  "pn-counter": [
    "counter",
    [op("add", "3"), op("add", "-5"), op("read", "nil", "-5"), timedOut("add", "1")],
    finalRead("-2"),
    finalRead("3"),
  ],
  "lin-kv": [
    "linearizable",
    [
      op("read", "[0 nil]", "[0 nil]", ':fail [:key-does-not-exist "not found"]'),
      op("write", "[0 3]"),
      op("cas", "[0 [1 2]]", "[0 [1 2]]", ':fail [:precondition-failed "expected 1, but had 3"]'),
      op("cas", "[0 [3 4]]"),
      timedOut("write", "[1 0]"),
    ],
    op("read", "[0 nil]", "[0 4]"),
    op("read", "[0 nil]", "[0 3]"),
  ],
  "txn-list-append": [
    "list-append",
    [
      op("txn", "[[:r 9 nil] [:append 9 1]]"),
      op("txn", "[[:append 9 2]]", "[[:append 9 2]]", ':fail [:txn-conflict "CAS failed!"]'),
    ],
    op("txn", "[[:r 9 nil]]", "[[:r 9 [1]]]"),
    op("txn", "[[:r 9 nil]]", "[[:r 9 [1 2]]]"),
  ],
  "txn-rw-register": [
    "rw-register",
    [op("txn", "[[:r 8 nil] [:w 8 1] [:w 8 2]]"), timedOut("txn", "[[:w 9 1]]")],
    op("txn", "[[:r 8 nil] [:r 9 nil]]", "[[:r 8 2] [:r 9 1]]"),
    op("txn", "[[:r 8 nil] [:r 9 nil]]", "[[:r 8 1] [:r 9 1]]"),
  ],
  kafka: [
    "kafka",
    [
      op("send", '[[:send "9" 1]]', '[[:send "9" [0 1]]]'),
      op("send", '[[:send "9" 2]]', '[[:send "9" [1 2]]]'),
      op("poll", "[[:poll]]", "[[:poll {}]]"),
      op("crash", "nil", "nil", ":info"),
      op("assign", '["9"]', '["9"]', ":ok", ", :seek-to-beginning? true"),
    ],
    op("poll", "[[:poll]]", '[[:poll {"9" [[0 1] [1 2]]}]]', ":ok", ", :poll-ms 1000"),
    op("poll", "[[:poll]]", '[[:poll {"9" [[0 2] [1 1]]}]]', ":ok", ", :poll-ms 1000"),
  ],
};

function linesOf(operations) {
  const nemesis = (f, value) => ({ process: ":nemesis", type: ":info", f, value });
  let process = 0;
  const clients = operations.flatMap(({ end, f, fields, request, result }) => {
    const [, type, error] = /^(\S+) ?(.*)/.exec(end);
    const invoke = { process, type: ":invoke", f, value: request, fields };
    if (type === ":info") process += 2;
    return [invoke, { ...invoke, type, value: result, error }];
  });
  return [
    nemesis("start-partition", ":one"),
    nemesis("start-partition", '[:isolated {"n1" #{"n0"}, "n0" #{"n1"}}]'),
    nemesis("stop-partition", "nil"),
    nemesis("stop-partition", ":network-healed"),
    ...clients,
  ];
}

/** Maelstrom waits this long before its final reads. */
const RECOVERY_NS = 10e9;

const WRITERS = {
  "history.edn": ({ error, f, fields = "", process, type, value }, index, lines) =>
    `{:index ${index}, :time ${index * 10_000_007 + (index < lines.length - 2 ? 0 : RECOVERY_NS)}, :type ${type}, :process ${process}, :f :${f}, :value ${value}${fields}${error ? `, :error ${error}` : ""}}\n`,
  "history.txt": ({ error, f, process, type, value }) =>
    `${process}\t${type}\t:${f}\t${value}${error ? `\t${error}` : ""}\n`,
};

/** Writes `store/<workload>/<time>`, and returns the link `latest` to it. */
function storeOf(workload, file, operations) {
  const tests = join(mkdtempSync(join(tmpdir(), "faultline-store-")), workload);
  const folder = join(tests, "20250102T100001.000Z");
  mkdirSync(join(folder, "node-logs"), { recursive: true });
  writeFileSync(join(folder, "results.edn"), "{:valid? true}\n");
  writeFileSync(join(folder, file), linesOf(operations).map(WRITERS[file]).join(""));
  symlinkSync(folder, join(tests, "latest"));
  return join(tests, "latest");
}

test.each(Object.entries(WORKLOADS))(
  "the store of Maelstrom's %s workload is checked without options",
  async (workload, [checker, operations, right, wrong]) => {
    for (const file of Object.keys(WRITERS))
      for (const [last, valid] of [
        [right, true],
        [wrong, false],
      ]) {
        const { stderr, stdout } = await checkBothWays(
          storeOf(workload, file, [...operations, last]),
        );
        // history.txt has no times and does not mark final reads, so it cannot show that a write is lost for good.
        const isOpen =
          !valid && file === "history.txt" && ["set-full", "counter"].includes(checker);
        expect(JSON.parse(stdout || "{}"), `${file}: ${stdout}${stderr}`).toMatchObject({
          valid: isOpen ? "unknown" : valid,
          chosen: { checker },
        });
      }
  },
);
