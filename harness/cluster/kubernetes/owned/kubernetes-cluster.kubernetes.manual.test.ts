import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { FAULT_NAMES } from "../../../core/faults/faults.ts";
import { createRealClock } from "../../../core/time/real-clock.ts";
import { describeCluster } from "../../cluster.contract.ts";
import { OWNED_CAPABILITIES } from "../capabilities.ts";
import { connectKubectl } from "../kubectl.ts";
import { useSealedCluster } from "../testing/use-sealed-cluster.ts";
import { KubernetesCluster } from "./kubernetes-cluster.ts";

const sealed = useSealedCluster();

describeCluster({
  name: "kubernetes",
  skip: FAULT_NAMES.filter((fault) => OWNED_CAPABILITIES[fault] !== null),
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
