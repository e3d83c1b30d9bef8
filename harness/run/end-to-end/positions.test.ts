import { expect, test } from "vitest";
import { CHECKERS } from "../../checkers/registry.ts";
import { BUDGET } from "../../checkers/testing/histories.ts";
import { History } from "../../core/history/history.ts";

/** Operations that run one after the other, 10 seconds apart: `[process, f, invoked value, returned value, extra fields]`. */
const serial = (...operations) =>
  operations
    .flatMap(([process, f, value, returned = value, { key, ...end } = {}]) => [
      { process, f, key, value, type: "invoke" },
      { process, f, key, value: returned, type: "ok", ...end },
    ])
    .map((op, index) => ({ ...op, index, time: index * 1e10 }));

/** User data that looks like a position. */
const KEY = "line 1";
const on = { key: KEY };
const txn = (process, invoked, returned = invoked) => [process, "txn", invoked, returned];
const leads = (process, node) => [process, "leader", null, { leader: node, term: 1 }, { node }];

const REGISTERS = serial(
  [0, "write", 1, 1, on],
  [0, "cas", [1, 2], [1, 2], on],
  [1, "read", null, 2, on],
  [1, "cas", [2, 3], [2, 3], on],
  [2, "read", null, 1, on],
  [2, "read", null, 3, on],
  [2, "read", null, 1, on],
  [0, "read", null, 1, on],
  [1, "read", null, 1, on],
);
const LOST_UPDATE = serial(
  txn(0, [["w", KEY, 1]]),
  ...[2, 3].map((value) => {
    const write = ["w", KEY, value];
    return txn(value, [["r", KEY, null], write], [["r", KEY, 1], write]);
  }),
);
const BAD = {
  "no-lost-writes": serial(
    [0, "write", 1],
    [0, "write", 2],
    [0, "read", null, 1],
    [1, "read", null, 1],
  ),
  queue: serial([0, "enqueue", 1], [1, "dequeue", null, 1], [1, "dequeue", null, 1]),
  leader: serial(leads(0, "n1"), leads(1, "n2"), leads(0, "n1")),
  watch: serial([0, "write", 1], [1, "watch", null, { after: null, changes: [[4, 9]] }]),
  "watch-streams": serial([
    0,
    "poll-watches",
    null,
    { opened: [{ id: 1, prefix: "k", from: 1 }], responses: [{ id: 1, events: [[4, "k", "9"]] }] },
  ]),
  exceptions: serial([0, "read", null, null, { type: "info", error: "client-crashed" }]),
  "unique-ids": serial([0, "generate", null, 7], [1, "generate", null, 7]),
  "set-full": serial([0, "add", 1], [1, "read", null, [1, 2]]),
  counter: serial([0, "add", 1], [1, "read", null, 5]),
  lock: serial(
    [0, "acquire", null, { token: 9 }],
    [0, "release", { token: 9 }],
    [1, "acquire", null, { token: 4 }],
  ),
  bank: serial(
    [0, "read", null, [50, 50]],
    [0, "transfer", { from: 0, to: 1, amount: 3 }],
    [1, "read", null, [47, 53]],
    [1, "read", null, [47, 50]],
  ),
  kafka: serial(
    [0, "txn", [["send", 0, 1]], [["send", 0, [0, 1]]]],
    [1, "txn", [["send", 0, 2]], [["send", 0, [0, 2]]]],
  ),
  "consumer-group": serial([0, "scan", null, { from: { 0: 0 }, msgs: { 0: [[0, 7]] } }]),
  jobs: serial([0, "receive", null, { job: 7, visibilityMs: 300, maxDeliveries: 3 }]),
  "list-append": serial(
    txn(0, [["append", KEY, 1]]),
    txn(1, [["r", KEY, null]], [["r", KEY, []]]),
    txn(1, [["r", KEY, null]], [["r", KEY, [1]]]),
  ),
  "rw-register": LOST_UPDATE,
  isolation: LOST_UPDATE,
};
/** These checkers report no position, or report one only in a history with a fault. */
const WITHOUT_POSITIONS = ["stats", "echo", "availability", "recovery"];

test.each(CHECKERS.filter(({ name }) => !WITHOUT_POSITIONS.includes(name)))(
  "$name names the positions that the operations have in their file",
  async ({ create, name }) => {
    const checker = create({
      model: "cas-register",
      initial: null,
      claimed: ["linearizable"],
      consistencyModels: ["serializable"],
      assumptions: {},
    });
    const textWith = async (key, position) => {
      const ops = JSON.parse(JSON.stringify(BAD[name] ?? REGISTERS).replaceAll(KEY, key));
      const history = new History(ops.map((op) => ({ ...op, ...position(op.index) })));
      const { details, findings = [], reason } = await checker.check(history, BUDGET);
      const messages = findings.map(({ message }) => message);
      return JSON.stringify([reason, messages, details?.rungs, details?.proofs, details?.worst]);
    };
    const plain = await textWith("@key", () => ({}));
    const moved = (words, shift) =>
      plain
        .replace(/(lines?) (\d+(?:(?:, | to )\d+)*)/g, (_, word, numbers) => {
          return `${words[word]} ${numbers.replace(/\d+/g, (line) => shift(line - 1))}`;
        })
        .replaceAll("@key", KEY);
    expect(plain).toMatch(/lines? \d/);

    const lineAt = (index) => 100 + 3 * index;
    expect(await textWith(KEY, (index) => ({ line: lineAt(index) }))).toBe(
      moved({ line: "line", lines: "lines" }, lineAt),
    );
    expect(await textWith(KEY, (index) => ({ line: 1, arrayIndex: index }))).toBe(
      moved({ line: "array index", lines: "array indexes" }, (index) => index),
    );
  },
);
