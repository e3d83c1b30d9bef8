import { setFlagsFromString } from "node:v8";
import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { FaultlineError, messageOf } from "../../core/errors.ts";
import {
  errorResponse,
  type WorkerRequest,
  type WorkerResponse,
} from "../../hunt/independent-seeds/hunt-worker.ts";
import { REJECTED, simulateCandidate } from "../../hunt/independent-seeds/shrink/candidate.ts";
import { simulateAndSummarize } from "../../hunt/independent-seeds/simulate-and-summarize.ts";
import { lostRun } from "../../hunt/run-summary.ts";
import { type Subject, subjectOf } from "../../hunt/subject.ts";
import { exitWithParent } from "../../node/exit-with-parent.ts";
import { keepPatches, watchActivity } from "../../simulator/simulator.ts";

// A run spends its time in thousands of functions, and most never become hot. So skip V8's interpreter, halve the
// inlining budget to compile less, and optimize a little sooner. Together that saves about 8% of the CPU time. A V8
// version without one of these flags prints a warning and continues.
setFlagsFromString("--always-sparkplug");
setFlagsFromString("--max-inlined-bytecode-size-cumulative=500");
// Only the V8 of Node.js 20 has this flag.
if (process.versions.v8.startsWith("11.")) setFlagsFromString("--interrupt-budget=100000");

// Ctrl-C in a terminal signals the whole process group. Ignore it: the parent stops this worker.
for (const signal of ["SIGINT", "SIGHUP"] as const) process.on(signal, () => {});
exitWithParent();
watchActivity((activity) => process.send?.({ activity }));

/** Queues plans, because a process can simulate only one at a time. */
let last = Promise.resolve();
process.on("message", (request: WorkerRequest) => {
  last = last.then(async () => {
    process.send?.(await responseTo(request));
  });
});

/** All plans of a hunt have the same system. */
let subject: Promise<Subject> | undefined;

/** Never rejects. */
async function responseTo(request: WorkerRequest): Promise<WorkerResponse> {
  const { plan } = request;
  try {
    subject ??= subjectOf(plan, SYSTEMS).then(async (found) => {
      await keepPatches(found.system);
      return found;
    });
    if (request.kind === "seed") return await simulateAndSummarize(plan, await subject);
    return await simulateCandidate(plan, request.fingerprint, { subject: await subject });
  } catch (thrown) {
    if (request.kind === "candidate") return REJECTED;
    if (!(thrown instanceof FaultlineError))
      return lostRun(`the simulation failed: ${messageOf(thrown)}`);
    return errorResponse(thrown);
  }
}
