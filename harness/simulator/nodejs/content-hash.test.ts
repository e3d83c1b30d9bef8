import { expect, test } from "vitest";
import { runPrograms } from "./testing/run-programs.ts";

/** Each call runs in a new folder. */
const hashOf = async (statement: string) => {
  const imports = 'const fs = require("node:fs"), net = require("node:net");';
  return (await runPrograms({ files: { "main.cjs": `${imports}\n${statement}` } })).hash;
};

const ACTIONS = [
  ["prints", (value) => `console.log(${value});`],
  ["writes", (value) => `fs.writeFileSync("/tmp/file", ${value});`],
  [
    "sends",
    (value) =>
      `net.createServer((socket) => socket.end(${value})).listen(8080); net.connect(8080).resume();`,
  ],
];

test.each(ACTIONS)("the hash covers what a program %s", async (_, statement) => {
  const hash = await hashOf(statement('"a"'));
  expect(await hashOf(statement('"a"'))).toBe(hash);
  expect(await hashOf(statement('"b"'))).not.toBe(hash);
});

test.each(ACTIONS)(
  "the folder and the stacks that a program %s leave the hash alone",
  async (_, statement) => {
    const program = statement("JSON.stringify([__filename, process.cwd(), new Error().stack])");
    expect(await hashOf(program)).toBe(await hashOf(program));
  },
);

test("the rest of a printed line with a path still counts", async () => {
  expect(await hashOf('console.log(__filename, "a");')).not.toBe(
    await hashOf('console.log(__filename, "b");'),
  );
});

test("a printed error has the same hash with and without stack frames", async () => {
  const frame = "\n    at process.processImmediate (node:internal/timers:483:21)";
  const printing = (frames, code) =>
    hashOf(`console.error(${JSON.stringify(`Error: write${frames} {\n  code: '${code}'\n}`)});`);
  expect(await printing(frame, "ENOSPC")).toBe(await printing("", "ENOSPC"));
  expect(await printing(frame, "ENOSPC")).not.toBe(await printing(frame, "EIO"));
});
