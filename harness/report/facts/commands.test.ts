import { describe, expect, it } from "vitest";
import { passingRun } from "../testing/fixtures.ts";
import { PLAN } from "../testing/run-fixture.ts";
import { commandsOf } from "./commands.ts";

describe("commandsOf", () => {
  it("checks the report's folder, using the same launcher as the original command", () => {
    const commands = commandsOf(passingRun());
    expect(commands.reproduce).toBe("npx faultline run raft-kv --seed 42");
    expect(commands.check).toBe("npx faultline check .");
  });

  it("quotes a folder name with shell metacharacters", () => {
    const check = (runFolder: string) => commandsOf({ ...passingRun(), runFolder }).check;
    expect(check("results/raft-kv-register/latest")).toBe(
      "npx faultline check results/raft-kv-register/latest",
    );
    expect(check("it's; rm -rf x")).toBe("npx faultline check 'it'\\''s; rm -rf x'");
    expect(check("")).toBe("npx faultline check ''");
  });

  it("replays only runs with a plan, and external programs on their original driver", () => {
    const run = { ...passingRun(), runFolder: "results/latest" };
    expect(commandsOf(run).replay).toBe("npx faultline replay results/latest");
    expect(commandsOf({ ...run, plan: null }).replay).toBeNull();
    const plan = { ...PLAN, binary: { path: "node", args: ["kv.js"] } };
    expect(commandsOf({ ...run, plan }).replay).toBe(
      "npx faultline replay results/latest --on local",
    );
  });
});
