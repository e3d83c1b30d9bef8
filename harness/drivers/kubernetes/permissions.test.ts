import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse } from "yaml";
import {
  CLUSTER_PERMISSIONS,
  DELETE_PODS,
  LIST_SERVICES,
  missingPermissions,
  WORKLOAD_PERMISSIONS,
} from "./permissions.ts";
import { fakeKubectl } from "./testing/fake-kubectl.ts";

test.each([
  ["kubernetes-role.yaml", [...WORKLOAD_PERMISSIONS, DELETE_PODS, ...LIST_SERVICES]],
  ["kubernetes-cluster-role.yaml", [...CLUSTER_PERMISSIONS, "list nodes"]],
])("%s grants exactly the permissions that are used", (file, checked) => {
  const { rules } = parse(readFileSync(`docs/${file}`, "utf8"));
  const granted = rules.flatMap(({ apiGroups: [group], resources, verbs }) =>
    verbs.map((it) => `${it} ${resources}${group && `.${group}`}`),
  );
  // kubectl first tries a WebSocket, which starts with a GET. It has a fallback, so that is not required.
  expect(granted.sort()).toEqual([...checked, "get pods/exec"].sort());
});

test("names every missing permission", async () => {
  const { kubectl } = fakeKubectl(({ body }) => {
    const { namespace, subresource, verb } = body.spec.resourceAttributes;
    return {
      status: { allowed: namespace === "shop" && verb !== "list" && subresource !== "exec" },
    };
  });
  const missing = await missingPermissions(kubectl, "shop", WORKLOAD_PERMISSIONS);
  expect(missing).toEqual(["list pods", "create pods/exec"]);
});

test("asks for a resource in its API group", async () => {
  const { kubectl, requests } = fakeKubectl(() => ({ status: { allowed: true } }));
  await missingPermissions(kubectl, "shop", LIST_SERVICES);
  expect(requests.map(({ body }) => body.spec.resourceAttributes)).toEqual([
    { namespace: "shop", verb: "list", resource: "services" },
    { namespace: "shop", verb: "list", resource: "endpointslices", group: "discovery.k8s.io" },
  ]);
});
