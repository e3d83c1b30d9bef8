import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { expect, it, onTestFinished } from "vitest";
import { runAt, SEARCHES } from "../cli/fixtures/failing-runs.ts";
import { CHECKERS, REGISTER_CHECKERS } from "./registry.ts";
import {
  calls,
  crowdedTransactions,
  fileOf,
  manySessions,
  repeated,
} from "./testing/hard-histories.ts";

const HEAP_MB = 48;
/** About as many operations as fit into that heap, and too many for some checkers. */
const COUNT = 20_000;
const pathOf = (file) => fileURLToPath(new URL(file, import.meta.url));

/** Checkers that search get one second. The others get all the time that they need to fill the heap. */
async function jobs() {
  const ofRun = async (name, ...others) => {
    const search = SEARCHES.find(({ finds }) => finds.includes(name));
    const { history } = await runAt(search, 1);
    return { lines: repeated(COUNT, history.ops), checkers: [name, ...others] };
  };
  const send = (at) => ["send", [["send", "k", at]], [["send", "k", [at, at]]]];
  const poll = (at) => ["poll", [["poll"]], [["poll", { k: [[at, at]] }]]];
  const simulated = [];
  for (const name of ["set-full", "counter", "queue", "leader", "watch", "bank", "jobs"])
    simulated.push(await ofRun(name));
  return [
    ...simulated,
    await ofRun("consumer-group"),
    await ofRun("lock", "stats", "availability", "recovery", "exceptions"),
    {
      lines: calls(COUNT, (revision) => [
        "write",
        [["k", null]],
        { revision, changes: [["k", null]] },
      ]),
      checkers: ["watch-streams"],
    },
    { lines: calls(COUNT, (at) => ["echo", `a${at}`, `b${at}`]), checkers: ["echo"] },
    { lines: calls(COUNT, (at) => ["generate", null, at >> 1]), checkers: ["unique-ids"] },
    { lines: calls(COUNT, (at) => (at % 2 ? poll(at) : send(at))), checkers: ["kafka"] },
    {
      lines: manySessions(COUNT),
      checkers: ["linearizable", ...REGISTER_CHECKERS.map(({ name }) => name)],
      options: { checkerTimeout: 1 },
    },
    ...[
      ["w", "rw-register", "isolation"],
      ["append", "list-append"],
    ].map(([write, ...checkers]) => ({
      lines: crowdedTransactions(COUNT / 3, write),
      checkers,
      options: { checkerTimeout: 1, consistencyModels: ["snapshot-isolation"] },
    })),
  ];
}

it("every checker ends with a result on a history that is too long or too hard for its limits", {
  timeout: 600_000,
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-limits-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const given = (await jobs()).map(({ lines, ...job }, at) => {
    const file = join(folder, `${at}.jsonl`);
    writeFileSync(file, fileOf(lines));
    return { ...job, file };
  });
  const { stdout } = await execa(
    process.execPath,
    [
      `--max-old-space-size=${HEAP_MB}`,
      ...["--import", pathOf("../../tools/testing/source-hooks.mjs")],
      ...[pathOf("testing/check-in-small-heap.ts"), JSON.stringify(given)],
    ],
    { timeout: 500_000 },
  );
  const results = stdout.split("\n").map((line) => JSON.parse(line));
  expect(results.map(({ name }) => name).sort()).toEqual(CHECKERS.map(({ name }) => name).sort());
  for (const { lines, name } of results) expect(lines, name).toBeGreaterThan(100);
});
