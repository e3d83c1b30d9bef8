import { expect, test } from "vitest";
import {
  addPackage,
  expectShrunkAndReplayed,
  TIMEOUT_MS,
  tutorial,
  useProject,
} from "./testing/simulation-tutorial.ts";

useProject();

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

  const saved = await guests.faultline("replay", found.shrunk.folder, "--save-test", "a.test.ts");
  expect(saved.exitCode, saved.all).toBe(1);
  guests.edit("guests.mjs", "const record =", "await log.stat(); const record =");
  const failing = await guests.vitest();
  expect(failing.exitCode, failing.all).toBe(1);
  expect(failing.all).toMatch(/saved schedule,? fails[\s\S]*lost-write/);

  await guests.expectFixed();
  const passing = await guests.vitest();
  expect(passing.exitCode, passing.all).toBe(0);
});

test("a quorum read without a write-back", { tags: ["nightly"], timeout: TIMEOUT_MS }, async () => {
  const register = tutorial("simulate-your-service.md", "register");
  // The page's hunt, without the 47 seeds that pass.
  expect((await register.find("--no-shrink", "--seed", "48")).fingerprint).toBe(
    "ladder/nonlinearizable",
  );
  await register.expectFixed();
});

test("the double charge of the outbox, on PGlite", {
  tags: ["nightly"],
  timeout: TIMEOUT_MS,
}, async () => {
  const shop = tutorial("test-an-application.md", "shop", (it) =>
    it.replace("postgresql.role({", 'postgresql.role({ engine: "pglite",'),
  );
  const missing = await shop.faultline("hunt", "shop", "--jobs", "1");
  expect(missing.exitCode, missing.all).toBe(254);
  expect(missing.all).toContain("npm install -D @electric-sql/pglite");
  addPackage("@electric-sql/pglite");
  const found = await shop.find();
  expect(found.shrunk.reason).toMatch(/had its effect 2 times/);
  await expectShrunkAndReplayed(shop, found);
  await shop.expectFixed();
});
