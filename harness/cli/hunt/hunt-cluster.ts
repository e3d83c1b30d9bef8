import { createRealClock } from "../../core/time/real-clock.ts";
import type { ClusterHunt } from "../../hunt/cluster/cluster-request.ts";
import type { ClusterRunner } from "../../hunt/cluster/cluster-run.ts";
import { huntCluster } from "../../hunt/cluster/hunt-cluster.ts";
import type { ExitCode } from "../exit-code.ts";
import { listenForInterrupts } from "../interrupts.ts";
import { printStatus } from "../output.ts";
import { startHuntProgress } from "./hunt-progress.ts";
import { printHunt } from "./print-hunt.ts";

/** Hunts with progress on stderr, and prints the result. */
export async function huntClusterAndPrint(hunt: ClusterHunt): Promise<ExitCode> {
  if (hunt.redis === undefined) return huntAndPrint(hunt);
  const { withRemoteClusters } = await import("../../suite/redis/run-queue.ts");
  const options = { url: hunt.redis, clock: createRealClock(), printStatus };
  return withRemoteClusters(options, (remote, jobs) => huntAndPrint({ ...hunt, jobs }, remote));
}

async function huntAndPrint(hunt: ClusterHunt, remote?: ClusterRunner): Promise<ExitCode> {
  const progress = startHuntProgress(process.stderr, createRealClock());
  const { signal: interrupt, stop } = listenForInterrupts(
    progress.printStatus,
    "Stopping the nodes. What the hunt has found is kept.",
  );
  const report = await huntCluster(hunt, { ...progress, interrupt }, remote).finally(() => {
    progress.stop();
    stop();
  });
  return printHunt(report, hunt, interrupt.aborted);
}
