import { describe, expect, it } from "vitest";
import { noteOp } from "../../core/history/notes.ts";
import { historyOf, type SyntheticFault, syntheticHistory } from "../testing/synthetic-run.ts";
import { type RoleLogEntry, recordedMoments } from "./node-moments.ts";

/** The states of `n1`, which becomes leader at 1 s, given these faults and further log entries. */
function statesOf(faults: readonly SyntheticFault[], signs: readonly RoleLogEntry[] = []) {
  const history = syntheticHistory({
    seed: 1,
    operationCount: 10,
    durationMs: 9_000,
    concurrency: 1,
    processStride: 1,
    nodes: ["n1", "n2"],
    faults,
  });
  const first = { atUs: 1_000_000, role: "leader", term: 2 };
  return recordedMoments(history, [{ node: "n1", signs: [first, ...signs] }])
    .filter(({ node }) => node === "n1")
    .map(({ atUs, isAway, role, term }) => [atUs / 1e6, isAway, role, term]);
}

const fault = (name: string, fromMs: number, toMs: number | null): SyntheticFault => ({
  fault: name,
  target: "one",
  nodes: ["n1"],
  description: name,
  fromMs,
  toMs,
});

describe("node states over time", () => {
  it("tutorial: a killed node is down until it logs again", () => {
    const back = { atUs: 4_900_000, role: "follower", term: 3 };
    expect(statesOf([fault("kill", 3_000, 5_000)], [back])).toEqual([
      [1, false, "leader", 2],
      [3, true, "down: killed", null],
      [4.9, false, "follower", 3],
    ]);
  });

  it("a node is running after the fault is healed, even if it logs nothing", () => {
    expect(statesOf([fault("power-loss", 3_000, 5_000)]).slice(1)).toEqual([
      [3, true, "down: power loss", null],
      [5, false, "running", null],
    ]);
  });

  it("a node has its previous role after a pause", () => {
    expect(statesOf([fault("pause", 3_000, 5_000)]).slice(1)).toEqual([
      [3, true, "paused as leader", 2],
      [5, false, "leader", 2],
    ]);
  });

  it("a killed node stays down despite a late log line or the end of an earlier pause", () => {
    const faults = [fault("pause", 2_000, 5_000), fault("kill", 3_000, null)];
    const lateLog = { atUs: 3_004_000, role: "follower", term: 2 };
    expect(statesOf(faults, [lateLog]).at(-1)).toEqual([3, true, "down: killed", null]);
  });

  it("a crashed node is down even if it has no log", () => {
    const note = noteOp({ note: "incident", node: "n1", kind: "exited", message: "n1 exited" });
    const history = historyOf([{ ...note, time: 7_000_000 }]);
    expect(recordedMoments(history, [])).toMatchObject([
      { atUs: 7_000, node: "n1", role: "down: exited unexpectedly", isAway: true },
    ]);
  });
});
