import { spawnSync } from "node:child_process";
import { basename } from "node:path";
import { assertNever } from "../../core/assert.ts";
import { HarnessError, SpinError, UsageError } from "../../core/errors.ts";
import { WATCHDOG_VARIABLE } from "../engine/watchdog.ts";
import { outside, Refusal } from "../nodejs/sim-process.ts";
import { PROBLEMS, type Report } from "./protocol.ts";

const ON_DOCKER = "Run this system with --on docker.";
const FOR_IO_URING = "Run this system with --on local, because Docker 25 and later block io_uring.";
const NAMESPACE_HINT = `The simulator runs each binary in a user namespace, on Linux 5.12 or later. \`npx faultline doctor\` says what this machine lacks. ${ON_DOCKER}`;

/** Something that a stepper could not do for a program. */
export type Problem =
  /** A call has failed, and the program goes on. */
  | { readonly kind: "refusal"; readonly error: Refusal }
  /** The programs were killed for a limit of ours, so the run proves nothing. */
  | { readonly kind: "limit"; readonly message: string }
  /** The run cannot go on. */
  | { readonly kind: "fatal"; readonly error: Error };

/** @param hostPathOf translates a path that the program sees. */
export function problemOf(
  { data, id }: Report,
  who: string,
  hostPathOf: (path: string) => string,
): Problem {
  const [what = "", thread, program = "", file = "", address = ""] = data.toString().split("\0");
  const kind = PROBLEMS[id] ?? "failed";
  if (kind === "failed") {
    const error = new HarnessError(`The stepper of ${who} ${what}`, { hint: NAMESPACE_HINT });
    return { kind: "fatal", error };
  }
  if (kind === "failedCheck") {
    const error = new HarnessError(`The stepper of ${who} failed a check of its own: ${what}`, {
      hint: "This is a bug in Faultline, and says nothing about your system. Please report it with the run's plan.json.",
    });
    return { kind: "fatal", error };
  }
  const subject = `${basename(program)} on ${who}`;
  const place = `in thread ${thread}, at ${placeOf(hostPathOf(file), address)}`;
  switch (kind) {
    case "absent": {
      const message = `${subject} used ${what} ${place}, which a simulated machine lacks`;
      const advice = what.includes("io_uring") ? FOR_IO_URING : ON_DOCKER;
      return {
        kind: "refusal",
        error: new Refusal("optional", message, `If the program needs it: ${advice}`),
      };
    }
    case "unsupported": {
      const message = `${subject} used ${what} ${place}, which the simulator cannot run`;
      return { kind: "refusal", error: new Refusal("unsupported", message, ON_DOCKER) };
    }
    case "spins": {
      const hint = `The simulator runs one thread at a time, so a loop that waits for another thread must make a system call or read a clock. If the work is just slow, raise ${WATCHDOG_VARIABLE}. Otherwise, run this system with --on docker.`;
      return {
        kind: "fatal",
        error: new SpinError(`${subject} spins: it ${what}, ${place}`, { hint }),
      };
    }
    case "watchesClock": {
      const hint = `Computing takes no virtual time, so a loop that measures its own speed may never end. If the work is just slow, raise ${WATCHDOG_VARIABLE}. Otherwise, run this system with --on docker.`;
      return {
        kind: "fatal",
        error: new SpinError(`${subject} spins: it ${what}, ${place}`, { hint }),
      };
    }
    case "blocks": {
      const message = `The simulator cannot go on: ${subject} ${what}, ${place}`;
      return { kind: "fatal", error: new UsageError(message, { hint: ON_DOCKER }) };
    }
    case "overLimit":
      return limitProblem(`${subject} ${what}`);
    default:
      return assertNever(kind);
  }
}

export function limitProblem(what: string): Problem {
  return {
    kind: "limit",
    message: `${what}, which is the simulator's limit, and was killed. ${ON_DOCKER}`,
  };
}

export function outsideHostProblem(who: string, address: string): Problem {
  const message = `${who} tried to connect to ${address}, but only the nodes exist in the simulator`;
  return {
    kind: "refusal",
    error: new Refusal("optional", message, "Take their addresses from the definition."),
  };
}

/** Names the function and the line too, if the file has symbols and binutils are installed. */
function placeOf(file: string, address: string): string {
  if (!file.startsWith("/")) return `${address}, in generated code`;
  const { stdout } = outside(() =>
    spawnSync("addr2line", ["-f", "-C", "-s", "-e", file, address], {
      encoding: "utf8",
      timeout: 5_000,
    }),
  );
  const known = (stdout ?? "").split("\n").filter((it) => it !== "" && !/^(\?\?|:\?)/.test(it));
  return `${basename(file)}+${address}${known.length > 0 ? ` (${known.join(", ")})` : ""}`;
}
