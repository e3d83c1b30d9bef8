import { afterAll, beforeAll, describe } from "vitest";
import type { Session } from "../../../client/client.ts";
import { assert } from "../../../core/assert.ts";
import type { FaultName } from "../../../core/faults.ts";
import type { NodeId } from "../../../core/ids.ts";
import type { Json } from "../../../core/json.ts";
import type { Seed } from "../../../core/random.ts";
import type { Cluster } from "../../cluster.ts";
import { expectBlockedLinks, waitUntil } from "./expectations.ts";
import { PATIENT_MS } from "./patience.ts";

export interface ClusterUnderTest {
  readonly name: string;
  /** A cluster, not started, whose nodes run the fixture program (`node/fixtures/fixture-program.ts`). */
  readonly createCluster: (spec: ClusterSpec) => Cluster | Promise<Cluster>;
  /** What this driver cannot do here. */
  readonly skip?: readonly FaultName[];
  /** Lets time pass for the cluster until the work has come to its end. Absent: time passes by itself. */
  readonly play?: (work: () => Promise<void>) => Promise<void>;
  /** Waits in the time of the cluster. */
  readonly sleep?: (durationMs: number) => Promise<void>;
  /** A loss of power may spare a first part of what was not synced. Otherwise all of it is lost. */
  readonly mayKeepUnsynced?: boolean;
}

interface ClusterSpec {
  readonly nodes: readonly NodeId[];
  readonly seed: Seed;
}

/** Where the parts of the contract play: a cluster for each test or for several, and the ways to wait in its time. */
export interface Stage {
  readonly skip: readonly FaultName[];
  readonly mayKeepUnsynced: boolean;
  readonly inRealTime: boolean;
  /** The cluster of this test, once it was started. */
  readonly cluster: Cluster;
  readonly start: (nodes?: readonly NodeId[]) => Promise<Session>;
  /** The tests in it leave their cluster as they found it: the first `start` makes one for all of them. */
  readonly sharing: (what: string, tests: () => void) => void;
  /** After each test. What one that failed has left, nobody shares. */
  readonly clear: (hasFailed: boolean) => Promise<void>;
  readonly play: (work: () => Promise<void>) => Promise<void>;
  readonly played: (work: () => Promise<void>) => () => Promise<void>;
  readonly eventually: (
    holds: () => boolean | Promise<boolean>,
    state?: () => unknown,
  ) => Promise<void>;
  /** Expects that these links, and no others, carry no messages: `n1->n2`, sorted. */
  readonly expectBlocked: (
    session: Session,
    blocked: readonly string[],
    what?: string,
  ) => Promise<void>;
  /** The files that a node found when it started. */
  readonly recovered: (session: Session, node: NodeId) => Promise<Json | undefined>;
}

export function createStage(driver: ClusterUnderTest): Stage {
  const { createCluster, skip = [], play = (work) => work(), sleep = realSleep } = driver;
  let cluster: Cluster;
  let isUp = false;
  let isShared = false;
  const stop = async (): Promise<void> => {
    isUp = false;
    await cluster?.stop();
  };
  const eventually: Stage["eventually"] = (holds, state) => waitUntil(sleep, holds, state);
  return {
    skip,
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
      assert(`${cluster.nodes}` === `${nodes}`, "tests that share a cluster want the same nodes");
      return cluster.openSession();
    },
    sharing: (what, tests) =>
      describe(what, () => {
        beforeAll(() => {
          // In virtual time each test has a world of its own, and a start costs nothing.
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
    played: (work) => () => play(work),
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
