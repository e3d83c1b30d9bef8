import { FaultlineError, messageOf } from "../../core/errors.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import { installAgent, installedAgent } from "../../simulator/code/code.ts";
import { hasJvm } from "../../simulator/engines.ts";
import type { Progress } from "../../software/software.ts";
import type { System } from "../../system/system.ts";
import type { Finding } from "./finding.ts";

const NAME = "JVM agent";

/** Nothing if no system runs on a JVM. Hunts work without the agent, so a failed install is only a finding. */
export async function examineJvmAgent(
  systems: readonly System[],
  fix: boolean,
  progress: Progress,
): Promise<readonly Finding[]> {
  const system = systems.find((it) => hasJvm(it));
  if (system === undefined) return [];
  const remedy = `Run \`npx faultline doctor ${shellWord(system.name)} --fix\`.`;
  try {
    if (fix) await installAgent(progress);
  } catch (thrown) {
    const hint = thrown instanceof FaultlineError ? thrown.hint : undefined;
    return [{ name: NAME, state: "limited", message: messageOf(thrown), fix: hint ?? remedy }];
  }
  if (installedAgent())
    return [{ name: NAME, state: "ok", message: "installed, so a JVM has code sites" }];
  const message =
    "not installed, so a JVM has no coverage, and its threads stall only at system calls";
  return [{ name: NAME, state: "limited", message, fix: remedy }];
}
