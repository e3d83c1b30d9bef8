import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { parseRunFlags } from "../../cli/run-flags.ts";
import { History } from "../../core/history/history.ts";
import { noteOp } from "../../core/history/notes.ts";
import { defineSystem } from "../../system/define-system.ts";
import { caseOf } from "../case.ts";
import { finish } from "../finish.ts";
import { createRunFolder } from "../folder/run-folder.ts";
import { ALL_CAPABILITIES, planOf } from "../plan/plan.ts";
import { writeBundle } from "./bundle.ts";
import { embeddedIn } from "./testing/report-data.ts";

test("a bundle has the run, and no file in it has a secret, not even in compressed data", async () => {
  const root = mkdtempSync(join(tmpdir(), "faultline-bundle-test-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const secrets = [
    "from-shell-41",
    'from"env-42',
    "from-flag-43",
    "from-set-44",
    "from-file-45",
    "from-user-46",
  ];
  const all = `saw ${secrets.join(" and ")}`;
  const config = join(root, "faultline.config.ts");
  writeFileSync(config, `export default { env: { SIGNING_KEY: "${secrets[4]}" } };\n`);
  const definition = {
    name: "own",
    command: ["own"],
    count: 1,
    workloads: ["register"],
    settings: { "api-key": "", fsync: "always" },
  };
  const system = {
    ...defineSystem({ ...definition, env: () => ({ DB_PASSWORD: secrets[1] }) }),
    config,
  };
  const flags = parseRunFlags({
    system: "own",
    json: false,
    nemesis: "none",
    set: `api-key=${secrets[3]}`,
  });
  const plan = {
    ...planOf(flags, 7, new Date(), ALL_CAPABILITIES, system),
    serverVersion: "1.2.3",
  };
  const folder = createRunFolder(root, plan);
  const history = new History(
    [
      noteOp({ note: "began", realtimeMs: 0 }),
      { process: 0, type: "invoke", f: "write", key: 1, value: 1 },
      { process: 0, type: "info", f: "write", key: 1, value: 1, error: { code: 13, text: all } },
      noteOp({ note: "log", node: "n1", anomaly: "panic", line: `panic: ${all}`, following: [] }),
      noteOp({ note: "finished", messages: null }),
    ].map((it, index) => ({ index, time: index, ...it })),
  );
  mkdirSync(join(folder.nodesPath, "n1", "data"), { recursive: true });
  symlinkSync(config, join(folder.nodesPath, "n1", "link"));
  for (const [file, text] of Object.entries({
    "history.jsonl": history.ops.map((op) => JSON.stringify(op)).join("\n"),
    "log-lines.jsonl": JSON.stringify({ time: 1, node: "n1", text: all }),
    "nodes/n1/stderr.log": all,
    "nodes/n1/data/table": all,
    "nodes/n1/command.json": JSON.stringify({ command: ["own", "--password", secrets[2]] }),
  }))
    writeFileSync(join(folder.path, file), `${text}\n`);
  const path = join(root, "out", "bug.tar.gz");
  await expect(writeBundle(folder, path, SYSTEMS)).rejects.toThrow("has no verdict.json");
  // The variable is set during the run, but no longer when the bundle is made.
  vi.stubEnv("SERVICE_TOKEN", secrets[0]);
  await finish(folder, caseOf(plan, system), history, { problems: [] });
  vi.unstubAllEnvs();

  const { files, redacted } = await writeBundle(folder, path, SYSTEMS, [
    { name: "--redact", value: secrets[5] },
  ]);

  execFileSync("tar", ["-xzf", path, "-C", root]);
  expect(files.toSorted()).toEqual(
    [
      ...[
        "README.md",
        "definition/faultline.config.ts",
        "faultline.config.ts",
        "system.json",
        "history.jsonl",
        "log-lines.jsonl",
      ],
      ...[
        "nodes/n1/command.json",
        "nodes/n1/stderr.log",
        "plan.json",
        "report.html",
        "verdict.json",
      ],
    ].sort(),
  );
  const read = (file) => readFileSync(join(root, "bug", file), "utf8");
  const LEAK = /from\W*[a-z]+-4\d/;
  expect(embeddedIn(readFileSync(folder.file("report.html"), "utf8")).join()).toMatch(LEAK);
  const blocks = embeddedIn(read("report.html"));
  expect(blocks.join()).toContain("saw [redacted]");
  for (const text of [...files.map(read), ...blocks]) expect(LEAK.exec(text)?.[0]).toBeUndefined();
  expect(redacted).toEqual(expect.arrayContaining(["SERVICE_TOKEN", "DB_PASSWORD", "SIGNING_KEY"]));
  for (const part of [
    "INVALID",
    "`1.2.3`",
    "`fsync=always`",
    "own --password '[redacted]'",
    "npx faultline run own",
  ])
    expect(read("README.md")).toContain(part);
});

/** Bundles a run of raft-kv in which one client writes a value and reads another. */
async function bundled(written, read, extra) {
  const root = mkdtempSync(join(tmpdir(), "faultline-bundle-test-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const system = SYSTEMS.find(({ name }) => name === "raft-kv");
  const flags = parseRunFlags({ system: "raft-kv", json: false, nemesis: "none" });
  const planned = planOf(flags, 7, new Date(), ALL_CAPABILITIES, system);
  const plan = { ...planned, reproduce: "npx faultline replay results/a/b/plan.json --on local" };
  const folder = createRunFolder(root, plan);
  const ops = [
    { type: "invoke", f: "write", value: written },
    { type: "ok", f: "write", value: written },
    { type: "invoke", f: "read", value: null },
    { type: "ok", f: "read", value: read },
  ].map((it, index) => ({ index, time: index, process: 0, key: 1, ...it }));
  writeFileSync(folder.file("history.jsonl"), ops.map((op) => `${JSON.stringify(op)}\n`).join(""));
  await finish(folder, caseOf(plan, system), new History(ops), { problems: [] });
  const secrets = extra.map((value) => ({ name: "--redact", value }));
  const bundle = await writeBundle(folder, join(root, "bug.tar.gz"), SYSTEMS, secrets);
  execFileSync("tar", ["-xzf", bundle.path, "-C", root]);
  const textOf = (file) => readFileSync(join(root, "bug", file), "utf8");
  const values = textOf("history.jsonl")
    .trim()
    .split("\n")
    .map((it) => JSON.parse(it).value);
  return { ...bundle, plan: JSON.parse(textOf("plan.json")), values };
}

test("a secret in a result is removed only if the run checks the same, and one in a request never", async () => {
  const unrelated = await bundled("a", "hush-1", ["hush-1"]);
  expect(unrelated).toMatchObject({ values: ["a", "a", null, "[redacted-1]"], warnings: [] });
  const echoed = await bundled("hush-1", "hush-1", ["hush-1"]);
  expect(echoed).toMatchObject({
    values: ["hush-1", "hush-1", null, "hush-1"],
    kept: ["--redact"],
    redacted: [],
  });
  expect(echoed.warnings).toHaveLength(1);
});

test("a plan keeps its names, and its command no longer points into the results folder", async () => {
  const { kept, plan } = await bundled(1, 1, ["raft"]);
  expect([kept, plan.system, plan.reproduce]).toEqual([
    ["--redact"],
    "raft-kv",
    "npx faultline replay . --on local",
  ]);
});
