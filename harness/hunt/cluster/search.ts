// Chooses the runs of a cluster's hunt, and learns from them. It starts no node, and knows no server and no bug.

import { ranges, writeOnce } from "../../../workloads/registry.ts";
import type { Capabilities } from "../../cluster/cluster.ts";
import type { FaultName } from "../../core/faults/faults.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { random } from "../../core/random.ts";
import { hasCodeSites } from "../../simulator/engines.ts";
import { traitsOf } from "../../system/node-traits.ts";
import { commandToReplay } from "../replay/command-to-replay.ts";
import { Choices } from "./choices.ts";
import { needsSpares, type Outline, withClients } from "./clients.ts";
import type { ClusterHunt } from "./cluster-request.ts";
import { learnFrom } from "./feedback.ts";
import type { RunKind } from "./kinds.ts";
import {
  inTurn,
  LEAST_SCALE,
  type LoadSituation,
  mainWorkload,
  nextScale,
  nextTableScale,
} from "./loads.ts";
import type { Observation } from "./observe.ts";
import type { PlannedPhase } from "./phases.ts";
import { withRaces } from "./races.ts";
import { chooseCluster, hasLimits, usualPlan, workloadsOf } from "./search-space.ts";
import { countWork, nextKind } from "./shares.ts";
import { simulated } from "./simulated-plan.ts";
import type { Knowledge } from "./store.ts";
import { type TimeLeft, Timetable } from "./timetable.ts";
import { TRIED } from "./untried.ts";

export interface PlannedRun {
  readonly plan: Plan;
  readonly phases: readonly PlannedPhase[];
  /** Whether it is the first of this hunt. */
  readonly isFirst: boolean;
  /** These two are only for a simulated run. */
  readonly kind?: RunKind;
  readonly endsAtFailure?: boolean;
}

export class Search {
  readonly workloads: readonly string[];
  readonly isAudited: boolean;
  /** The faults that are possible in some run. */
  readonly faults: Set<FaultName>;
  /** The number of behaviors that no earlier hunt had reached, over time. */
  readonly curve: { readonly atMs: number; readonly total: number }[] = [];
  /** Whether a run has had a failure, known or new. It would end most runs early, and so hide the others. */
  hasFailed = false;
  readonly #hunt: ClusterHunt;
  readonly #capabilities: Capabilities;
  readonly #knowledge: Knowledge;
  readonly #timetable: Timetable;
  readonly #usual: Plan;
  readonly #firstSeed: number;
  readonly #firstNewSeed: number;
  /** A start script can hide a program, so a run may be the first to see its sites. */
  #hasSites: boolean;
  #count = 0;
  #scale = 1;
  #tableScale = 1;

  constructor(hunt: ClusterHunt, capabilities: Capabilities, knowledge: Knowledge) {
    this.#timetable = new Timetable(hunt, knowledge);
    this.#hunt = hunt;
    this.#capabilities = capabilities;
    this.#knowledge = knowledge;
    this.#firstSeed = hunt.run.seed ?? knowledge.nextSeed;
    this.#firstNewSeed = knowledge.nextSeed;
    const usual = usualPlan(hunt, capabilities);
    this.#usual = usual;
    this.#hasSites = usual.driver === "sim" && hasCodeSites(hunt.subject.system, usual.settings);
    const { audited, workloads } = workloadsOf(hunt, usual);
    this.workloads = [...new Set([...workloads, audited].flatMap((it) => it?.name ?? []))];
    this.isAudited = audited !== undefined;
    this.faults = new Set(usual.faults);
    // A fault that the user named must take effect in this hunt.
    if (!usual.optionalFaults)
      for (const fault of usual.faults) delete knowledge.choices[`${TRIED}: ${fault}`];
  }

  /** The faults that the next run leaves out, because a cluster got stuck after them. */
  get restingFaults(): readonly FaultName[] {
    const used = this.#timetable.resting.without([...this.faults]);
    return [...this.faults].filter((it) => !used.includes(it));
  }

  next(time: TimeLeft): PlannedRun {
    const { commandFor, run } = this.#hunt;
    const isFirst = this.#count === 0;
    const seed = this.#firstSeed + this.#count++;
    this.#knowledge.nextSeed = Math.max(this.#knowledge.nextSeed, seed + 1);
    const outline = this.#outlineOf(seed);
    const { base, kind, main } = outline;
    for (const fault of base.faults) this.faults.add(fault);
    const filled = this.#timetable.fill(base, { kind, mainWorkload: main.name }, time, isFirst);
    const { phases, plan } = this.#withLoad(outline, filled);
    const reproduce = commandFor?.(seed) ?? commandToReplay(plan, run.out);
    const endsAtFailure = phases[0]?.endsRun === true && !this.hasFailed;
    return { isFirst, phases, plan: { ...plan, reproduce }, ...(kind && { kind, endsAtFailure }) };
  }

  #kindOf(choices: Choices): RunKind | null {
    const usual = this.#usual;
    if (usual.driver !== "sim") return null;
    const canStall = this.#hasSites && !usual.binary && !hasLimits(usual);
    const kinds = this.#timetable
      .possibleKinds(usual, choices)
      .filter(({ load }) => load !== "steady" || canStall)
      .filter(({ load }) => load !== "emptying" || this.workloads.includes(ranges.name));
    return nextKind(kinds, this.#hunt, usual, choices, this.workloads.includes(writeOnce.name));
  }

  #outlineOf(seed: number): Outline {
    const hunt = this.#hunt;
    const { system } = hunt.subject;
    const choices = new Choices(this.#knowledge.choices, random(seed, "search", "run"));
    const kind = this.#kindOf(choices);
    const cluster = chooseCluster(
      hunt,
      choices,
      kind ?? { name: "real runs", size: this.#knowledge.runs > 0 ? "any" : "usual" },
    );
    const sized = usualPlan(hunt, this.#capabilities, cluster);
    // Maelstrom's default rate is too low for a search.
    const rate = sized.binary ? 50 : sized.rate;
    const loads: LoadSituation = {
      ...workloadsOf(hunt, sized),
      choices,
      nodeCount: traitsOf(system).clientNodes(sized.nodes).length,
      scale: this.#scale,
      tableScale: sized.driver === "sim" ? LEAST_SCALE : this.#tableScale,
      isSimulated: sized.driver === "sim",
      rate: Math.min(rate, Math.ceil(this.#scale * rate)),
      shapes: system.loadShapes ?? [],
      allowsSpares: this.#scale === 1 && needsSpares(hunt, sized),
    };
    // If workloads cannot share a run, the audited one takes turns with the others.
    const isAuditsTurn =
      !mayShare(hunt, sized) && loads.audited && (hunt.run.audit || choices.share("audit", 0.5));
    const own =
      (kind?.load === "emptying" && loads.workloads.find((it) => it === ranges)) ||
      (kind?.load === "steady" && inTurn(loads, `workload of ${kind.name}`, loads.workloads));
    const main =
      own ||
      (isAuditsTurn && loads.audited) ||
      mainWorkload(loads, mayShare(hunt, sized), kind?.lag && kind.name);
    const isAlone = Boolean(own) || main.keys === undefined || !mayShare(hunt, sized);
    const audited = isAlone && main !== loads.audited ? undefined : loads.audited;
    const flags = {
      ...cluster,
      seed,
      workload: (audited ?? main).name,
      audit: audited !== undefined,
    };
    const base = usualPlan(hunt, this.#capabilities, flags);
    const failoverMs = this.#timetable.measuredFailoverMs(base);
    return { base, failoverMs, hunt, isAlone, kind, loads, main };
  }

  #withLoad(outline: Outline, { faulty, phases }: ReturnType<Timetable["fill"]>) {
    const { kind, loads, main } = outline;
    if (kind === null) return withClients(outline, faulty, phases);
    if (kind.load !== "steady")
      return withClients(outline, simulated(faulty, kind, outline, this.#knowledge), phases);
    const plan = withRaces(faulty, kind, this.#hunt, loads.choices);
    const whole = { untilMs: plan.timeLimitMs, workloads: [main.name] };
    return { plan, phases: phases.map((it) => ({ ...it, ...whole })) };
  }

  /** @param nowMs the time since the start of the hunt. */
  learn(run: PlannedRun, observation: Observation, nowMs: number): void {
    this.#hasSites ||= observation.stalls !== undefined;
    if (run.kind) countWork(run.kind, observation, new Choices(this.#knowledge.choices, random(0)));
    // Stalls distort the pace of the system, and may be why an episode reached something new.
    if (run.plan.stepper?.sites?.stalls) return;
    // Faults that the user has timed may be meant to stop most requests, and a hunt without faults aims for conflicts.
    if (run.plan.phases && run.plan.faults.length > 0 && this.#hunt.fixed.rate === undefined)
      this.#scale = nextScale(this.#scale, observation);
    this.#tableScale = nextTableScale(this.#tableScale, run.plan, observation);
    this.#timetable.learn(run.plan, observation);
    for (const atMs of learnFrom(this.#knowledge, run, observation))
      this.curve.push({
        atMs: Math.max(
          this.curve.at(-1)?.atMs ?? 0,
          Math.min(nowMs, nowMs - observation.workMs + atMs),
        ),
        total: this.curve.length + 1,
      });
  }

  /** Gives the choices of a run that taught nothing another turn. The next hunt starts with a discarded seed. */
  abandon({ phases, plan }: PlannedRun, isDiscarded = false): void {
    if (isDiscarded && plan.seed >= this.#firstNewSeed)
      this.#knowledge.nextSeed = Math.min(this.#knowledge.nextSeed, plan.seed);
    for (const choices of phases.flatMap((it) => it.choices)) choices.retry(1);
  }
}

/** A given total of clients, operations or keys cannot be spread over groups that come and go. */
function mayShare({ fixed }: ClusterHunt, plan: Plan): boolean {
  return (fixed.rate ?? fixed.concurrency ?? fixed.keyCount) === undefined && !hasLimits(plan);
}
