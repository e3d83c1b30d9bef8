import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, test } from "vitest";
import { checkInProcess } from "./check/testing/check-in-process.ts";
import { faultline, MAIN } from "./testing/command-line.ts";

const check = (...args) => checkInProcess(args);

function historyFile(...lines: readonly unknown[]): string {
  const path = join(mkdtempSync(join(tmpdir(), "faultline-history-")), "history.jsonl");
  writeFileSync(
    path,
    lines.map((line) => (typeof line === "string" ? line : JSON.stringify(line))).join("\n"),
  );
  return path;
}

const line = (index: number, process: number, type: string, f: string, value: unknown) => ({
  index,
  time: index * 1_000,
  process,
  type,
  f,
  key: 1,
  value,
});
const STALE = [
  line(0, 0, "invoke", "write", 1),
  line(1, 0, "ok", "write", 1),
  line(2, 0, "invoke", "write", 2),
  line(3, 0, "ok", "write", 2),
  line(4, 1, "invoke", "read", null),
  line(5, 1, "ok", "read", 1),
];

describe("bad input is rejected with the problem and a hint", () => {
  test.each([
    ["an unknown command", ["rum"], /Did you mean run\?|Unknown.*rum/],
    ["no command", [], /No command given/],
    [
      "an unknown flag",
      ["run", "raft-kv", "--time-limt", "5"],
      /time-limt.*Did you mean --time-limit\?/,
    ],
    [
      "an unknown system",
      ["run", "raft-kw"],
      /Unknown system 'raft-kw'[\s\S]*Did you mean 'raft-kv'/,
    ],
    ["no system", ["run"], /No system given[\s\S]*faultline run raft-kv/],
    ["a system and a binary", ["run", "raft-kv", "--bin", "x"], /not both: got 'raft-kv' and 'x'/],
    [
      "an unknown fault",
      ["run", "raft-kv", "--nemesis", "partitoin"],
      /Unknown fault 'partitoin'[\s\S]*'partition'/,
    ],
    [
      "an unknown workload",
      ["run", "raft-kv", "-w", "regsiter"],
      /Unknown workload 'regsiter'[\s\S]*'register'/,
    ],
    [
      "an unknown bug",
      ["run", "raft-kv", "--bug", "stale-reads"],
      /Unknown bug 'stale-reads'[\s\S]*'stale-read'/,
    ],
    ["a flag without a value", ["run", "raft-kv", "--rate"], /--rate needs a value/],
    ["an unknown driver", ["run", "raft-kv", "--on", "k8s"], /--on "k8s": /],
    ["a rate that is not a number", ["run", "raft-kv", "--rate", "fast"], /--rate "fast": /],
    [
      "a concurrency of zero",
      ["run", "raft-kv", "--concurrency", "0n"],
      /--concurrency "0n": the value must be/,
    ],
    [
      "a setting without a value",
      ["run", "raft-kv", "--set", "x"],
      /--set "x": the value must be key=value/,
    ],
    ["an unknown setting", ["run", "raft-kv", "--set", "x=1"], /x/],
    [
      "message logging outside the local driver",
      ["run", "raft-kv", "--on", "sim", "--log-net-recv"],
      /--log-net-recv does not work with --on sim/,
    ],
    ["a missing history", ["check", "nowhere.jsonl"], /nowhere\.jsonl/],
    ["an unknown kind of list", ["list", "system"], /Unknown kind 'system'[\s\S]*'systems'/],
  ])("%s: exit 254", async (_, args, message) => {
    const { exitCode, stdout, stderr } = await faultline(...args);
    expect(stderr).toMatch(message);
    expect(stderr).toContain("Hint: ");
    expect(stdout).toBe("");
    expect(exitCode).toBe(254);
  });

  test("a malformed history line: file, line and value", async () => {
    const path = historyFile(...STALE.slice(0, 2), '{"index":2,"type":"okay"}', ...STALE.slice(3));
    const { exitCode, stderr } = await check(path, "--format", "jsonl");
    expect(exitCode).toBe(254);
    expect(stderr).toContain(`${path}:3: type`);
    expect(stderr).toContain('{"index":2,"type":"okay"}');
  });

  test("an unknown model, checker, format", async () => {
    const path = historyFile(...STALE);
    const model = await check(path, "--model", "cas-registre");
    expect(model.exitCode).toBe(254);
    expect(model.stderr).toMatch(/Unknown model 'cas-registre'[\s\S]*'cas-register'/);
    const checker = await check(path, "--checker", "linear");
    expect(checker.stderr).toMatch(/Unknown checker 'linear'[\s\S]*'linearizable'/);
    const format = await faultline("check", path, "--format", "xml");
    expect(format.stderr).toMatch(/--format "xml"/);
    const initial = await check(path, "--initial", "{");
    expect(initial.stderr).toMatch(/--initial \{: /);
    expect([checker.exitCode, format.exitCode, initial.exitCode]).toEqual([254, 254, 254]);
  });
});

test("check: an empty history is UNKNOWN, and a file in an unknown format is rejected", async () => {
  const empty = await check(historyFile());
  expect(empty.stdout).toMatch(/^UNKNOWN {2}0 operations/);
  expect(empty.exitCode).toBe(2);
  const readme = await check(historyFile("# Faultline", "text"));
  expect(readme.stderr).toMatch(
    /cannot detect the history format from[\s\S]*--format .*jepsen-log, .*jsonl/,
  );
  expect(readme.exitCode).toBe(254);
});

test("check: the model is inferred from the operations", async () => {
  const put = { index: 0, time: 0, process: 0, type: "invoke", f: "put", key: "a", value: "x" };
  const get = { ...put, index: 2, f: "get", value: null };
  const path = historyFile(put, { ...put, index: 1, type: "ok" }, get, {
    ...get,
    index: 3,
    type: "ok",
    value: "y",
  });
  expect((await check(path)).exitCode).toBe(1);
  const initial = historyFile(line(0, 0, "invoke", "read", null), line(1, 0, "ok", "read", 0));
  expect((await check(initial, "--initial", "0")).exitCode).toBe(0);
  expect((await check(initial)).exitCode).toBe(1);
});

test("check: a violation, its reason, exit 1; as text and as JSON", async () => {
  const path = historyFile(...STALE);
  const text = await faultline("check", path);
  expect(text.exitCode).toBe(1);
  expect(text.stdout).toMatch(/^INVALID/);
  const json = await faultline("check", path, "--json");
  expect(JSON.parse(json.stdout)).toMatchObject({ valid: false, operations: 3 });
  const valid = await faultline("check", historyFile(...STALE.slice(0, 4)));
  expect(valid.exitCode).toBe(0);
});

test("check --claims: the output names the violated model and the anomaly", async () => {
  const another = [line(6, 2, "invoke", "read", null), line(7, 2, "ok", "read", 1)];
  const path = historyFile(...STALE, ...another);
  const { stdout, exitCode } = await check(path, "--claims", "regular");
  expect(exitCode).toBe(1);
  expect(stdout).toMatch(/regular \* +violated +stale-read/);
});

describe("check -: a history on stdin", () => {
  const pipe = async (input: string, ...args: readonly string[]) => {
    const { exitCode, stdout, stderr } = await execa(
      process.execPath,
      [MAIN, "check", "-", ...args],
      {
        input,
        reject: false,
      },
    );
    return { exitCode, stdout, stderr };
  };
  const text = (...lines: readonly unknown[]): string =>
    lines.map((one) => `${JSON.stringify(one)}\n`).join("");

  test("is checked as it arrives, ignoring a truncated last line", async () => {
    const valid = await pipe(`${text(...STALE.slice(0, 4))}{"index":4,"ti`);
    expect(valid.stdout).toMatch(/^VALID {2}2 operations/);
    expect(valid.stdout).toMatch(/cut short|truncated|incomplete/);
    expect((await pipe(text(...STALE), "--json")).exitCode).toBe(1);
  });

  test("stops at the first violation, even while the writer continues", async () => {
    const check = execa(process.execPath, [MAIN, "check", "-"], { reject: false });
    check.stdin.write(text(...STALE));
    const { exitCode, stdout } = await check;
    expect(stdout).toMatch(/^INVALID {2}3 operations/);
    expect(exitCode).toBe(1);
  });

  test("is checked as a whole if streaming cannot decide, or if it has another format", async () => {
    const written = [1, 1, 2].flatMap((value, at) => [
      line(2 * at, 0, "invoke", "write", value),
      line(2 * at + 1, 0, "ok", "write", value),
    ]);
    const stale = [line(6, 1, "invoke", "read", null), line(7, 1, "ok", "read", 1)];
    const again = await pipe(text(...written, ...stale));
    expect(again.stdout).toMatch(/^INVALID {2}4 operations/);
    const log = ["0 :invoke :write 1", "0 :ok :write 1", "1 :invoke :read nil", "1 :ok :read 2"];
    const logLines = log.map((words) => `INFO  jepsen.util - ${words.replaceAll(" ", "\t")}\n`);
    const jepsen = await pipe(logLines.join(""), "--format", "jepsen-log");
    expect(jepsen.exitCode).toBe(1);
  });

  test("is parsed like a file: keys in values, large numbers, blank lines, EDN", async () => {
    const [one, two] = ["1700000000000000001", "1700000000000000002"];
    const write = (at: number, key: string, value: number) =>
      ["invoke", "ok"].map(
        (type, more) =>
          `{"index":${at + more},"process":0,"type":"${type}","f":"write","value":[${key},${value}]}`,
      );
    const read = (value: number) => [
      `{"index":4,"process":0,"type":"invoke","f":"read","value":[${one},null]}`,
      `{"index":5,"process":0,"type":"ok","f":"read","value":[${one},${value}]}`,
    ];
    const outputFor = async (value: number, change = (json: string) => json) => {
      const lines = [...write(0, one, 1), ...write(2, two, 2), ...read(value)];
      return (await pipe(change(lines.join("\n\n")))).stdout;
    };
    const asEdn = (json: string) =>
      json
        .replace("null", "nil")
        .replace(/"(\w+)":/g, ":$1 ")
        .replace(/"(\w+)"/g, ":$1");
    expect(await outputFor(1)).toMatch(/^VALID/);
    expect(await outputFor(2)).toMatch(/^INVALID[\s\S]*Key 1700000000000000001 [\s\S]*line 9/);
    expect(await outputFor(1, asEdn)).toMatch(/^VALID/);
    expect(await outputFor(2, asEdn)).toMatch(
      /^INVALID[\s\S]*Key 1700000000000000001 [\s\S]*line 9/,
    );
  });

  test("is rejected if its beginning is missing, because reads of earlier writes would look wrong", async () => {
    const { exitCode, stderr } = await pipe(text(...STALE.slice(2)));
    expect(stderr).toContain("tail -n +1 -f");
    expect(exitCode).toBe(254);
  });

  test("a malformed line is rejected with its line number", async () => {
    const { exitCode, stderr } = await pipe(`${text(STALE[0])}garbage\n${text(STALE[1])}`);
    expect(stderr).toContain("stdin:2: ");
    expect(exitCode).toBe(254);
  });
});

test("list and doctor", async () => {
  const list = JSON.parse((await faultline("list", "--json")).stdout);
  expect(Object.keys(list)).toEqual([
    "systems",
    "workloads",
    "challenges",
    "nemeses",
    "episodes",
    "checkers",
    "models",
    "settings",
    "bugs",
  ]);
  expect(list.bugs.map((bug: { name: string }) => bug.name)).toContain("stale-read");
  const bugs = await faultline("list", "bugs");
  expect(bugs.stdout).toMatch(/bugs of raft-kv\n[\s\S]*ack-before-sync/);
  const systems = await faultline("list", "systems");
  expect(systems.stdout).toMatch(/quorum-kv[\s\S]*settings of quorum-kv[\s\S]*vnodes .*\[8\]/);
  const doctor = await faultline("doctor", "--json");
  expect(doctor.exitCode).toBe(0);
  expect(JSON.parse(doctor.stdout).map((finding: { name: string }) => finding.name)).toContain(
    "processes",
  );
});

test("a closed stdout does not change the exit code", async () => {
  const check = execa(process.execPath, [MAIN, "check", historyFile(...STALE.slice(0, 4))], {
    reject: false,
    buffer: false,
  });
  check.stdout.destroy();
  expect((await check).exitCode).toBe(0);
});

test.each(["run", "hunt"])("%s --help fits a screen, and has examples", async (command) => {
  const { exitCode, stdout } = await faultline(command, "raft-kv", "--rate", "5", "--help");
  expect(exitCode).toBe(0);
  expect(stdout.split("\n").length).toBeLessThanOrEqual(50);
  expect(stdout).toMatch(/--faults .*--help-all .*Examples:\n +faultline /s);
});

test.each(["check --version", "run raft-kv --version --on sim", "suite run --version"])(
  "%s prints Faultline's version",
  async (line) => {
    const { stdout } = await faultline("--version");
    expect(stdout).toMatch(/^\d+\.\d+\.\d+$/);
    expect(await faultline(...line.split(" "))).toMatchObject({ exitCode: 0, stdout });
  },
);

test.each(["hunt raft-kv --version 3.5.0", "list --version 3.5.0"])(
  "%s is refused",
  async (line) => {
    expect(await faultline(...line.split(" "))).toMatchObject({ exitCode: 254, stdout: "" });
  },
);
