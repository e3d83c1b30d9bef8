import { expect, test } from "vitest";
import { HarnessError } from "../core/errors.ts";
import { capabilitiesOf, faultControls, PARTITION } from "./fault-table.ts";

const verified = (evidence) => ({ holds: true, evidence });

const TABLE = {
  partition: { ...PARTITION, needs: ["root"] },
  cpu: {
    needs: ["root", "cgroups"],
    inject: (node, { percent }) => verified(`${node} at ${percent}`),
    heal: (node) => verified(`${node} healed`),
  },
  kill: {
    inject() {
      throw new Error("no such process");
    },
  },
  freeze: "there are no containers",
};

function controls(capabilities) {
  const links = () => ({ partition: (grudge) => verified(grudge.size) });
  return faultControls(TABLE, { links, node: (id) => `node ${id}` }, capabilities);
}

test("tutorial: a fault is supported if it has a handler whose needs are met", () => {
  expect(capabilitiesOf(TABLE, { root: null, cgroups: "no cgroups" })).toMatchObject({
    partition: null,
    kill: null,
    cpu: "no cgroups",
    freeze: "there are no containers",
    memory: "this driver has no handler for it",
    membership: null,
  });
  expect(capabilitiesOf(TABLE, { root: "not root", cgroups: "no cgroups" }).cpu).toBe("not root");
  expect(capabilitiesOf({ ...TABLE, otherwise: "not yet" }).memory).toBe("not yet");
});

test("passes each fault and its target to the handler", async () => {
  const { network, nodeFaults, processes } = controls();
  expect(await nodeFaults.inject("n1", { kind: "cpu", percent: 5 })).toEqual(
    verified("node n1 at 5"),
  );
  expect(await nodeFaults.heal("n2", "cpu")).toEqual(verified("node n2 healed"));
  expect(await network.partition(new Map([["n1", new Set(["n2"])]]))).toEqual(verified(1));
  expect(await network.heal()).toEqual(verified(0));
  await expect(processes.kill("n1")).rejects.toThrow("no such process");
});

test("refuses a fault whose needs are not met, which then has nothing to heal", async () => {
  const { network, nodeFaults } = controls(capabilitiesOf(TABLE, { root: "not root" }));
  const refusal = network.partition(new Map([["n1", new Set(["n2"])]]));
  await expect(refusal).rejects.toBeInstanceOf(HarnessError);
  await expect(refusal).rejects.toThrow("The fault 'partition' is not supported here: not root");
  const heals = [network.heal(), network.clog([]), nodeFaults.heal("n1", "cpu")];
  expect(await Promise.all(heals)).toEqual(heals.map(() => verified(null)));
});
