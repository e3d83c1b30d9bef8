import { expect, test, vi } from "vitest";
import { listCommand } from "./list.ts";

async function list(kind, json = false) {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  try {
    await listCommand.handler({ kind, json });
    return write.mock.calls.map(([text]) => text).join("");
  } finally {
    write.mockRestore();
  }
}

test("list faults is advertised, and list nemeses still works", async () => {
  const { faults } = JSON.parse(await list("faults", true));
  expect(faults.map(({ name }) => name)).toContain("partition");
  expect(JSON.parse(await list("nemeses", true))).toEqual({ nemeses: faults });
  expect(JSON.parse(await list(undefined, true)).nemeses).toEqual(faults);
  expect(await list()).toMatch(/^faults$/m);
  expect(await list()).not.toContain("nemeses");
  expect(await list("faults")).toMatch(/^ {2}leader-transfer /m);
  expect(faults.map(({ name }) => name)).toContain("hand-over");
});

test("list workloads names the requests of each workload", async () => {
  expect(await list("workloads")).toMatch(/^ +register .*\(requests: read, write, cas\)$/m);
});

test("list systems shows third-party servers, and keeps the group's name in JSON", async () => {
  expect(await list("systems")).toMatch(/^systems: third-party servers\n +etcd /m);
  const { systems } = JSON.parse(await list("systems", true));
  expect(systems.find(({ name }) => name === "etcd").group).toBe("servers that people run");
});

test("a --config that does not load is an error", async () => {
  await expect(listCommand.handler({ config: "absent.ts" })).rejects.toThrow("absent.ts");
});
