import { afterEach, describe } from "vitest";
import { describeDisks } from "./contract/disks.contract.ts";
import { describeHandlers } from "./contract/handlers.contract.ts";
import { describeNetwork } from "./contract/network.contract.ts";
import { describeNodeFaults } from "./contract/node-faults.contract.ts";
import { describeProcesses } from "./contract/processes.contract.ts";
import { describeService } from "./contract/service.contract.ts";
import { type ClusterUnderTest, createContractFixture } from "./contract/testing/fixture.ts";

/** The contract test suite that every driver must pass. */
export function describeCluster(driver: ClusterUnderTest): void {
  describe(`${driver.name} cluster`, () => {
    const stage = createContractFixture(driver);
    afterEach(({ task }) => stage.clear(task.result?.state === "fail"));
    describeService(stage);
    describeNetwork(stage);
    describeProcesses(stage);
    describeDisks(stage);
    describeNodeFaults(stage);
    describeHandlers(stage);
  });
}
