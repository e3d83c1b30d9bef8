import { expect, test } from "vitest";
import { nemesisCoverage } from "../../checkers/health/nemesis-coverage.ts";
import { BUDGET } from "../../checkers/testing/histories.ts";
import { FakeCluster } from "../../nemesis/testing/fake-cluster.ts";
import { runFaults } from "../../nemesis/testing/run-faults.ts";
import { DOCKER_FAULTS } from "./docker-faults.ts";
import { openRoutesOf } from "./project/project-network.ts";

async function coverage(cluster, list) {
  const { history } = await runFaults(cluster, list);
  return nemesisCoverage({ requested: [list.split(":")[0]] }).check(history, BUDGET);
}

test.each(["power-loss", "disk-full", "corruption"])(
  "%s on a role without a data folder is not tested",
  async (fault) => {
    const inject = async () => DOCKER_FAULTS[fault].inject({ id: "worker1", usesDisk: false });
    const cluster = new FakeCluster(3);
    cluster.processes.losePower = inject;
    cluster.nodeFaults.inject = inject;
    expect(await coverage(cluster, `${fault}:target=n1`)).toMatchObject({
      valid: "unknown",
      notTested: [
        { kind: "fault-not-injected" },
        { message: `The fault '${fault}' had a limit: worker1 has no data folder.` },
      ],
    });
    expect(cluster.acts).toEqual([]);
  },
);

test("the routes around a Compose partition are listed once, and do not change the verdict", async () => {
  const node = (name, bindings) => [name, { NetworkSettings: { Ports: { "80/tcp": bindings } } }];
  expect(openRoutesOf([node("n1", null), node("n2", [])], [])).toEqual([]);
  const gaps = openRoutesOf([node("n1", null), node("n2", [{ HostPort: "8080" }])], ["proxy-1"]);
  const cluster = new FakeCluster(3);
  const { partition } = cluster.network;
  cluster.network.partition = async (grudge) => ({ ...(await partition(grudge)), gaps });
  const { notTested, valid } = await coverage(cluster, "partition");
  expect(valid).toBe(true);
  expect(notTested.map(({ message }) => message)).toEqual([
    expect.stringContaining("through the published ports of n2, if there is any"),
    expect.stringContaining("containers that are not nodes (proxy-1)"),
  ]);
});

test.each([
  ["partition:between=n1+n3", "unknown", "fault-not-injected"],
  ["partition:between=n1+n2,partition:between=n1+n3", true, "fault-incomplete"],
])("a service with network_mode is listed for %s", async (list, valid, kind) => {
  const cluster = new FakeCluster(3);
  const { partition } = cluster.network;
  const unsupported = "n3 has no network of its own";
  cluster.network.partition = async (grudge) =>
    grudge.get("n1")?.has("n3") ? { holds: false, evidence: null, unsupported } : partition(grudge);
  expect(await coverage(cluster, list)).toMatchObject({
    valid,
    notTested: [{ kind, message: expect.stringContaining(unsupported) }],
  });
});
