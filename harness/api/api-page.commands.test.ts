import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../node/compiled-entry.ts";
import { apiPage } from "./testing/api-page.ts";

test("docs/api.md matches the docstrings, and every export has a docstring", async () => {
  const page = apiPage();
  const undocumented = page
    .split("\n### ")
    .slice(1)
    .filter((entry) => entry.split("\n")[2]?.startsWith("```"));
  expect(undocumented.map((entry) => entry.split("\n")[0])).toEqual([]);
  await expect(page).toMatchFileSnapshot(join(packageRoot(), "docs/api.md"));
});
