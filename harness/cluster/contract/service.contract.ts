import { expect } from "vitest";
import { CallTimeout } from "../../client/client.ts";
import type { ContractFixture } from "./testing/fixture.ts";
import { PATIENT_MS, SHORT_MS } from "./testing/timeouts.ts";

/** Client calls, and what a cluster reports about its nodes. */
export function describeService(stage: ContractFixture): void {
  const { start, eventually, test } = stage;

  test("starts all nodes, delivers calls, and can be stopped more than once", async () => {
    const session = await start();
    expect(stage.cluster.nodes).toEqual(["n1", "n2", "n3"]);
    for (const node of stage.cluster.nodes) {
      expect(stage.cluster.processes.state(node)).toBe("running");
      const reply = await session.call(node, { type: "echo", value: [node] }, PATIENT_MS);
      expect(reply).toMatchObject({ type: "echo_ok", value: [node] });
    }
    await Promise.all([stage.cluster.stop(), stage.cluster.stop()]);
    await stage.cluster.stop();
    expect(stage.cluster.nodes.map(stage.cluster.processes.state)).toEqual([
      "down",
      "down",
      "down",
    ]);
    expect(stage.cluster.incidents()).toEqual([]);
  });

  stage.sharing("without faults", () => {
    test("gives every session a unique client id, and lets it close", async () => {
      const session = await start(["n1", "n2"]);
      const other = stage.cluster.openSession();
      expect(other.id).not.toBe(session.id);
      const open = session.call("n1", { type: "silence" }, PATIENT_MS);
      session.close();
      await expect(open).rejects.toBeInstanceOf(CallTimeout);
      expect((await other.call("n1", { type: "echo" }, PATIENT_MS)).type).toBe("echo_ok");
    });

    test("returns error replies unchanged, and times out without a reply", async () => {
      const session = await start(["n1", "n2"]);
      const reply = await session.call("n1", { type: "nonsense" }, PATIENT_MS);
      expect(reply).toMatchObject({ type: "error", code: 10 });
      const silence = session.call("n1", { type: "silence" }, SHORT_MS);
      await expect(silence).rejects.toBeInstanceOf(CallTimeout);
    });

    test("reports a node's self-reported state", async () => {
      await start(["n1", "n2"]);
      expect(await stage.cluster.inspect("n1")).toMatchObject({ role: "fixture", leader: true });
      expect(await stage.cluster.inspect("n2")).toMatchObject({ role: "fixture", leader: false });
    });
  });

  test("returns only a node's blocking events after the cluster has stopped", async () => {
    const session = await start();
    for (const event of ["blocked", "rested", "unblocked"])
      await session.call("n2", { type: "note", event, id: "t1" }, PATIENT_MS);
    await stage.cluster.stop();
    const notes = stage.cluster.nodeNotes();
    const noted = { node: "n2", detail: { id: "t1" } };
    expect(notes).toMatchObject([
      { ...noted, event: "blocked" },
      { ...noted, event: "unblocked" },
    ]);
    expect(notes[0]?.at).toBeLessThanOrEqual(notes[1]?.at ?? 0);
  });

  test("reports an unknown destination once, and counts its messages as dropped", async () => {
    const session = await start(["n1"]);
    for (let times = 0; times < 3; times++)
      await session.call("n1", { type: "tell", to: "n9", token: "x" }, PATIENT_MS);
    await eventually(() => stage.cluster.incidents().length > 0);
    expect(stage.cluster.incidents()).toMatchObject([{ node: "n1", kind: "unknown-destination" }]);
    expect(stage.cluster.incidents()[0]?.message).toContain("n9");
    // The last message may still be in flight.
    await eventually(() => (stage.cluster.messageCounts()?.dropped ?? 3) === 3);
    const counts = stage.cluster.messageCounts();
    if (!counts) return;
    expect(counts.delivered).toBe(counts.sent - counts.dropped);
  });

  test("reports a node crash immediately, and can restart the node", async () => {
    const session = await start();
    const reported = new Promise((resolve) => stage.cluster.onIncident(resolve));
    const call = session.call("n2", { type: "throw", to: "n1" }, PATIENT_MS);
    await expect(call).rejects.toBeInstanceOf(CallTimeout);
    expect(await reported).toMatchObject({ node: "n2", kind: "exited" });
    expect(stage.cluster.incidents()).toHaveLength(1);
    expect(stage.cluster.processes.state("n2")).toBe("down");
    expect((await stage.cluster.processes.restart("n2")).holds).toBe(true);
    expect((await session.call("n2", { type: "echo" }, PATIENT_MS)).type).toBe("echo_ok");
  });
}
