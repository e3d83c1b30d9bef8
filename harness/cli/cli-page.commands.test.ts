import { readFileSync } from "node:fs";
import { join } from "node:path";
import { execaNode } from "execa";
import { expect, test } from "vitest";
import { compiledEntry, packageRoot } from "../node/compiled-entry.ts";

const SUITE_FLAGS = ["--config", "--out", "--run-name", "--budget", "--shard"];

const INTRODUCTION = `# Command line

    npx faultline run raft-kv --faults partition --json

In a project, start each command with \`npx\`. Add \`--help\` for examples, or \`--help-all\` for every flag.
\`run\` (also \`test\`) and \`hunt\` take the flags below, and those in [Options](options.md).
With \`--json\`, a command prints its result as JSON on stdout. Only \`init\`, \`serve\` and \`suite work\` lack that flag.
\`suite run\` and \`suite merge\` share these flags with \`suite plan\`: \`${SUITE_FLAGS.join("`, `")}\`.

<!-- Generated. To update: npm run build && npx vitest run harness/cli/cli-page.commands.test.ts --update -->
`;

const OPTIONS = readFileSync(join(packageRoot(), "docs/options.md"), "utf8");

/** A flag with its continuation lines. A long default can start at any column. */
const FLAG = /^ {2,6}(?:-\w, )?(--[\w-]+).*\n(?:(?: {8,}| *\[).*\n)*/gm;

/** Removes what the introduction, the page of options or the section of a subcommand says. */
function withoutRepetition([command, subcommand], help) {
  const hasOptions = command === "run" || command === "hunt";
  const isLikePlan = subcommand === "run" || subcommand === "merge";
  const isRepeated = (name, entry) =>
    name === "--help" ||
    (isLikePlan && SUITE_FLAGS.includes(name)) ||
    (name === "--json" && entry.includes("on stdout  ")) ||
    (hasOptions && !entry.includes("with --every-bug") && OPTIONS.includes(`\`${name}\``));
  return `${help}\n\n`
    .replace(/^(Commands|Examples):\n.*?\n\n/gms, "")
    .replace(FLAG, (entry, name) => (isRepeated(name, entry) ? "" : entry))
    .replace(/^[A-Z][\w ]*:\n\n/gm, "")
    .replaceAll("[boolean] [default: false]", "[boolean]")
    .replace(/ +$/gm, "")
    .trimEnd();
}

/** The help of a command, followed by the help of each subcommand that it lists. */
async function sectionsOf(command) {
  // The help has a fixed width on a pipe. yargs translates its own labels, so fix the locale too.
  const { stdout } = await execaNode(
    compiledEntry("harness/cli/main.js"),
    [...command, "--help-all"],
    {
      nodeOptions: [],
      env: { LC_ALL: "en_US.UTF-8" },
    },
  );
  const name = ["faultline", ...command].join(" ");
  const sections = [`## ${name}\n\n\`\`\`text\n${withoutRepetition(command, stdout)}\n\`\`\`\n`];
  const listed = /^Commands:\n(.*?)\n\n/ms.exec(stdout)?.[1] ?? "";
  for (const [, subcommand] of listed.matchAll(new RegExp(`^  ${name} ([a-z-]+)`, "gm")))
    sections.push(...(await sectionsOf([...command, subcommand])));
  return sections;
}

test("docs/cli.md shows the help of every command", async () => {
  const page = [INTRODUCTION, ...(await sectionsOf([]))].join("\n");
  expect(page).toContain("\n## faultline suite merge\n");
  expect(page).not.toContain(packageRoot());
  await expect(page).toMatchFileSnapshot(join(packageRoot(), "docs/cli.md"));
});
