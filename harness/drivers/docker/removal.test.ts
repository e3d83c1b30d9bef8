import { expect, test } from "vitest";
import { removeContainer } from "./removal.ts";

test("on Podman, the helpers that joined a container are removed before it", async () => {
  const [node, helper] = ["a".repeat(64), "b".repeat(64)];
  const removed = [];
  const getContainer = (id) => ({
    async remove() {
      if (id === node && removed.length === 0)
        throw new Error(`container ${node} has dependent containers: ${helper}`);
      removed.push(id);
    },
  });
  await removeContainer({ getContainer }, node);
  expect(removed).toEqual([helper, node]);
});
