// Whether steppers can run on this machine, or only in a container.

import { readFileSync } from "node:fs";
import { messageOf, UsageError } from "../../core/errors.ts";
import { assertStepperWorks } from "./probe.ts";

const VARIABLE = "FAULTLINE_SIMULATE_IN";
/** The settings that forbid what a stepper needs unless it has CAP_SYS_ADMIN, with the value that does. */
const FOR_USERS = {
  "kernel.apparmor_restrict_unprivileged_userns": "1",
  "kernel.unprivileged_userns_clone": "0",
};
const FOR_ALL = { "user.max_user_namespaces": "0", "kernel.yama.ptrace_scope": "3" };

export interface ContainerNeed {
  /** Follows "because". */
  readonly reason: string;
  /** How to do without a container. Empty if there is no way. */
  readonly fix: string;
}

let probed: ContainerNeed | null | undefined;

/** Null if steppers run directly. @throws UsageError if FAULTLINE_SIMULATE_IN is invalid. */
export function containerNeed(): ContainerNeed | null {
  const place = process.env[VARIABLE];
  if (place === "host") return null;
  if (place === "docker")
    return {
      reason: `${VARIABLE} is docker`,
      fix: `To simulate without a container, unset ${VARIABLE}.`,
    };
  if (place)
    throw new UsageError(`${VARIABLE} is '${place}': expected docker or host`, {
      hint: "Unset it, and Faultline uses a container only where it needs one.",
    });
  if (process.platform === "darwin") return { reason: "this machine runs macOS", fix: "" };
  if (probed === undefined) probed = probe();
  return probed;
}

/** What to change on a machine on which a stepper cannot start. */
export function stepperFix(): string {
  const [forAll, forUsers] = [inEffect(FOR_ALL), inEffect(FOR_USERS)];
  if (forAll) return `This machine has ${forAll}. Have that setting changed.`;
  if (forUsers)
    return `This machine has ${forUsers}. To simulate without a container, run Faultline as root, or have that setting changed.`;
  return "The stepper needs Linux 5.12 or later on x86-64 or arm64, user namespaces and ptrace. A container must allow those, and mounts.";
}

function probe(): ContainerNeed | null {
  try {
    assertStepperWorks();
    return null;
  } catch (thrown) {
    // The run itself reports any other problem, such as a missing compiler.
    const failure = /^The stepper of \S+ (?!failed a check)(.*)/.exec(messageOf(thrown))?.[1];
    return failure ? { reason: `a stepper on this machine ${failure}`, fix: stepperFix() } : null;
  }
}

function inEffect(settings: Readonly<Record<string, string>>): string {
  const forbidding = Object.entries(settings).filter(([name, value]) => settingOf(name) === value);
  return forbidding.map((it) => it.join("=")).join(" and ");
}

function settingOf(name: string): string | null {
  try {
    return readFileSync(`/proc/sys/${name.replaceAll(".", "/")}`, "utf8").trim();
  } catch {
    return null;
  }
}
