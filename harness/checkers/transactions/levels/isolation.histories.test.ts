import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import { historyIn } from "../../../history/reading/read-history.ts";
import { isolation } from "./isolation.ts";

const BUDGET = { timeoutMs: 20_000, memoryMb: 512 };
const checker = isolation({ initial: null });
const folder = resolve(import.meta.dirname, "../../../../../shared/histories");
const manifestSchema = z.array(
  z.looseObject({ checker: z.string(), file: z.string(), strongest: z.string().optional() }),
);

/** AWDIT's own test histories, with the levels that its test suite expects. */
describe("recorded histories", () => {
  const manifest = JSON.parse(readFileSync(join(folder, "manifest.json"), "utf8")) as unknown;
  const entries = manifestSchema.parse(manifest).filter((entry) => entry.checker === "isolation");

  it("exist", () => expect(entries.length).toBeGreaterThan(0));

  it.each(entries)("$file: $strongest", async ({ file, holds, strongest, violated }) => {
    const text = readFileSync(join(folder, file), "utf8");
    const result = await checker.check(historyIn(text, file, { format: "awdit" }), BUDGET);
    expect(result.details).toMatchObject({ strongest, holds, violated });
  });
});
