import { readFileSync } from "node:fs";
import { messageOf } from "../../core/errors.ts";
import { assertStepperWorks } from "../../simulator/engines.ts";
import type { Finding } from "./finding.ts";

const NAME = "stepper";
/** The settings that forbid what a stepper needs, with the value that does. */
const SETTINGS = {
  "kernel.apparmor_restrict_unprivileged_userns": "1",
  "kernel.unprivileged_userns_clone": "0",
  "user.max_user_namespaces": "0",
  "kernel.yama.ptrace_scope": "3",
};

/** Builds the stepper and runs a program under it. */
export function examineStepper(): Finding {
  try {
    assertStepperWorks();
    return { name: NAME, state: "ok", message: "works, so the simulator can run binaries" };
  } catch (thrown) {
    const message = messageOf(thrown);
    return {
      name: NAME,
      state: "limited",
      message,
      fix: `${fixOf(message)} Binaries also run with --on docker.`,
    };
  }
}

function fixOf(problem: string): string {
  if (/compile/.test(problem)) return "Install gcc and libc6-dev.";
  const forbidding = Object.entries(SETTINGS).filter(([name, value]) => settingOf(name) === value);
  const names = forbidding.map((it) => it.join("=")).join(" and ");
  if (names !== "")
    return `This machine has ${names}. Run Faultline as root, or have that setting changed.`;
  return "The stepper needs Linux 5.12 or later on x86-64, user namespaces and ptrace. A container must allow those, and mounts.";
}

function settingOf(name: string): string | null {
  try {
    return readFileSync(`/proc/sys/${name.replaceAll(".", "/")}`, "utf8").trim();
  } catch {
    return null;
  }
}
