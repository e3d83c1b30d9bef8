// The process that executes and checks the runs of a hunt on real nodes, one at a time.

import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { endRedirects } from "../../cluster/proxy/redirect.ts";
import { trialResults } from "../../drivers/drivers.ts";
import { checkRemains, runClusterJob, unfinishedRun } from "../../hunt/cluster/cluster-run.ts";
import type { RunRequest, RunResponse } from "../../hunt/cluster/run-processes.ts";
import { subjectOf } from "../../hunt/subject.ts";
import { exitWithParent } from "../../node/exit-with-parent.ts";
import { handleClientError } from "../../run/client-errors.ts";

// The reaper removes the nodes of a process that has been killed.
exitWithParent();
process.on("uncaughtException", (thrown) => {
  if (!handleClientError(thrown)) throw thrown;
});
// A hunt has too many runs for one summary each.
delete process.env.GITHUB_STEP_SUMMARY;

const send = (response: RunResponse) => process.send?.(response);
let current = new AbortController();

process.on("message", async (request: RunRequest) => {
  if (request.kind === "interrupt") return current.abort();
  current = new AbortController();
  if (request.kind === "run") for (const entry of request.trials) trialResults.set(...entry);
  const { job } = request;
  const run = await subjectOf(job.plan, SYSTEMS).then(
    (subject) =>
      request.kind === "check"
        ? checkRemains(job, subject, request.cause)
        : runClusterJob(job, subject, {
            interrupt: current.signal,
            onStopped: (observation) => send({ kind: "stopped", observation }),
          }),
    unfinishedRun,
  );
  endRedirects();
  send({ kind: "checked", run });
});
