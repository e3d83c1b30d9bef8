import { expect, test } from "vitest";
import { fakeKubectl, fakeList, fakePod } from "../testing/fake-kubectl.ts";
import { findServices, probeServices } from "./services.ts";

test("finds the Services with a cluster IP whose endpoints include a node", async () => {
  const all = [
    ["primary", ["fd00::1", "10.9.0.1"], "10.0.0.1"],
    ["headless", ["None"], "10.0.0.1"],
    ["other", ["10.9.0.2"], "10.0.0.7"],
    ["empty", ["10.9.0.3"], null],
  ];
  const ports = [
    { port: 53, protocol: "UDP" },
    { port: 80, protocol: "TCP" },
  ];
  const { kubectl } = fakeKubectl(({ path }) =>
    fakeList(
      all.map(([name, clusterIPs, backend]) =>
        path.endsWith("/services")
          ? { metadata: { name }, spec: { clusterIPs, ports } }
          : {
              metadata: { labels: { "kubernetes.io/service-name": name } },
              endpoints: backend && [{ addresses: [backend] }],
            },
      ),
    ),
  );
  expect(await findServices(kubectl, "shop", [fakePod("kv-0")])).toEqual([
    { name: "primary", address: "10.9.0.1", port: 80, nodeCount: 1 },
  ]);
});

test.each([
  ["a", "b", ["a and b exchanged data through the Service db"]],
  ["b", "a", ["a and b exchanged data through the Service db"]],
  ["b", "c", []],
])("with %s deaf to %s, a response from b to a means %j", async (to, from, leaks) => {
  const nodeOf = (id, address, response) => ({
    id,
    address,
    agent: { answerProbes: async () => {}, probeServices: async (all) => all.map(() => response) },
  });
  const nodes = [nodeOf("a", "10.0.0.1", "10.0.0.2"), nodeOf("b", "10.0.0.2", "")];
  const grudge = new Map([[to, new Set([from])]]);
  const probed = await probeServices(nodes, [{ name: "db", nodeCount: 1 }], grudge, 1);
  expect(probed).toEqual({ probes: 6, answered: ["db"], leaks });
});
