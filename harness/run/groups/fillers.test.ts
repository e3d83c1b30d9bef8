import { expect, test } from "vitest";
import { withFillers } from "./fillers.ts";

test("fillers go only to a node that serves, and no client is reused after an unknown outcome", async () => {
  const log = [];
  let type = "ok";
  const open = () => ({
    async invoke({ key }) {
      log.push(key);
      return { type: key === "filler-1" ? "info" : type };
    },
    close: () => log.push("close"),
  });
  const client = withFillers(open(), 2, open);
  await client.invoke({ key: "a" });
  type = "fail";
  expect(await client.invoke({ key: "b" })).toEqual({ type: "fail" });
  await client.invoke({ key: "c" });
  client.close();
  expect(log.join(" ")).toBe("a filler-0 filler-1 b close c close close");
});
