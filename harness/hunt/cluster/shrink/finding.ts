import { countOf } from "../../../core/text/numbers.ts";
import { resultsNamed } from "../../../core/verdicts/named-failure.ts";
import { type DriverOptions, openDriver } from "../../../drivers/drivers.ts";
import { readRecording } from "../../replay/recording.ts";
import { replayable } from "../../replay/replayable.ts";
import { failuresOf } from "../cluster-run.ts";
import type { ClusterFind } from "../outcome.ts";
import { type ShrinkRequest, shrinkRecording } from "./shrink-recording.ts";

/** Shrinks a hunt's find on its own driver, and adds the result to it. @throws if the first replay cannot start. */
export async function shrinkFind(
  find: ClusterFind,
  request: Omit<ShrinkRequest, "driver" | "fingerprint"> &
    Pick<DriverOptions, "context" | "registry">,
): Promise<void> {
  const recording = readRecording(find.folder);
  const { driver: on, settings } = recording.plan;
  const options = { ...request, on, settings, printStatus() {} };
  const driver = await openDriver(request.subject.system, options);
  const { plan } = replayable(recording, on, driver.capabilities, request.subject.system);
  // The group of a lost write says how soon a crash followed the write, which varies between replays of one bug.
  const [named] = Object.values(resultsNamed(recording.checkers, find.group));
  const fingerprint = named?.findings?.[0]?.blame ? find.fingerprint : find.group;
  const result = await shrinkRecording(recording, plan, { ...request, driver, fingerprint });
  const { kept, smallest, unknowns } = result;
  // Those runs were of smaller plans, and say nothing about the plan that replays exactly.
  if (smallest === null && on === "sim")
    return request.printStatus(`No smaller run was found in ${countOf(result.runs, "run")}.`);
  const { failures, runs } = smallest ?? { failures: 0, runs: result.runs - unknowns.length };
  find.repeats = { failures, runs };
  const shown =
    result.runner.fingerprint === fingerprint ? find.fingerprint : result.runner.fingerprint;
  const alike = kept ? failuresOf(kept).filter((it) => it.fingerprint === shown) : [];
  const failure = alike.find((it) => it.group === find.group) ?? alike[0];
  if (failure && kept?.plan && kept.runFolder)
    find.shrunk = { ...failure, plan: kept.plan, folder: kept.runFolder };
}
