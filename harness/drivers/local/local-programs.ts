import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readdirSync, statSync, writeFileSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import { sdkVariables } from "../../cluster/common/sdk-output.ts";
import {
  type ProgramExecution,
  type ProgramFile,
  type ProgramHost,
  QUIET_FILE,
  STOP_FAULTS_SCRIPT,
} from "../../cluster/program-host.ts";
import { messageOf, UsageError } from "../../core/errors.ts";
import { within } from "../common/within.ts";
import { killGroup } from "./kill-group.ts";
import { type Reaper, RUN_VARIABLE, startReaper } from "./reaper.ts";

const POLL_MS = 100;
/** A child that the program left running keeps the output open. */
const OUTPUT_WAIT_MS = 200;

/** Runs the programs in `template` on this machine, in the working directory `cwd`. */
export function localPrograms(template: string, cwd = "."): ProgramHost {
  const runId = randomUUID();
  let reaper: Reaper | undefined;
  return {
    async list() {
      const folder = resolve(cwd, template);
      if (statSync(folder, { throwIfNoEntry: false })?.isDirectory()) return filesIn(folder, 1);
      throw new UsageError(`The test template ${folder} is not a folder`, {
        hint: "Check `folder` in testTemplate(). A relative path starts at the configuration file.",
      });
    },
    async run({ path }, execution) {
      const { env, folder, onOutput, signal } = execution;
      const script = resolve(folder, "../stop-faults");
      if (reaper === undefined) writeFileSync(script, STOP_FAULTS_SCRIPT, { mode: 0o755 });
      reaper ??= startReaper(runId);
      const own = {
        ...sdkVariables(folder),
        ANTITHESIS_STOP_FAULTS: script,
        [RUN_VARIABLE]: runId,
      };
      const child = spawn(path, {
        cwd,
        env: { ...process.env, ...env, ...own },
        detached: true,
        stdio: ["ignore", "pipe", "pipe"],
      });
      const { pid, stderr, stdout } = child;
      if (pid === undefined)
        throw new Error(
          `${messageOf((await once(child, "error"))[0])}. Check the interpreter in its first line (#!)`,
        );
      reaper.watch(pid);
      for (const stream of [stdout, stderr]) stream.setEncoding("utf8").on("data", onOutput);
      const kill = (): void => killGroup(pid);
      signal.addEventListener("abort", kill);
      if (signal.aborted) kill();
      const timer = setInterval(quietRequestsOf(execution), POLL_MS);
      const closed = once(child, "close");
      const [status, by] = await once(child, "exit");
      clearInterval(timer);
      signal.removeEventListener("abort", kill);
      reaper.forget(pid);
      await within(OUTPUT_WAIT_MS, closed, () => {});
      return signal.aborted && by === "SIGKILL" ? null : (status ?? by);
    },
    close: async () => reaper?.close(),
  };
}

function filesIn(folder: string, depth: number): readonly ProgramFile[] {
  return readdirSync(folder).flatMap((name) => {
    const path = join(folder, name);
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats?.isDirectory()) return depth > 0 ? filesIn(path, depth - 1) : [];
    return { path, isExecutable: ((stats?.mode ?? 0) & 0o111) !== 0 };
  });
}

/** Returns a function that serves the program's request, if it has made one. */
function quietRequestsOf({ folder, onQuietRequest }: ProgramExecution): () => Promise<void> {
  const file = join(folder, QUIET_FILE);
  let isServing = false;
  return async () => {
    if (isServing) return;
    isServing = true;
    const seconds = await readFile(file, "utf8").catch(() => "");
    if (seconds) await onQuietRequest(Number(seconds)).then(() => rm(file, { force: true }));
    isServing = false;
  };
}
