import { expect, test } from "vitest";
import { ThreadTable } from "../../generator/context.ts";
import { emitEach } from "../../generator/index.ts";
import { sparingClients } from "./spare-clients.ts";

test("only a silent node uses its spare clients, in order, while the other nodes keep working", () => {
  const table = new ThreadTable([...Array(12).keys()]);
  const reads = sparingClients(
    3,
    emitEach(() => ({ f: "read" })),
  );
  const isSilent = (thread) => thread % 3 === 1;
  const used = Array.from({ length: 200 }, (_, time) => {
    const { thread } = reads.next(table.context(time)).op;
    table.occupy(thread);
    if (!isSilent(thread)) table.release(thread);
    return thread;
  });
  expect(used.filter(isSilent)).toEqual([1, 4, 7, 10]);
  expect(new Set(used.filter((it) => !isSilent(it)))).toEqual(new Set([0, 2]));
});
