import { expect, it } from "vitest";
import { NODE_FAULTS } from "../../core/faults/fault-types.ts";
import type { FaultName } from "../../core/faults/faults.ts";
import type { Cluster } from "../cluster.ts";
import { expectToHold } from "./testing/expectations.ts";
import type { ContractFixture } from "./testing/fixture.ts";

/** The cases that follow from the driver's table, so that every new fault gets them. */
export function describeHandlers(stage: ContractFixture): void {
  const { capabilities, skip, start, play } = stage;

  stage.sharing("the table of faults", () => {
    it.each(skip)("refuses with the reason: %s", (fault) =>
      play(async () => {
        await start(["n1"]);
        await expect(inject(stage.cluster, fault)).rejects.toThrow(capabilities[fault]);
        expect(stage.cluster.processes.state("n1")).toBe("running");
      }),
    );

    it.each(NODE_FAULTS)("verifies the heal of a fault that is not active: %s", (fault) =>
      play(async () => {
        await start(["n1"]);
        expectToHold(await stage.cluster.nodeFaults.heal("n1", fault));
        expect(stage.cluster.processes.state("n1")).toBe("running");
      }),
    );
  });
}

/** A refused fault needs no parameters. */
function inject({ network, nodeFaults }: Cluster, kind: FaultName): Promise<unknown> {
  if (kind === "partition") return network.partition(new Map());
  if (kind === "clog") return network.clog([{ from: "n1", to: "n1" }]);
  return nodeFaults.inject("n1", { kind });
}
