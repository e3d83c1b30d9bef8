import { createRealClock } from "../../core/time/real-clock.ts";
import { huntReal, realDocument, realReport, verdictOf } from "../../hunt/real/hunt-real.ts";
import type { RealHunt } from "../../hunt/real/real-request.ts";
import type { RealRunner } from "../../hunt/real/real-run.ts";
import type { ExitCode } from "../exit-code.ts";
import { listenForInterrupts } from "../interrupts.ts";
import { print, printStatus } from "../output.ts";
import { startHuntProgress } from "./hunt-progress.ts";

/** Hunts with progress on stderr, and prints the result. */
export async function huntRealNodes(hunt: RealHunt): Promise<ExitCode> {
  if (hunt.redis === undefined) return huntAndPrint(hunt);
  const { withRemoteClusters } = await import("../../suite/redis/run-queue.ts");
  const options = { url: hunt.redis, clock: createRealClock(), printStatus };
  return withRemoteClusters(options, (remote, jobs) => huntAndPrint({ ...hunt, jobs }, remote));
}

async function huntAndPrint(hunt: RealHunt, remote?: RealRunner): Promise<ExitCode> {
  const progress = startHuntProgress(process.stderr, createRealClock());
  const { signal: interrupt, stop } = listenForInterrupts(
    progress.printStatus,
    "Stopping the nodes. What the hunt has found is kept.",
  );
  const outcome = await huntReal(hunt, { ...progress, interrupt }, remote).finally(() => {
    progress.stop();
    stop();
  });
  print((hunt.run.json ? realDocument : realReport)(outcome));
  const { valid } = verdictOf(outcome);
  if (valid === false) return 1;
  if (interrupt.aborted) return 130;
  return valid === true ? 0 : 2;
}
