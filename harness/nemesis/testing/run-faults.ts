import { faultRecord } from "../../core/faults/faults.ts";
import type { LogFeed } from "../../core/history/log-lines.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import { clients, emitEach, stagger } from "../../generator/index.ts";
import { runPlan } from "../../run/runner/run.ts";
import { VirtualClock } from "../../run/runner/testing/virtual-clock.ts";
import { parseFaultList } from "../aim/fault-list.ts";
import { createNemeses, type NemesisOptions, targetsWithoutLeaders } from "../packages.ts";
import { faultsNamed } from "../parse-faults.ts";
import { type FailoverOptions, Failovers } from "../scheduler/failovers.ts";
import { RecentWrites } from "../scheduler/recent-writes.ts";
import { Triggers } from "../triggers/triggers.ts";
import type { FakeCluster } from "./fake-cluster.ts";

interface Setup extends Partial<Pick<NemesisOptions, "roles" | "seed">> {
  /** More options for the scheduler. */
  readonly more?: Partial<NemesisOptions>;
  /** Default: 20 s. */
  readonly timeLimitMs?: number;
  readonly clock?: VirtualClock;
  readonly interrupt?: AbortSignal;
  /** The mean time between two client operations. Default: 20 ms. */
  readonly gapMs?: number;
  /** Default: every operation succeeds. */
  readonly serves?: () => boolean;
  /** The node that responds at this time. Default: unknown. */
  readonly nodeAt?: (timeMs: number) => string;
  /** Default: the system has no leaders. */
  readonly failover?: Pick<FailoverOptions, "expectedMs" | "extendsRun" | "timeoutMs">;
  /** Default: the nodes log nothing. */
  readonly logs?: LogFeed;
  readonly usesRareLogs?: boolean;
  /** Called for each client operation. */
  readonly onTick?: (timeMs: number) => void;
}

/** Runs a fault list in virtual time, with one client that writes. */
export async function runFaults(cluster: FakeCluster, list: string, setup: Setup = {}) {
  const { failover, logs = { onLine() {} }, onTick, roles, seed = 1, usesRareLogs = false } = setup;
  const { clock = new VirtualClock(), timeLimitMs = 20_000 } = setup;
  const messages: string[] = [];
  const log = (message: string): void => void messages.push(message);
  const writes = new RecentWrites(clock);
  const failovers = failover
    ? new Failovers({ ...failover, clock, cluster, log, roles, writes })
    : null;
  const extensionMs = (): number => failovers?.extensionMs ?? 0;
  const aims = parseFaultList(list);
  const faults = faultsNamed(aims.map(({ fault }) => fault));
  const targets = failover ? {} : targetsWithoutLeaders(faults);
  const endNs = (): number => (timeLimitMs - 3_000 + extensionMs()) * NS_PER_MS;
  const wanted = [...aims.flatMap(({ after }) => after ?? []), "rare-log"];
  const triggers = new Triggers({ clock, cluster, logs, wanted });
  const timing = {
    endNs,
    failovers,
    intervalMs: 5_000,
    triggers,
    usesRareLogs,
    usesEpisodes: true,
  };
  const invoke = async () => {
    onTick?.(clock.now() / NS_PER_MS);
    return { type: setup.serves?.() === false ? "fail" : "ok" } as const;
  };
  const history = await clock.runUntil(
    runPlan({
      ...createNemeses({ ...timing, aims, cluster, faults, roles, seed, targets, ...setup.more }),
      ...{ clock, cluster, extensionMs, log, seed, concurrency: 1, finalGenerator: null },
      ...{ timeLimitMs, recoveryMs: 3_000, opTimeoutMs: 1_000 },
      generator: clients(
        stagger(
          seed,
          setup.gapMs ?? 20,
          emitEach(() => ({ f: "write" })),
        ),
      ),
      openClient: async () => ({ invoke, close: () => {} }),
      interrupt: setup.interrupt ?? new AbortController().signal,
      sink: (op) => setup.nodeAt && writes.onOp({ ...op, node: setup.nodeAt(op.time / NS_PER_MS) }),
      onPhase: (phase) =>
        phase === "faults" ? triggers.begin() : phase === "stopping" && triggers.stop(),
    }),
  );
  return { history, messages, records: history.nemesisOps.flatMap((op) => faultRecord(op) ?? []) };
}
