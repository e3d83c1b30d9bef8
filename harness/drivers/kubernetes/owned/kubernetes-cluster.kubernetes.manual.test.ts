import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { describeCluster } from "../../../cluster/cluster.contract.ts";
import { capabilitiesOf } from "../../../cluster/fault-table.ts";
import { createRealClock } from "../../../core/time/real-clock.ts";
import { connectKubectl } from "../kubectl.ts";
import { OWNED_FAULTS } from "../kubernetes-faults.ts";
import { useSealedCluster } from "../testing/use-sealed-cluster.ts";
import { KubernetesCluster } from "./kubernetes-cluster.ts";

const sealed = useSealedCluster();

describeCluster({
  name: "kubernetes",
  capabilities: capabilitiesOf(OWNED_FAULTS),
  createCluster: async ({ nodes, seed }) =>
    new KubernetesCluster({
      kubectl: await connectKubectl("admin"),
      image: { image: sealed().image, imagePullPolicy: "Never" },
      runs: { entry: "harness/node/fixtures/fixture-main.js" },
      nodes,
      seed,
      dataRoot: mkdtempSync(path.join(tmpdir(), "faultline-kubernetes-")),
      clock: createRealClock(),
    }),
});
