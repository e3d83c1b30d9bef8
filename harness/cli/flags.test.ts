import { expect, test } from "vitest";
import yargs from "yargs";
import { huntCommand } from "./commands/hunt.ts";
import { replayCommand } from "./commands/replay.ts";
import { runCommand } from "./commands/run.ts";
import { parseHuntFlags } from "./hunt/hunt-flags.ts";
import { parseRunFlags } from "./run-flags.ts";

const argvOf = (command, line) =>
  command.builder(yargs(line)).strict().exitProcess(false).parseSync();

test.each(["--faults kill --fault-interval 2", "--nemesis kill --nemesis-interval 2"])(
  "run %s",
  (line) => {
    expect(parseRunFlags(argvOf(runCommand, line))).toMatchObject({
      nemesis: "kill",
      nemesisInterval: 2,
    });
  },
);

test("an invalid interval is reported under both names", () => {
  expect(() => parseRunFlags(argvOf(runCommand, "--fault-interval 0"))).toThrow(
    "--fault-interval or --nemesis-interval 0: ",
  );
});

test.each([
  ["--faults kill", "kill"],
  ["--nemesis kill", "kill"],
  ["--seeds 1", "all"],
])("hunt %s", (line, faults) => {
  expect(parseHuntFlags(argvOf(huntCommand, line)).run.nemesis).toBe(faults);
});

test.each([
  ["run", runCommand],
  ["hunt", huntCommand],
  ["replay", replayCommand],
])("%s --help puts every flag of the command in a group", async (_, command) => {
  const help = await command.builder(yargs([])).getHelp();
  const ungrouped = /^Options:\n((?: .*\n)+)/m.exec(help)[1];
  expect(ungrouped.match(/--[\w-]+/g)).toEqual(["--help", "--version"]);
  expect(help).toMatch(/^Output:\n +--out/m);
});
