import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inflateSync } from "node:zlib";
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
  const definition = { name: "own", command: ["own"], count: 1, workloads: ["register"] };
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
  expect(files.toSorted()).toEqual([
    ...["README.md", "definition/faultline.config.ts", "history.jsonl", "log-lines.jsonl"],
    ...["nodes/n1/command.json", "nodes/n1/stderr.log", "plan.json", "report.html", "verdict.json"],
  ]);
  const read = (file) => readFileSync(join(root, "bug", file), "utf8");
  const blocksOf = (html) =>
    [...html.matchAll(/octet-stream" id="\w+">([^<]+)/g)].map(([, it]) =>
      String(inflateSync(Buffer.from(it, "base64"))),
    );
  const LEAK = /from\W*[a-z]+-4\d/;
  expect(blocksOf(readFileSync(folder.file("report.html"), "utf8")).join()).toMatch(LEAK);
  const blocks = blocksOf(read("report.html"));
  expect(blocks.join()).toContain("saw [redacted]");
  for (const text of [...files.map(read), ...blocks]) expect(LEAK.exec(text)?.[0]).toBeUndefined();
  expect(redacted).toEqual(expect.arrayContaining(["SERVICE_TOKEN", "DB_PASSWORD", "SIGNING_KEY"]));
  for (const part of ["INVALID", "`1.2.3`", "own --password '[redacted]'", "npx faultline run own"])
    expect(read("README.md")).toContain(part);
});
