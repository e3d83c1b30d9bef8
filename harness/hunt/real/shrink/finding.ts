import { resultsNamed } from "../../../core/verdicts/named-failure.ts";
import { type DriverOptions, openDriver } from "../../../drivers/drivers.ts";
import { readRecording } from "../../replay/recording.ts";
import { replayable } from "../../replay/replayable.ts";
import { type ShrinkRequest, type ShrinkResult, shrinkRecording } from "./shrink-recording.ts";

/** `failures` of the `runs` replays of the smallest plan failed. If `kept` is null, no replay of any plan did. */
export interface ShrunkFinding extends Pick<ShrinkResult, "end" | "from" | "kept" | "to"> {
  readonly failures: number;
  readonly runs: number;
}

/** Shrinks one failure of a saved run on the run's own driver. @throws if the first replay cannot start. */
export async function shrinkFinding(
  folder: string,
  failure: string,
  request: Omit<ShrinkRequest, "driver" | "fingerprint"> &
    Pick<DriverOptions, "context" | "registry">,
): Promise<ShrunkFinding> {
  const recording = readRecording(folder);
  const { driver: on, nodes, settings } = recording.plan;
  const options = { ...request, on, nodeCount: nodes.length, settings, printStatus() {} };
  const driver = await openDriver(request.subject.system, options);
  const { plan } = replayable(recording, on, driver.capabilities);
  // The group of a lost write says how soon a crash followed the write, which varies between replays of one bug.
  const [[checker = "", named] = []] = Object.entries(resultsNamed(recording.checkers, failure));
  const first = named?.findings?.[0];
  const fingerprint = first?.blame ? `${checker}/${first.anomaly}` : failure;
  const result = await shrinkRecording(recording, plan, { ...request, driver, fingerprint });
  const { end, from, kept, smallest, to, unknowns } = result;
  const { failures, runs } = smallest ?? { failures: 0, runs: result.runs - unknowns.length };
  return { end, from, kept, to, failures, runs };
}
