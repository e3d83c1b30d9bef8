import {
  existsSync,
  mkdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import {
  errorCodeOf,
  FaultlineError,
  HarnessError,
  messageOf,
  UsageError,
} from "../../core/errors.ts";
import type { Json } from "../../core/values/json.ts";
import { scratchFolder } from "../native/scratch-folder.ts";

const VARIABLE = "FAULTLINE_SHARED_WORK";
const POLL_MS = 50;

type Outcome<T> =
  | { readonly value: T }
  | { readonly message: string; readonly hint: string; readonly isUsage: boolean };

let root: string | undefined;

/** The variable with which a child process shares the results of {@link sharedWork} with this one. */
export function sharedWorkVariable(): Readonly<Record<typeof VARIABLE, string>> {
  root ??= process.env[VARIABLE] ?? scratchFolder("shared");
  return { [VARIABLE]: root };
}

/**
 * Does `work` once for all processes of a hunt. The others wait for it, and get the same result or error.
 * @param work gets a folder that lasts as long as the hunt's main process.
 */
export async function sharedWork<T extends Json>(
  key: string,
  work: (folder: string) => Promise<T>,
): Promise<T> {
  const folder = join(sharedWorkVariable()[VARIABLE], key);
  const file = `${folder}.json`;
  if (!existsSync(file) && claim(`${folder}.owner`)) {
    mkdirSync(folder);
    const outcome: Outcome<T> = await work(folder).then((value) => ({ value }), failureOf);
    writeFileSync(`${file}.partial`, JSON.stringify(outcome));
    renameSync(`${file}.partial`, file);
  }
  while (!existsSync(file)) {
    if (!existsSync(readlinkSync(`${folder}.owner`)) && existsSync("/proc/self"))
      throw new HarnessError("The process that was setting up the servers' data has exited");
    await sleep(POLL_MS);
  }
  const outcome: Outcome<T> = JSON.parse(readFileSync(file, "utf8"));
  if ("value" in outcome) return outcome.value;
  const { hint, isUsage, message } = outcome;
  throw new (isUsage ? UsageError : HarnessError)(message, hint === "" ? {} : { hint });
}

/** Creating a link is atomic, and its target shows whether the owner is alive. */
function claim(link: string): boolean {
  try {
    symlinkSync(`/proc/${process.pid}`, link);
    return true;
  } catch (thrown) {
    if (errorCodeOf(thrown) === "EEXIST") return false;
    throw thrown;
  }
}

function failureOf(thrown: unknown): Outcome<never> {
  const hint = (thrown instanceof FaultlineError && thrown.hint) || "";
  return { message: messageOf(thrown), hint, isUsage: thrown instanceof UsageError };
}
