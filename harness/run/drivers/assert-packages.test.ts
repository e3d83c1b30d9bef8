import { expect, test } from "vitest";
import { UsageError } from "../../core/errors.ts";
import { assertPackages } from "./assert-packages.ts";

test("a missing package is reported with its install command", async () => {
  await expect(assertPackages("redis", ["ioredis"])).resolves.toBeUndefined();
  const missing = assertPackages("redis", ["ioredis", "no-such-client"]);
  await expect(missing).rejects.toThrow(UsageError);
  await expect(missing).rejects.toMatchObject({
    message: "redis needs the package no-such-client, which is not installed",
    hint: expect.stringContaining("npm install ioredis no-such-client"),
  });
});
