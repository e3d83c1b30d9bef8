import { expect, test } from "vitest";
import type { WriteWait } from "../../cluster/cluster.ts";
import { eventLabel, World } from "../engine/world.ts";
import { SimDisk } from "./sim-disk.ts";
import { untilWriting } from "./until-writing.ts";

const WRITE = eventLabel("disk", "n1", "write");

/** The disks of two nodes. */
function create() {
  const world = new World();
  const disks = { n1: new SimDisk(), n2: new SimDisk() };
  /** Returns when `untilWriting` resolved, in microseconds. */
  const waitUs = async (more: Partial<WriteWait>, ...nodes: readonly string[]) => {
    const patience: WriteWait = { withinMs: 100, writes: 1, kind: "any", lagMs: 0, ...more };
    let atUs: number | null = null;
    void untilWriting(
      world.clock,
      nodes.map((node) => disks[node]),
      patience,
    ).then(() => {
      atUs ??= world.nowUs;
    });
    while (world.step()) await Promise.resolve();
    return atUs;
  };
  const writeAt = (node: "n1" | "n2", atUs: number): void => {
    const store = disks[node].open(() => {});
    world.at(atUs, WRITE, () => store.append("log", "1"));
  };
  const overwriteAt = (node: "n1" | "n2", atUs: number): void => {
    const store = disks[node].open(() => {});
    world.at(atUs, WRITE, () => store.overwrite("vote", ["1"]));
  };
  return { waitUs, writeAt, overwriteAt };
}

test("tutorial: resolves just after one of the nodes writes", async () => {
  const { waitUs, writeAt } = create();
  writeAt("n2", 5_000);
  expect(await waitUs({}, "n1", "n2")).toBe(5_001);
});

test("adds the lag to the time of the last awaited write", async () => {
  const { waitUs, writeAt } = create();
  writeAt("n1", 5_000);
  writeAt("n2", 7_000);
  expect(await waitUs({ lagMs: 1.5, writes: 2 }, "n1", "n2")).toBe(8_500);
});

test("ignores appends when waiting for an overwrite", async () => {
  const { waitUs, writeAt, overwriteAt } = create();
  writeAt("n1", 5_000);
  overwriteAt("n1", 9_000);
  expect(await waitUs({ kind: "overwrite" }, "n1")).toBe(9_001);
});

test("ignores other nodes' writes, and times out", async () => {
  const { waitUs, writeAt } = create();
  writeAt("n2", 5_000);
  expect(await waitUs({}, "n1")).toBe(100_000);
});
