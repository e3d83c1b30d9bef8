import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { execa } from "execa";
import { afterAll, beforeAll, expect, test } from "vitest";
import { packageRoot } from "../../node/compiled-entry.ts";
import { installPacked } from "../testing/install-packed.ts";

/** The pages hunt the fixed programs for 200 seeds. */
const FIXED_SEEDS = process.env.SYSTEM_SEEDS ?? "3";
const TIMEOUT_MS = 600_000;

const project = realpathSync(mkdtempSync(join(tmpdir(), "faultline-simulate-")));
beforeAll(async () => {
  await installPacked(project);
  for (const name of ["express", "pg"]) addPackage(name);
}, TIMEOUT_MS);
afterAll(() => rm(project, { recursive: true }), TIMEOUT_MS);

function addPackage(name) {
  const link = join(project, "node_modules", name);
  mkdirSync(dirname(link), { recursive: true });
  symlinkSync(join(packageRoot(), "node_modules", name), link);
}

/** Writes the files of a page to a folder, and runs the page's two hunts for `system`: before and after the fix. */
function tutorial(page, system, adapt = (content) => content) {
  const text = readFileSync(join(packageRoot(), "docs", page), "utf8");
  const cwd = mkdtempSync(join(project, `${system}-`));
  const files = [...text.matchAll(/^`([\w.]+)`\n\n```\w+\n([\s\S]*?)^```$/gm)];
  const fixes = [...text.matchAll(/^```diff\n-(.*)\n\+(.*)\n```$/gm)];
  const [buggy, fixed] = [...text.matchAll(/^ {4}npx faultline (hunt .*)$/gm)]
    .map(([, command]) => command.replace("--seeds 200", `--seeds ${FIXED_SEEDS}`).split(" "))
    .filter(([, name]) => name === system);
  const write = (edit) => {
    for (const [, name, content] of files) writeFileSync(join(cwd, name), adapt(edit(content)));
  };
  const faultline = (...args) =>
    execa(join(project, "node_modules/.bin/faultline"), args, {
      cwd,
      reject: false,
      stdin: "ignore",
      all: true,
    });
  const hunt = async (exitCode, args) => {
    const result = await faultline(...args, "--json", "--jobs", "1");
    expect(result.exitCode, result.all).toBe(exitCode);
    return JSON.parse(result.stdout);
  };
  write((content) => content);
  return {
    faultline,
    read: (...path) => readFileSync(join(cwd, ...path), "utf8"),
    // A number of seeds, unlike the default time limit, gives the same result on a busy machine.
    find: async (...flags) => (await hunt(1, [...buggy, "--seeds", "100", ...flags])).finds[0],
    async expectFixed() {
      write((content) => fixes.reduce((it, [, from, to]) => it.replace(from, () => to), content));
      expect(await hunt(0, fixed)).toMatchObject({ violations: 0, unknown: 0 });
    },
  };
}

async function expectShrunkAndReplayed({ faultline, read }, { shrunk }) {
  expect(shrunk.faults).toBeLessThanOrEqual(3);
  const { all, exitCode } = await faultline("replay", join(shrunk.folder, "plan.json"));
  expect(exitCode, all).toBe(1);
  expect(read("results/latest/history.jsonl")).toBe(read(shrunk.folder, "history.jsonl"));
}

test("an Express service that acknowledges before it syncs", { timeout: TIMEOUT_MS }, async () => {
  const guests = tutorial("simulate-your-service.md", "guests");
  const found = await guests.find();
  expect(found.fingerprint).toBe("set-full/lost-write");
  await expectShrunkAndReplayed(guests, found);
  const diagram = /id="messages".*?<\/svg>/s.exec(
    guests.read(found.shrunk.folder, "report.html"),
  )[0];
  for (const shown of ["POST /events/*", ">201<", "recovered 0 guests"])
    expect(diagram).toContain(shown);
  await guests.expectFixed();
});

test("a quorum read without a write-back", { timeout: TIMEOUT_MS }, async () => {
  const register = tutorial("simulate-your-service.md", "register");
  expect((await register.find("--no-shrink")).fingerprint).toBe("ladder/nonlinearizable");
  await register.expectFixed();
});

test("the double charge of the outbox, on PGlite", { timeout: TIMEOUT_MS }, async () => {
  const shop = tutorial("test-an-application.md", "shop", (it) =>
    it.replace("postgresql.role({", 'postgresql.role({ engine: "pglite",'),
  );
  const missing = await shop.faultline("hunt", "shop", "--jobs", "1");
  expect(missing.exitCode, missing.all).toBe(254);
  expect(missing.all).toContain("npm install -D @electric-sql/pglite");
  addPackage("@electric-sql/pglite");
  const found = await shop.find();
  expect(found.shrunk.reason).toMatch(/charged 2 times/);
  await expectShrunkAndReplayed(shop, found);
  await shop.expectFixed();
});
