import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import manifest from "./fixtures/stacks/package.json" with { type: "json" };
import { DEFAULT_COMMAND, STACKS } from "./fixtures/stacks/stacks.ts";

const PAGE = fileURLToPath(new URL("../docs/simulation.md", import.meta.url));
const HEAD = "| Stack | Tested versions | Command |\n|---|---|---|\n";

// Update the page with `npx vitest run stacks-table --update`.
test("docs/simulation.md lists the stacks that the nightly workflow runs", async () => {
  const rows = STACKS.map(({ command = DEFAULT_COMMAND, packages, title }) => {
    const versions = packages.map(
      (name) => `\`${name}\` ${manifest.dependencies[name].match(/^\d+\.\d+/)}`,
    );
    return `| ${title} | ${versions.join(", ")} | \`${command}\` |\n`;
  });
  const [before, after] = readFileSync(PAGE, "utf8").split(HEAD);
  await expect(before + HEAD + rows.join("") + after.replace(/^(\|.*\n)*/, "")).toMatchFileSnapshot(
    PAGE,
  );
});
