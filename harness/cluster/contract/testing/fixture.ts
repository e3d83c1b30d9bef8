import { afterAll, beforeAll, describe, it } from "vitest";
import type { Session } from "../../../client/client.ts";
import { assert } from "../../../core/assert.ts";
import type { FaultName } from "../../../core/faults/faults.ts";
import { FAULT_NAMES } from "../../../core/faults/faults.ts";
import type { NodeId } from "../../../core/ids.ts";
import type { Seed } from "../../../core/random.ts";
import type { Json } from "../../../core/values/json.ts";
import type { Capabilities, Cluster } from "../../cluster.ts";
import { expectBlockedLinks, waitUntil } from "./expectations.ts";
import { PATIENT_MS } from "./timeouts.ts";

export interface ClusterUnderTest {
  readonly name: string;
  /** Creates a cluster, not yet started, whose nodes run `node/fixtures/fixture-program.ts`. */
  readonly createCluster: (spec: ClusterSpec) => Cluster | Promise<Cluster>;
  /** The capabilities of the driver's table on this machine. They decide which cases run. */
  readonly capabilities: Capabilities;
  /** Advances the cluster's virtual time until the work is done. Absent for clusters in real time. */
  readonly play?: (work: () => Promise<void>) => Promise<void>;
  /** Sleeps on the cluster's clock. */
  readonly sleep?: (durationMs: number) => Promise<void>;
  /** Whether a power loss may keep a prefix of the unsynced writes. Otherwise all of them are lost. */
  readonly mayKeepUnsynced?: boolean;
}

type Test = (name: string, work: () => Promise<void>) => void;

interface ClusterSpec {
  readonly nodes: readonly NodeId[];
  readonly seed: Seed;
}

/** The fixture for the contract tests: a cluster per test or group of tests, and ways to wait on its clock. */
export interface ContractFixture {
  readonly capabilities: Capabilities;
  /** The faults that the driver refuses. */
  readonly skip: readonly FaultName[];
  readonly mayKeepUnsynced: boolean;
  readonly inRealTime: boolean;
  /** The current test's cluster, once it has been started. */
  readonly cluster: Cluster;
  readonly start: (nodes?: readonly NodeId[]) => Promise<Session>;
  /** Groups tests that share one cluster, created by the first `start`. Each must leave it as it found it. */
  readonly sharing: (what: string, tests: () => void) => void;
  /** Runs after each test. A failed test's cluster is never reused. */
  readonly clear: (hasFailed: boolean) => Promise<void>;
  readonly play: (work: () => Promise<void>) => Promise<void>;
  /** Declares a test that runs on the cluster's clock. */
  readonly test: Test;
  /** The same for a test that is skipped unless the driver supports these faults. */
  readonly testWith: (...faults: readonly FaultName[]) => Test;
  readonly eventually: (
    holds: () => boolean | Promise<boolean>,
    state?: () => unknown,
  ) => Promise<void>;
  /** Expects that exactly these links (sorted, such as `n1->n2`) are blocked. */
  readonly expectBlocked: (
    session: Session,
    blocked: readonly string[],
    what?: string,
  ) => Promise<void>;
  /** The files that a node recovered when it started. */
  readonly recovered: (session: Session, node: NodeId) => Promise<Json | undefined>;
}

export function createContractFixture(driver: ClusterUnderTest): ContractFixture {
  const { capabilities, createCluster, play = (work) => work(), sleep = realSleep } = driver;
  let cluster: Cluster;
  let isUp = false;
  let isShared = false;
  const stop = async (): Promise<void> => {
    isUp = false;
    await cluster?.stop();
  };
  const eventually: ContractFixture["eventually"] = (holds, state) =>
    waitUntil(sleep, holds, state);
  const testWith: ContractFixture["testWith"] =
    (...faults) =>
    (name, work) =>
      it.runIf(faults.every((fault) => capabilities[fault] === null))(name, () => play(work));
  return {
    capabilities,
    skip: FAULT_NAMES.filter((fault) => capabilities[fault] !== null),
    mayKeepUnsynced: driver.mayKeepUnsynced ?? false,
    inRealTime: driver.play === undefined,
    get cluster() {
      return cluster;
    },
    start: async (nodes = ["n1", "n2", "n3"]) => {
      if (!isUp) {
        cluster = await createCluster({ nodes, seed: 1 });
        await cluster.start();
        isUp = true;
      }
      assert(
        `${cluster.nodes}` === `${nodes}`,
        "tests that share a cluster must use the same nodes",
      );
      return cluster.openSession();
    },
    sharing: (what, tests) =>
      describe(what, () => {
        beforeAll(() => {
          // In virtual time, each test has its own world and starting a cluster is free.
          isShared = driver.play === undefined;
        });
        afterAll(() => {
          isShared = false;
          return stop();
        });
        tests();
      }),
    clear: async (hasFailed) => {
      if (hasFailed || !isShared) await stop();
    },
    play,
    test: testWith(),
    testWith,
    eventually,
    expectBlocked: (session, blocked, what) =>
      expectBlockedLinks(eventually, cluster, session, blocked, what),
    recovered: async (session, node) =>
      (await session.call(node, { type: "recovered" }, PATIENT_MS)).files,
  };
}

function realSleep(durationMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, durationMs));
}
