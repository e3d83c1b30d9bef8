import { UsageError } from "../../core/errors.ts";
import {
  type AcceptedFaultName,
  type CONNECTION_ENDS,
  type CORRUPTED_DATA,
  type CRASH_KINDS,
  type CRASH_MOMENTS,
  type CRASH_PHASES,
  type FAILING_CALLS,
  storedFaultName,
} from "../../core/faults/fault-types.ts";
import type { FaultAim } from "../../core/faults/faults.ts";
import {
  isPatternLiteral,
  PATTERN_LITERAL,
  whyNotLogPattern,
} from "../../core/history/log-lines.ts";
import { durationMs } from "../../core/plans/thresholds.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import { meant } from "../../core/unknown-name.ts";

/** A fault with a target, a duration or a trigger. On the command line: `partition:target=db:duration=3s`. */
export interface AimedFault<Fault = AcceptedFaultName, Target extends string = string> {
  readonly fault: Fault;
  /**
   * A role (all of its nodes), a node, a selector (`one`, `minority`, `majority`, `all`, `leader`, `followers`), or a
   * selector within a role (`db.leader`). A partition isolates its target. Default: Faultline varies the target.
   */
  readonly target?: Target;
  /** For a partition, instead of `target`: the roles or nodes to separate. Other nodes can still reach all of them. */
  readonly between?: readonly Target[];
  /** How long each injection lasts, such as `"500ms"` or `"3s"`. Default: random; for a leader, until a failover. */
  readonly duration?: string;
  /**
   * The event that each injection waits for: a log line that matches a pattern, a new leader, a node that has restarted
   * after a fault, or a log line of a rare kind. The default target is then the node of that event.
   */
  readonly after?: { readonly log: RegExp | string } | (typeof EVENTS)[number];
  /** The time from the event to the injection, such as `"0ms"` or `"200ms"`. Default: random, up to 50 ms. */
  readonly delay?: string;
  /** For `crash-point`: the system call, and whether the node crashes before or after it. Default: Faultline varies it. */
  readonly at?: (typeof CRASH_MOMENTS)[number];
  /** For `crash-point` and `disk-error`: which call, counted from the injection. Default: 1 if `at` is given. */
  readonly nth?: number;
  /** For `crash-point`, `disk-error` and `corruption`: a pattern for files in a server's data folder, such as `"wal/*.log"`. Default: any file. */
  readonly file?: string;
  /** For `crash-point`: restart the node at once, and crash it again at this moment of its recovery. `any` lets Faultline choose. Default: none if `at` is given. */
  readonly again?: (typeof CRASH_MOMENTS)[number] | "any";
  /** For `again`: as `nth` and `file` are for `at`. */
  readonly againNth?: number;
  readonly againFile?: string;
  /** For `crash-point`: how long the call waits before the crash while other threads go on, such as `"300ms"`. Default: none if `at` is given. */
  readonly stall?: string;
  /** For `crash-point`: restart the node, and crash it while it catches up. `failover` kills the leader before that restart. For `disk-error`: `start`. For `kill`: `write`, which tears a write. */
  readonly during?: (typeof CRASH_PHASES)[number] | "write";
  /** For `crash-point`: the nodes to kill at the same moment: `leader`, `all`, roles or nodes. Default: none. */
  readonly with?: Target | readonly Target[];
  /** For `crash-point`: `kill` keeps the data that was not synced. Default: `power-loss`. */
  readonly by?: (typeof CRASH_KINDS)[number];
  /** For `corruption` of a server: `new` hits data that was written after the cluster was ready. Default: mostly `new`. */
  readonly data?: (typeof CORRUPTED_DATA)[number];
  /** For `disk-error`: the calls that fail. Default: Faultline varies them. */
  readonly call?: (typeof FAILING_CALLS)[number];
  /** For `disk-error`: how many calls fail. Default: all until the heal. */
  readonly count?: number;
  /** The delay of each sync for `disk-slow`, or of a `late-request`, such as `"200ms"`. Default: random, from 50 ms to 1 s. */
  readonly latency?: string;
  /** For `lost-response` and `late-request`: the share of requests that they affect. Default: random, from 5 to 25. */
  readonly percent?: number | `${number}%`;
  /** For the same faults: whether the client's connection is reset at once, or hangs. Default: Faultline varies it. */
  readonly connection?: (typeof CONNECTION_ENDS)[number];
  /** For the same faults: a text that a request must contain, such as `"COMMIT"`. Default: any request. */
  readonly match?: string;
  /** For `maintenance`: the name of one operation. Default: all take turns. */
  readonly operation?: string;
}

/** An entry of a fault list, before its names are checked. */
export interface ListedFault extends FaultAim {
  readonly fault: string;
}

const OPTIONS = ["target", "between", "duration", "after", "delay"] as const;
/** The options that only one fault has. `checkAim` checks them against that fault. */
const OWN_OPTIONS = [
  "at",
  "nth",
  "file",
  "again",
  "againNth",
  "againFile",
  "stall",
  "during",
  "with",
  "by",
  "data",
  "call",
  "count",
  "latency",
  "percent",
  "connection",
  "match",
  "operation",
];
const EVENTS = ["leader-change", "restart", "rare-log"] as const;
const TRIGGER_HINT = `Write a pattern for log lines between slashes, as in kill:after=/snapshot/, or use one of: ${EVENTS.join(", ")}.`;
/** A comma or a colon within a pattern separates nothing. */
const PATTERN_OPTION = `after\\s*=\\s*${PATTERN_LITERAL.source}`;
const ENTRY_END = new RegExp(`${PATTERN_OPTION}|(,)`, "g");
const OPTION_END = new RegExp(`${PATTERN_OPTION}|(:)`, "g");
const EXAMPLE =
  "For example: kill:target=worker, partition:target=db:duration=3s or partition:between=api+db.";

/**
 * Parses the value of `--faults`, such as `pause,kill:target=worker`.
 * @throws UsageError for an unknown, repeated or malformed option.
 */
export function parseFaultList(text: string): readonly ListedFault[] {
  // `between` needs two sides, so a comma after the first one cannot end the entry.
  const entries = split(text.replaceAll(/(:between=[^,:+]+),/g, "$1+"), ENTRY_END);
  checkSeparators(text, entries);
  return entries.map((entry) => {
    const [fault = "", ...pairs] = split(entry, OPTION_END).map((part) => part.trim());
    const options = new Map<string, string>();
    for (const pair of pairs) {
      const [, name = pair, value = ""] = /^(.*?)\s*=\s*(.*)$/.exec(pair) ?? [];
      if (!pair.includes("=")) throw invalid(entry, `expected NAME=VALUE instead of '${pair}'`);
      checkOption(entry, name);
      if (value === "") throw invalid(entry, `${name} has no value`);
      if (name === "after") checkTrigger(entry, value);
      if (options.has(name)) throw invalid(entry, `${name} is given twice`);
      options.set(name, value);
    }
    return { fault, ...aimOf(entry, options) };
  });
}

/** Recognizes the usual slips, which would otherwise be reported as unknown faults. */
function checkSeparators(text: string, entries: readonly string[]): void {
  const slip = (problem: string, corrected: string) =>
    new UsageError(`Invalid list of faults '${text}': ${problem}`, {
      hint: `Did you mean ${corrected.includes("'") ? shellWord(corrected) : `'${corrected}'`}?`,
    });
  const filled = entries.map((entry) => entry.trim()).filter((entry) => entry !== "");
  if (filled.length === 0) throw slip("it is empty", "none");
  if (filled.length < entries.length) throw slip("a comma has no fault on one side", filled.join());
  const isOption = (entry: string) =>
    [...OPTIONS, ...OWN_OPTIONS].includes(/^(\w+)\s*=/.exec(entry)?.[1] ?? "");
  if (filled.slice(1).some(isOption))
    throw slip(
      "separate the options of a fault with colons, because a comma starts the next fault",
      filled.reduce((list, entry) => `${list}${isOption(entry) ? ":" : ","}${entry}`),
    );
  const separated = filled.map((entry) =>
    entry.replace(/^[^:]*[^:\s]/, (names) =>
      names.split(/[\s;+|]+/).reduce((list, word) => `${list}${isOption(word) ? ":" : ","}${word}`),
    ),
  );
  if (separated.join() !== filled.join())
    throw slip("separate faults with commas, and their options with colons", separated.join());
}

function split(text: string, separators: RegExp): readonly string[] {
  const ends = [...text.matchAll(separators)].flatMap((it) => (it[1] ? it.index : []));
  return [...ends, text.length].map((end, at) => text.slice((ends[at - 1] ?? -1) + 1, end));
}

function checkTrigger(entry: string, after: string): void {
  if (EVENTS.some((event) => event === after)) return;
  const near = meant(after, EVENTS);
  const problem = isPatternLiteral(after) ? whyNotLogPattern(after) : `unknown trigger '${after}'`;
  if (problem === null) return;
  throw new UsageError(`Invalid fault '${entry.trim()}': ${problem}`, {
    hint: `${near === null ? "" : `Did you mean '${near}'? `}${TRIGGER_HINT}`,
  });
}

function aimOf(entry: string, options: ReadonlyMap<string, string>): FaultAim {
  const [target, between, duration, after, delay] = OPTIONS.map((name) => options.get(name));
  const ms = duration === undefined ? undefined : durationMs(duration);
  if (ms === null)
    throw invalid(entry, `the duration '${duration}' is not a time such as 500ms, 3s or 1m`);
  const delayMs = delay === undefined ? undefined : /^0(m?s)?$/.test(delay) ? 0 : durationMs(delay);
  if (delayMs === null)
    throw invalid(entry, `the delay '${delay}' is not a time such as 0ms, 200ms or 1s`);
  if (delay !== undefined && after === undefined)
    throw invalid(entry, "delay needs a trigger, such as after=restart");
  if (target !== undefined && between !== undefined)
    throw invalid(entry, "target and between cannot be combined");
  const sides = between?.split("+");
  if (sides !== undefined && (sides.length < 2 || sides.includes("")))
    throw invalid(entry, "between needs two or more roles or nodes");
  const own = [...options].filter(([name]) => OWN_OPTIONS.includes(name));
  return {
    ...(own.length > 0 && { options: Object.fromEntries(own) }),
    ...(target !== undefined && { target }),
    ...(sides !== undefined && { between: sides }),
    ...(ms !== undefined && { durationMs: Math.ceil(ms) }),
    ...(after !== undefined && { after }),
    ...(delayMs !== undefined && { delayMs: Math.ceil(delayMs) }),
  };
}

/**
 * Writes a fault that was given in code as it would be given on the command line.
 * @throws UsageError for an unknown option, or a value of the wrong type.
 */
export function faultText(given: string | AimedFault<string>): string {
  if (typeof given === "string") return given;
  const entry = JSON.stringify(given, (_, it) => (it instanceof RegExp ? String(it) : it));
  const { fault, ...options } = given ?? {};
  if (typeof fault !== "string")
    throw new UsageError(`Invalid fault '${entry}': expected a name, or an object with 'fault'`, {
      hint: 'For example: "pause", or { fault: "kill", target: "worker" }.',
    });
  const pairs = Object.entries(options).flatMap(([name, value]) => {
    checkOption(entry, name);
    if (value === undefined) return [];
    if (["nth", "percent"].includes(name) && typeof value === "number") return `${name}=${value}`;
    if (name === "after") return `after=${triggerText(entry, value)}`;
    const words: readonly unknown[] =
      ["between", "with"].includes(name) && Array.isArray(value) ? value : [value];
    if (words.every((word) => typeof word === "string" && !/[,:]/.test(word)))
      return `${name}=${words.join("+")}`;
    throw new UsageError(`Invalid fault '${entry}': ${name} cannot be ${JSON.stringify(value)}`, {
      hint: 'For example: target: "db", between: ["api", "db"], duration: "3s". For several targets, list the fault once for each.',
    });
  });
  return [fault, ...pairs].join(":");
}

function triggerText(entry: string, after: unknown): string {
  if (typeof after === "string") {
    checkTrigger(entry, after);
    return after;
  }
  const { log, ...others } = after instanceof RegExp ? { log: after } : Object(after);
  if (Object.keys(others).length === 0) {
    if (log instanceof RegExp) return String(log);
    // A string is matched as it is.
    if (typeof log === "string")
      return String(new RegExp(log.replaceAll(/[\\^$.*+?()[\]{}|]/g, "\\$&")));
  }
  throw new UsageError(`Invalid fault '${entry}': after is not a trigger`, {
    hint: `Use { log: /snapshot/ }, or one of: ${EVENTS.map((it) => `"${it}"`).join(", ")}.`,
  });
}

/** The same list with each fault under its stored name. */
export function storedFaultList(text: string): string {
  return split(text, ENTRY_END)
    .map((entry) => entry.replace(/^[^:]+/, storedFaultName))
    .join();
}

/** An entry in the syntax of the command line. */
export function listedFaultText(listed: ListedFault): string {
  const { after, between, delayMs, durationMs: ms, fault, target } = listed;
  const duration = ms === undefined ? undefined : `${ms / 1_000}s`;
  const aimed = faultText({
    fault,
    ...(target !== undefined && { target }),
    ...(between !== undefined && { between }),
    ...(duration !== undefined && { duration }),
  });
  const own = Object.entries(listed.options ?? {}).map(([name, value]) => `:${name}=${value}`);
  const trigger = after === undefined ? "" : `:after=${after}`;
  return `${aimed}${own.join("")}${trigger}${delayMs === undefined ? "" : `:delay=${delayMs}ms`}`;
}

export function isAimed({ after, between, durationMs: ms, options, target }: FaultAim): boolean {
  return [after, between, ms, options, target].some((option) => option !== undefined);
}

function checkOption(entry: string, name: string): void {
  if ([...OPTIONS, ...OWN_OPTIONS].includes(name)) return;
  const near = /^(nodes?|roles?)$/.test(name)
    ? "target"
    : /^(log|trigger|when|on)$/.test(name)
      ? "after"
      : meant(name, [...OPTIONS, ...OWN_OPTIONS]);
  throw new UsageError(`Invalid fault '${entry.trim()}': unknown option '${name}'`, {
    hint: `${near === null ? "" : `Did you mean '${near}'? `}The options are ${OPTIONS.join(", ")}. Some faults also have ${OWN_OPTIONS.join(", ")}.`,
  });
}

function invalid(entry: string, problem: string): UsageError {
  return new UsageError(`Invalid fault '${entry.trim()}': ${problem}`, { hint: EXAMPLE });
}
