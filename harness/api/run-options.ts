import { SYSTEMS } from "../../systems-under-test/registry.ts";
import type { Workload } from "../../workloads/registry.ts";
import type { OldOptions } from "../compat/old-names.ts";
import { UsageError } from "../core/errors.ts";
import type { AcceptedFaultName } from "../core/faults/fault-types.ts";
import { type AimedFault, faultText, parseFaultList } from "../nemesis/aim/fault-list.ts";
import type { Fault } from "../nemesis/fault.ts";
import type { InputOf } from "../options/option.ts";
import { assertKnown, type Given } from "../options/parse-options.ts";
import { RUN_OPTIONS } from "../options/run-options.ts";
import { SEED_VARIABLE } from "../run/case.ts";
import { type RunFlags, runFlagsOf } from "../run/plan/run-request.ts";
import type { TargetName } from "../system/checked-names.ts";
import type { DefinedSystem } from "../system/define-system.ts";
import type { SettingValue } from "../system/definition.ts";
import { findSystem } from "../system/find-system.ts";
import type { System } from "../system/system.ts";
import { type CustomFault, faultOf } from "./defined-fault.ts";
import { trackEndpoints } from "./track-endpoints.ts";

type FaultList<Target extends string = string> =
  | "none"
  | "all"
  | AcceptedFaultName
  | `${AcceptedFaultName}${"," | ":"}${string}`
  | readonly (
      | AcceptedFaultName
      | CustomFault
      | AimedFault<AcceptedFaultName | CustomFault, Target>
    )[];

/** The options of `run` and `hunt` that take values which a command line cannot have. */
export interface CodeOptions<
  Roles extends string = string,
  Key extends string = string,
  Target extends string = string,
> extends OldOptions<FaultList<TargetName<Target, NoInfer<Roles>>>> {
  /** The result of `defineSystem`, or the name of a system that is built in or defined in faultline.config.ts. */
  readonly system: (System & Pick<DefinedSystem<Roles, Key>, "names">) | string;
  /** Values for the system's settings, as with `--set`. */
  readonly settings?: string extends Key
    ? NonNullable<InputOf<typeof RUN_OPTIONS>["settings"]>
    : Partial<Record<NoInfer<Key>, SettingValue>>;
  /** The result of `defineWorkload`, or a built-in workload's name. Default: the first that fits the system. */
  readonly workload?: Workload | string;
  /**
   * Fault names, results of `defineFault`, and either of them with a target or a trigger: `{ fault: "kill", target: "worker" }`.
   * A string is read as `--faults` is.
   */
  readonly faults?: FaultList<TargetName<Target, NoInfer<Roles>>>;
  /** Stops gracefully: faults are healed, and the history so far is checked. */
  readonly signal?: AbortSignal;
  /** Receives progress messages. Default: they are discarded. */
  readonly log?: (message: string) => void;
}

/**
 * The options of a run. Each matches a flag of `faultline run` and has the same default; [Options](options.md) lists
 * them. The default seed is that of the FAULTLINE_SEED variable, if it is set.
 */
export interface RunOptions<
  Roles extends string = string,
  Key extends string = string,
  Target extends string = string,
> extends CodeOptions<Roles, Key, Target>,
    Omit<InputOf<typeof RUN_OPTIONS>, keyof CodeOptions> {}

/** Flags that are not options, and what to use instead. */
const FLAGS_ONLY = new Map([
  ["json", "The result has the same data."],
  ["bin", "Test a Maelstrom program with faultline run --bin."],
  ["args", "Test a Maelstrom program with faultline run --bin."],
  ["nodes", "Use nodeCount. Only the nodes of a Maelstrom program can be named."],
  ["dryRun", "Use faultline run --dry-run."],
  ["initTimeout", "Set readyTimeout in the system's definition."],
]);

interface Definitions {
  readonly system: System;
  /** Null if the workload is given by its name. */
  readonly workload: Workload | null;
  readonly definedFaults: readonly Fault<string>[];
}

/** @throws UsageError listing each invalid option and what was expected. */
export async function requestOf(
  options: RunOptions,
): Promise<Definitions & { readonly flags: RunFlags }> {
  const { named, ...definitions } = await definitionsIn(options);
  assertKnown(RUN_OPTIONS, named);
  const { system } = definitions;
  return { ...definitions, flags: runFlagsOf({ ...named, system: system.name }, system) };
}

/** Takes the definitions out of the options. `named` has the options that a table describes, with names in their place. */
export async function definitionsIn(
  options: CodeOptions & Pick<RunOptions, "config" | "seed">,
): Promise<Definitions & { readonly named: Given }> {
  const { log: _, signal: __, system, ...others } = options;
  for (const [flag, hint] of FLAGS_ONLY)
    if (flag in others) throw new UsageError(`Unknown option '${flag}'`, { hint });
  if (system === undefined)
    throw new UsageError("The option 'system' is missing", {
      hint: 'Pass the result of defineSystem, or a name such as "raft-kv".',
    });
  const {
    config,
    faults,
    nemesis,
    seed = process.env[SEED_VARIABLE] || undefined,
    workload,
  } = others;
  const found = typeof system === "string" ? await findSystem({ system, config }, SYSTEMS) : system;
  const listed = listedFaults(faults === undefined ? nemesis : faults);
  const builtIn = listed.flatMap(({ custom, text }) => (custom ? [] : text)).join() || "none";
  const named = {
    ...others,
    seed,
    workload: typeof workload === "object" ? workload.name : workload,
    faults: typeof faults === "object" ? builtIn : faults,
    nemesis: typeof nemesis === "object" ? builtIn : nemesis,
  };
  const request = {
    named,
    system: found,
    workload: typeof workload === "object" ? workload : null,
    definedFaults: [],
  };
  const custom = [...new Set(listed.flatMap((it) => it.custom ?? []))];
  if (custom.length === 0) return request;
  const { endpointOf, system: tracked } = trackEndpoints(found);
  return {
    ...request,
    system: tracked,
    definedFaults: custom.map((definition) => ({
      ...faultOf(definition, endpointOf),
      aims: listed.flatMap((it) => (it.custom === definition ? parseFaultList(it.text) : [])),
    })),
  };
}

/** Each entry of the `faults` option in the syntax of the command line, with its definition if it is a custom fault. */
function listedFaults(
  faults: FaultList | undefined,
): readonly { text: string; custom: CustomFault | undefined }[] {
  if (typeof faults !== "object") return [];
  const listed = [faults].flat().map((entry) => {
    if (isCustom(entry)) return { text: entry.name, custom: entry };
    if (typeof entry === "string" || !isCustom(entry?.fault))
      return { text: faultText(entry as string | AimedFault) };
    return { text: faultText({ ...entry, fault: entry.fault.name }), custom: entry.fault };
  });
  // A custom fault wins over a built-in fault of the same name.
  const customOf = (text: string) =>
    listed.find(({ custom }) => custom?.name === text.split(":")[0])?.custom;
  return listed.map(({ custom, text }) => ({ text, custom: custom ?? customOf(text) }));
}

function isCustom(entry: unknown): entry is CustomFault {
  return (
    typeof entry === "object" &&
    entry !== null &&
    ("inject" in entry || "heal" in entry || "cure" in entry)
  );
}
