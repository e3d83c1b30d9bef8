import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { parseRunFlags } from "../../cli/run-flags.ts";
import { writeNodeCommand } from "../../cluster/server/command-file.ts";
import { History } from "../../core/history/history.ts";
import { commandsOf } from "../../report/facts/commands.ts";
import { defineSystem } from "../../system/define-system.ts";
import { builtInOrGiven } from "../../system/find-system.ts";
import { caseOf } from "../case.ts";
import { finish } from "../finish.ts";
import { ALL_CAPABILITIES, planOf } from "../plan/plan.ts";
import { RUN_DEFAULTS } from "../plan/run-defaults.ts";
import { createRunFolder } from "./run-folder.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-system-facts-"));
afterAll(() => rmSync(out, { recursive: true }));

async function finished(name, system = builtInOrGiven({ system: name }, SYSTEMS)) {
  const flags = parseRunFlags({ ...RUN_DEFAULTS, json: false, system: name });
  const plan = {
    ...planOf(flags, 1, new Date(), ALL_CAPABILITIES, system),
    serverVersion: "3.1.4",
  };
  const folder = createRunFolder(out, plan);
  const node = join(folder.nodesPath, plan.nodes[0]);
  mkdirSync(node);
  writeNodeCommand(node, { command: ["kvd", "--name", "first node"] });
  const data = await finish(folder, caseOf(plan, system), new History([]), { problems: [] });
  return { data, read: (file) => readFileSync(join(folder.path, file), "utf8") };
}

test("the report has the version, settings and command lines, and the folder has the user's definition", async () => {
  class Client {
    read() {}
    write() {}
    cas() {}
  }
  const settings = [{ name: "fsync", summary: "when to sync", initial: "always" }];
  const system = defineSystem({ name: "kv", command: ["kvd"], port: 1, client: Client, settings });
  const { data, read } = await finished("kv", system);
  const report = read("report.html");
  for (const text of ["3.1.4", "fsync=always", "kvd --name 'first node'"])
    expect(report).toContain(text);
  expect(read("definition/system-facts.test.ts.txt")).toContain('name: "kv"');
  expect(commandsOf(data).replay).toBeNull();
});

test("a bundled server has no definition to copy, and replays only on its driver", async () => {
  const { data } = await finished("etcd");
  expect(data.system.definitionFile).toBeNull();
  expect(commandsOf(data).replay).toMatch(/ --on local$/);
});
