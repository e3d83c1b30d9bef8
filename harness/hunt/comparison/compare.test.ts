import { expect, test } from "vitest";
import { multiLeader } from "../../../systems-under-test/replication/multi-leader/system.ts";
import { primaryBackup } from "../../../systems-under-test/replication/primary-backup/system.ts";
import { REPLICATED } from "../../cli/commands/compare.ts";
import { candidatesOf, compare } from "./compare.ts";

test("an asynchronous primary serves a minority, and a failover loses those writes", async () => {
  const candidate = { system: primaryBackup, settings: { mode: "async" }, workload: "sessions" };
  const { lostWrites, medianWriteMs, served, staleReads, unreadWrites } = await compare(
    candidate,
    1,
  );
  expect(lostWrites.count).toBeGreaterThan(0);
  expect(lostWrites.count).toBeLessThan(lostWrites.of / 2);
  expect(unreadWrites).toBe(0);
  expect(staleReads.count).toBeGreaterThan(0);
  expect(served.minority.write.count).toBeGreaterThan(0);
  expect(medianWriteMs).toBeGreaterThan(0);
});

test("systems come from the registry, and settings without registers are marked", () => {
  const names = candidatesOf(REPLICATED).map(({ system }) => system.name);
  expect(names).toEqual(expect.arrayContaining(["raft-kv", "quorum-kv", "multi-leader"]));
  expect(names).not.toContain("lock-service");
  const skipped = candidatesOf([multiLeader]).filter(({ workload }) => workload === null);
  expect(skipped.map(({ settings }) => settings.conflict)).toEqual(["merge", "application"]);
});
