import { execa } from "execa";
import { expect, test } from "vitest";
import { processExists, waitUntil } from "../drivers/common/process-state.ts";
import { compiledEntry } from "./compiled-entry.ts";

test("a process with a blocked event loop exits when its parent is killed", async () => {
  const entry = compiledEntry("harness/node/fixtures/busy-main.js");
  const starter = execa(process.execPath, [entry], { buffer: false, reject: false });
  const line = await new Promise((resolve) => starter.stdout.once("data", resolve));
  const busy = Number(line);
  expect(processExists(busy)).toBe(true);
  starter.kill("SIGKILL");
  await starter;
  const isGone = await waitUntil(15_000, () => !processExists(busy));
  if (!isGone) process.kill(busy, "SIGKILL");
  expect(isGone).toBe(true);
});
