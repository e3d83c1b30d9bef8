// Turns a template into an episode: chooses among its alternatives, and samples its times.

import {
  type Episode,
  type EpisodeStep,
  PREVIOUS_NODE,
  SAME_NODE,
} from "../../core/faults/episodes.ts";
import type { FaultName } from "../../core/faults/faults.ts";
import type { IoSite } from "../../core/faults/io-sites.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Random } from "../../core/random.ts";
import type { Fault } from "../fault.ts";
import { takesOutLeader, targetSize } from "../targets.ts";

/** A range of more than a factor of ten is log-uniform, so that each order of magnitude is as likely. */
export type Span = readonly [low: number, high: number];

/** See `EpisodeStep`. By default, a step starts `with` its episode and its times are 0. */
export interface StepTemplate extends Partial<Pick<EpisodeStep, "awaits" | "start">> {
  /** Groups in order of preference. One fault is chosen from the first group that the run enables. */
  readonly faults: readonly (FaultName | readonly FaultName[])[];
  /** Likewise. Default: any target of the fault. */
  readonly targets?: readonly (string | readonly string[])[];
  /** In place of a target: the n-th of the disjoint minorities of the replicas, or all other replicas. */
  readonly minority?: number;
  readonly allButMinority?: number;
  /** The alternatives for each option. An empty text leaves the option out. */
  readonly options?: Readonly<Record<string, readonly string[]>>;
  /** Aims a crash point or a disk error at an I/O call that nodes were seen to make in this state. */
  readonly site?: "running" | "restart";
  readonly delay?: Span;
  /** A span is a number of writes. */
  readonly until?: string | Span;
  readonly duration?: Span;
  /** Default: the first step is required, and each other is used if the run enables it. */
  readonly use?: "required" | "half of the time";
}

export interface EpisodeTemplate extends Omit<Episode, "id" | "steps"> {
  readonly steps: readonly StepTemplate[];
  /** Whether clients should write as fast as they can. */
  readonly needsBurst?: true;
}

/** Templates by theme and id. */
export type Themes = Readonly<Record<string, Readonly<Record<string, EpisodeTemplate>>>>;

/** What the episodes of a run can use. */
export interface Setting {
  readonly faults: readonly Fault<string>[];
  /** The targets that a template may name. Default: the fault's `targets`. */
  readonly targetsOf?: (fault: Fault<string>) => readonly string[];
  /** At least three nodes, of which a majority should be able to serve. Default: there are none. */
  readonly replicas?: readonly NodeId[] | undefined;
  /** Whether crash points must only kill. */
  readonly keepsPower?: boolean;
  /** Whether a crash point chooses among the sites of its own run, which it is sure to reach. */
  readonly isSimulated?: boolean;
  readonly sites?: readonly IoSite[];
}

/** A hunt picks the option that it has tried least under this topic. A single run picks at random. */
export interface Chooser {
  readonly stream: Random;
  pick<T extends string | number | boolean>(topic: string, options: readonly T[]): T;
}

export function atRandom(stream: Random): Chooser {
  return {
    stream,
    pick: (_, options) => (options.length === 1 && options[0]) || stream.pick(options),
  };
}

export function isPossible({ steps }: Pick<EpisodeTemplate, "steps">, setting: Setting): boolean {
  return steps.every(
    (it, at) => (at > 0 && it.use !== "required") || faultsFor(it, setting).length > 0,
  );
}

export function draw(
  id: string,
  template: EpisodeTemplate,
  setting: Setting,
  chooser: Chooser,
): Episode {
  const { needsBurst: _, steps: templates, ...episode } = template;
  const steps: EpisodeStep[] = [];
  for (const [at, step] of templates.entries()) {
    // With the first fault in the topic, a hunt covers pairs of faults.
    const topic = `${id} ${at} ${steps[0]?.fault ?? ""}`;
    if (step.use === "half of the time" && chooser.pick(`without ${topic}`, [true, false]))
      continue;
    steps.push(...drawStep(topic, step, setting, chooser));
  }
  return { id, ...episode, steps };
}

/** Empty if the run does not enable the step. */
export function drawStep(
  topic: string,
  template: StepTemplate,
  setting: Setting,
  chooser: Chooser,
): readonly EpisodeStep[] {
  const { awaits, delay, duration, start = "with", until } = template;
  const { stream } = chooser;
  const faults = faultsFor(template, setting);
  if (faults.length === 0) return [];
  const fault = chooser.pick(topic, faults);
  const target =
    nodesOf(template, setting) ??
    chooser.pick(`target of ${fault} in ${topic}`, targetsFor(fault, template, setting));
  const operations = setting.faults.find(({ name }) => name === fault)?.operations;
  const options = operations
    ? { operation: chooser.pick(`operation in ${topic}`, operations) }
    : optionsOf(topic, template, setting, chooser);
  const deposes = typeof target === "string" && takesOutLeader(target);
  const step = {
    fault,
    target,
    ...(Object.keys(options).length > 0 && { options }),
    start,
    ...(awaits && { awaits }),
    delay: sample(delay, stream),
    ...(until && { until: typeof until === "string" ? until : Math.round(sample(until, stream)) }),
    duration: sample(duration, stream),
  };
  return [deposes && start === "with" && !until ? { ...step, outlastsFailover: true } : step];
}

function sample([low, high]: Span = [0, 0], stream: Random): number {
  const isWide = low > 0 && high > 10 * low;
  if (!isWide) return stream.between(Math.round(1_000 * low), Math.round(1_000 * high)) / 1_000;
  return Math.round(1_000 * low * (high / low) ** (stream.between(0, 1_000) / 1_000)) / 1_000;
}

function firstUsable<T extends string>(
  groups: readonly (T | readonly T[])[],
  isUsable: (option: T) => boolean,
): readonly T[] {
  const usable = groups.map((group) =>
    (typeof group === "string" ? [group] : group).filter(isUsable),
  );
  return usable.find(({ length }) => length > 0) ?? [];
}

function faultsFor(template: StepTemplate, setting: Setting): readonly FaultName[] {
  if (nodesOf(template, setting)?.length === 0) return [];
  if (namesSite(template, setting) && sitesFor(template, setting).length === 0) return [];
  const hasLeaders = setting.faults.some(({ targets }) => targets.some(takesOutLeader));
  if (template.options?.during?.includes("failover") && !hasLeaders) return [];
  return firstUsable(template.faults, (name) => targetsFor(name, template, setting).length > 0);
}

function targetsFor(
  name: FaultName,
  { targets }: StepTemplate,
  setting: Setting,
): readonly string[] {
  const fault = setting.faults.find((it) => it.name === name);
  if (fault === undefined || targets === undefined) return fault?.targets ?? [];
  const known = [...(setting.targetsOf?.(fault) ?? fault.targets), SAME_NODE, PREVIOUS_NODE];
  return firstUsable(targets, (it) => known.includes(it));
}

/** Null if the step has a target. */
function nodesOf({ allButMinority, minority }: StepTemplate, { replicas = [] }: Setting) {
  const n = minority ?? allButMinority;
  if (n === undefined) return null;
  const size = targetSize("minority", replicas.length);
  if ((n - 1) * size >= replicas.length) return [];
  const own = [...replicas, ...replicas].slice((n - 1) * size, n * size);
  return minority ? own : replicas.filter((node) => !own.includes(node));
}

function namesSite({ faults, site }: StepTemplate, { isSimulated }: Setting): boolean {
  return site !== undefined && !(isSimulated && faults[0] === "crash-point");
}

/** A call that a running node made only a few times would probably not come within an episode. A disk error waits under a burst and with maintenance. */
function sitesFor(
  { faults, site = "running" }: StepTemplate,
  { sites = [] }: Setting,
): readonly IoSite[] {
  const least = site === "running" && faults[0] !== "disk-error" ? 12 : 1;
  // Linux adds this suffix to a file that was removed while it was open. A crash there loses nothing.
  return sites.filter(({ calls, file }) => calls[site] >= least && !file.endsWith(" (deleted)"));
}

/** Data is at risk before its sync, and a rename commits whatever was written before it. */
function optionsOf(topic: string, template: StepTemplate, setting: Setting, chooser: Chooser) {
  const sites = namesSite(template, setting) ? sitesFor(template, setting) : [];
  const names = sites.map(({ call, file }) => `${call} ${file}`);
  const name = sites.length > 0 ? chooser.pick(`site of ${topic}`, names) : "";
  const site = sites[names.indexOf(name)];
  const options = {
    ...template.options,
    ...(template.faults[0] === "crash-point" && setting.keepsPower && { by: ["kill"] }),
    ...(site && {
      file: [site.file],
      ...(template.faults[0] === "disk-error"
        ? { call: [site.call] }
        : { at: [`${site.call === "rename" ? "after" : "before"}-${site.call}`] }),
    }),
  };
  const chosen = Object.entries(options).map(
    ([key, values]) => [key, chooser.pick(`${key} of ${topic} ${name}`, values)] as const,
  );
  return Object.fromEntries(chosen.filter(([, value]) => value !== ""));
}
