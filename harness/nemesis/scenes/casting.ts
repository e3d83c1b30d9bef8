import type { FaultName } from "../../core/faults.ts";
import { type Random, random, type Seed } from "../../core/random.ts";
import { AMONG_EQUALS } from "./among-equals.ts";
import { AROUND_LEADERS } from "./around-leaders.ts";
import type { Part, Scene, Span } from "./scene.ts";
import { AMONG_REPLICAS, AMONG_SHARDS } from "./with-power-loss.ts";

/** One fault, put in place once and healed. */
export interface Stroke {
  readonly fault: FaultName;
  readonly target: string;
  /** Since its scene began. */
  readonly afterMs: number;
  readonly lastsMs: number;
}

/** A fault that scenes may have. */
export interface SceneFault {
  readonly name: FaultName;
  readonly targets: readonly string[];
}

export interface Casting {
  readonly seed: Seed;
  readonly intervalMs: number;
  readonly faults: readonly SceneFault[];
  /** How often each was seen in place so far. */
  readonly seen: ReadonlyMap<FaultName, number>;
  /** Those under which some kind of operation has never succeeded yet. */
  readonly unserved: ReadonlySet<FaultName>;
  /** Until the last fault has to be healed. */
  readonly leftMs: number;
  /** The longest that a scene took so far: where nodes start slowly, there is room for fewer. */
  readonly sceneMs: number;
  /** Whether not all nodes are members, or not always: a minority of all may then be too many. */
  readonly membersChange: boolean;
  /** Whether nodes are known to come back slowly: there is room for few scenes, and those come first that can be survived. */
  readonly isSlow: boolean;
  /** Whether transactions span nodes of which each has data that no other has. */
  readonly isSharded: boolean;
}

const USUAL_INTERVAL_MS = 5_000;
const LED: readonly string[] = ["leaders", "leader", "leader-minority"];

/** The n-th scene of a run. */
export function sceneOf(given: Casting, n: number): readonly Stroke[] {
  const stream = random(given.seed, "scene", n);
  const sceneMs = Math.max(GENTLE_SCENE_MS * scaleOf(given), given.sceneMs);
  const casting = {
    ...given,
    faults: given.faults.filter((fault) => isTime(fault, given, sceneMs)),
  };
  const unserved = casting.faults.filter(({ name }) => casting.unserved.has(name));
  const gentle = gentleScenesFor(given.unserved);
  if (gentle > 0 && (casting.isSlow || (gentle + 1) * sceneMs > casting.leftMs))
    return gentleScene(casting, unserved, stream);
  const scenes = scenesFor(given);
  const hasOthers = given.faults.some(
    ({ name }) => !scenes.flat().some(({ faults }) => faults.includes(name)),
  );
  // Kinds that no scene knows get every second one.
  if (hasOthers && n % 2 === 1) return drawnScene(casting, stream);
  const possible = scenes.filter(([lead]) => lead && faultFor(lead, casting));
  const scene =
    possible[hasOthers ? n / 2 : n] ??
    (possible.length > 0 && stream.chance(3, 4) && stream.pick(possible));
  if (scene) return strokesOf(scene, casting, stream);
  return drawnScene(casting, stream);
}

function scenesFor(casting: Casting): readonly Scene[] {
  if (hasLeaders(casting)) return AROUND_LEADERS;
  const losesPower = casting.faults.some(({ name }) => name === "power-loss");
  if (!losesPower) return AMONG_EQUALS;
  return casting.isSharded ? AMONG_SHARDS : AMONG_REPLICAS;
}

function hasLeaders({ faults }: Casting): boolean {
  return faults.some(({ targets }) => LED.some((it) => targets.includes(it)));
}

/** Nodes that never come back are missed by all that follows: this comes when the rest has been survived, or at the very end. */
function isTime({ name }: SceneFault, { leftMs, unserved }: Casting, sceneMs: number): boolean {
  return name !== "corruption" || unserved.size <= 1 || leftMs <= 1.2 * sceneMs;
}

/** With its rest, at least: so long before the end it is made sure that clients are served under each kind of fault. */
const GENTLE_SCENE_MS = 1_800;
/** Under the first of them that a fault has, hardly anybody is kept from work. */
const GENTLE_TARGETS: readonly string[] = ["followers", "link", "one", "minority"];
const GENTLEST_TARGETS: readonly string[] = ["link", "one", "followers", "minority"];
/** So long nodes may take to come back, in containers on a busy machine: a fault that was to hit all would be the last. */
const LONG_RESTART_MS = 8_000;
/** These leave all nodes to the cluster, and may come beside one that does not. */
const DISTURBING: readonly FaultName[] = ["packet", "clog", "bandwidth", "cpu", "clock"];

/** How many it takes until each has been served: two kinds may come at once, where one of them leaves all nodes to the cluster. */
function gentleScenesFor(unserved: ReadonlySet<FaultName>): number {
  const disturbing = [...unserved].filter((name) => DISTURBING.includes(name)).length;
  return Math.max(disturbing, unserved.size - disturbing);
}

function gentleScene(
  casting: Casting,
  unserved: readonly SceneFault[],
  stream: Random,
): readonly Stroke[] {
  const inOrder = leastSeenFirst(casting, unserved, stream);
  const disturbing = inOrder.find(({ name }) => DISTURBING.includes(name));
  const others = inOrder.filter(({ name }) => !DISTURBING.includes(name));
  // A slow restart may take the rest of the run.
  const taking = others.find(({ name }) => !(casting.isSlow && name === "kill")) ?? others[0];
  return [taking, disturbing].flatMap((fault) => {
    if (fault === undefined) return [];
    return {
      fault: fault.name,
      target: gentleTarget(fault, casting, stream),
      afterMs: 0,
      lastsMs: msOf([500, 800], casting, stream),
    };
  });
}

/** It took too many nodes twice already, or there may be no further chance to see it survived. */
function mustBeServed({ name }: SceneFault, { leftMs, seen, unserved }: Casting): boolean {
  return unserved.has(name) && (leftMs < LONG_RESTART_MS || (seen.get(name) ?? 0) >= 2);
}

function gentleTarget({ targets }: SceneFault, casting: Casting, stream: Random): string {
  const gentle = casting.membersChange || !hasLeaders(casting) ? GENTLEST_TARGETS : GENTLE_TARGETS;
  return gentle.find((it) => targets.includes(it)) ?? stream.pick(targets);
}

/** One kind, and every other time a second one before it is over. */
function drawnScene(casting: Casting, stream: Random): readonly Stroke[] {
  const [first, second] = leastSeenFirst(casting, casting.faults, stream);
  const drawn = (fault: SceneFault, after: Span, lasts: Span): Stroke => ({
    fault: fault.name,
    target: mustBeServed(fault, casting)
      ? gentleTarget(fault, casting, stream)
      : stream.pick(fault.targets),
    afterMs: msOf(after, casting, stream),
    lastsMs: msOf(lasts, casting, stream),
  });
  if (first === undefined) return [];
  const lead = drawn(first, [0, 0], [600, 1_400]);
  if (second === undefined || stream.chance(1, 2)) return [lead];
  return [lead, drawn(second, [100, 900], [100, 1_000])];
}

function leastSeenFirst(
  { seen }: Casting,
  faults: readonly SceneFault[],
  stream: Random,
): readonly SceneFault[] {
  const countOf = ({ name }: SceneFault): number => seen.get(name) ?? 0;
  return stream.shuffle(faults).toSorted((a, b) => countOf(a) - countOf(b));
}

function msOf([low, high]: Span, casting: Casting, stream: Random): number {
  return Math.round(stream.between(low, high) * scaleOf(casting));
}

function scaleOf({ intervalMs }: Casting): number {
  return intervalMs / USUAL_INTERVAL_MS;
}

function faultFor({ faults, targets }: Part, casting: Casting): SceneFault | undefined {
  return faults
    .map((name) => casting.faults.find((fault) => fault.name === name))
    .find((fault) => fault && targets.flat().some((target) => fault.targets.includes(target)));
}

/** What one part does to all counts for those after it. */
function strokesOf(scene: Scene, casting: Casting, stream: Random): readonly Stroke[] {
  const seen = new Map(casting.seen);
  return scene.flatMap((part) => {
    const strokes = strokeFor(part, { ...casting, seen }, stream);
    for (const { fault } of strokes) seen.set(fault, (seen.get(fault) ?? 0) + 1);
    return strokes;
  });
}

function strokeFor(part: Part, casting: Casting, stream: Random): readonly Stroke[] {
  const fault = faultFor(part, casting);
  if (fault === undefined) return [];
  const groups = part.targets.map((group) => group.filter((it) => fault.targets.includes(it)));
  const group = groups.find((own) => own.length > 0) ?? [];
  return [
    {
      fault: fault.name,
      target: mustBeServed(fault, casting)
        ? gentleTarget(fault, casting, stream)
        : stream.pick(group),
      afterMs: msOf(part.after, casting, stream),
      lastsMs: msOf(part.lasts, casting, stream),
    },
  ];
}
