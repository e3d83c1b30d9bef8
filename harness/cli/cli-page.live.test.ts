import { readFileSync } from "node:fs";
import { join } from "node:path";
import { execaNode } from "execa";
import { expect, test } from "vitest";
import { compiledEntry, packageRoot } from "../node/compiled-entry.ts";

const INTRODUCTION = `# Command line

This page shows the \`--help-all\` of every command. In a project, start each command with \`npx\`. The flags that
[Options](options.md) describes are left out.

<!-- Generated. To update: npm run build && npx vitest run harness/cli/cli-page.live.test.ts --update -->
`;

const OPTIONS = readFileSync(join(packageRoot(), "docs/options.md"), "utf8");

/** `run` and `hunt` share most of their flags, and one page describes them. */
function withoutOptions([command, subcommand], help) {
  if (subcommand !== undefined || (command !== "run" && command !== "hunt")) return help;
  const flag = /^ {2,6}(?:-\w, )?(--[\w-]+).*\n(?: {8,}.*\n)*/gm;
  return help
    .replace(flag, (entry, name) => (OPTIONS.includes(`\`${name}\``) ? "" : entry))
    .replace(/^[A-Z][\w ]*:\n\n/gm, "");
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
  const sections = [
    `## ${name}\n\n\`\`\`text\n${withoutOptions(command, stdout).replace(/ +$/gm, "")}\n\`\`\`\n`,
  ];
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
