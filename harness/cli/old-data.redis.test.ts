import { expect, test } from "vitest";
import { unpack } from "./fixtures/releases/unpack.ts";

test("d6c5ec4: replay reproduces the violation of an application with Redis and a mock", async () => {
  const replay = await unpack("d6c5ec4").json("replay", "shop-hunt/latest");
  expect(replay).toMatchObject({ exitCode: 1, sameFingerprint: true });
});
