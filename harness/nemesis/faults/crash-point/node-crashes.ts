import type { Cluster, Verification } from "../../../cluster/cluster.ts";
import { evidenceByNode, readEvidence } from "../../../core/faults/evidence.ts";
import type { CrashPoint, InjectionOf } from "../../../core/faults/fault-types.ts";
import type { FaultRecord } from "../../../core/faults/faults.ts";
import { DISK_CALLS } from "../../../core/faults/io-sites.ts";
import type { NodeId } from "../../../core/ids.ts";
import { deriveSeed, random, type Seed } from "../../../core/random.ts";
import type { Clock } from "../../../core/time/clock.ts";
import { membersOf } from "../../../core/values/json.ts";
import type { NemesisContext } from "../../fault.ts";
import {
  type Aim,
  type CrashOptions,
  pointsOf,
  reachedSchema,
  secondAimOf,
} from "./crash-options.ts";
import { CrashTours, sitesIn } from "./crash-tours.ts";

type Crash = Omit<InjectionOf<"crash-point">, "kind" | "points">;

/** How long a recovery may go on in the background after the node is ready. */
const RECOVERY_MS = 500;
/** After this share of the wait, a running node crashes at any call. */
const PATIENCE = 2 / 3;

/** Chooses the points of one node's crash, and crashes the node again in its recovery. */
export class NodeCrashes {
  readonly #cluster: Cluster;
  readonly #tours: CrashTours;
  readonly #clock: Clock;
  /** The restarts that failed between two crashes. A later one may work, which must not hide them. */
  readonly #failedStarts = new Map<NodeId, Verification>();

  constructor({ cluster, crashTours = new CrashTours() }: NemesisContext, clock: Clock) {
    this.#tours = crashTours;
    this.#clock = clock;
    this.#cluster = cluster;
  }

  async crash(
    node: NodeId,
    seed: Seed,
    options: CrashOptions,
    crash: Crash,
  ): Promise<Verification> {
    const first = await this.#crashAt(node, seed, options, crash);
    const aim = secondAimOf(options);
    if (aim === null || !first.holds) return first;
    const { by } = options;
    const { processes } = this.#cluster;
    const recovery = { by, startsNode: true, withinMs: RECOVERY_MS };
    const second = await this.#crashAt(node, deriveSeed(seed, "again"), aim, recovery);
    if (second.holds) return { ...first, evidence: both(first, second) };
    if (processes.state(node) === "down") {
      if (second.unsupported === undefined) this.#failedStarts.set(node, second);
      return first;
    }
    // The recovery is over, and the fault leaves its node down.
    const last = await (by === "kill" ? processes.kill(node) : processes.losePower(node));
    return { holds: last.holds, evidence: both(first, last) };
  }

  takeFailedStart(node: NodeId): Verification | undefined {
    const failed = this.#failedStarts.get(node);
    this.#failedStarts.delete(node);
    return failed;
  }

  /** A tour depends on the earlier crashes. With its points in the record, a schedule can do without them. */
  withReachedPoints(record: FaultRecord): FaultRecord {
    const [node, ...others] = evidenceByNode(record).map((it) => it.node);
    const evidence = membersOf(membersOf(record.evidence)[node ?? ""]);
    const first = reachedSchema.safeParse(evidence).data;
    if (
      !this.#cluster.isStepped ||
      !first ||
      others.length > 0 ||
      !record.effect ||
      !("nodes" in record.effect)
    )
      return record;
    const second = reachedSchema.safeParse(evidence.again).data;
    const options = {
      ...record.effect.options,
      at: first.at,
      nth: `${first.nth}`,
      ...(first.file && { file: first.file }),
      ...(second && { again: second.at, againNth: `${second.nth}` }),
      ...(second?.file && { againFile: second.file }),
    };
    return { ...record, effect: { ...record.effect, options } };
  }

  async #crashAt(node: NodeId, seed: Seed, aim: Aim, crash: Crash): Promise<Verification> {
    const { isStepped, nodeFaults } = this.#cluster;
    const inject = (points: readonly CrashPoint[]) =>
      nodeFaults.inject(node, { kind: "crash-point", points, ...crash });
    if (!isStepped || (aim.at ?? aim.nth ?? aim.file) !== undefined)
      return inject(pointsOf(aim, seed));
    const { startsNode, withinMs } = crash;
    const stream = random(seed, "site");
    const phase = startsNode ? "starting" : "running";
    const tour = this.#tours[phase];
    const sites = () => this.#cluster.ioSites?.() ?? [];
    const points = tour.next(
      sitesIn(
        phase,
        sites().filter(({ nodes }) => nodes.includes(node)),
      ),
      stream,
      startsNode ? 0 : this.#tours.headStartMs,
    );
    const anyCall = DISK_CALLS.map((call) => ({
      at: `before-${call}` as const,
      nth: 1,
      afterMs: PATIENCE * withinMs,
    }));
    const crashed = await inject(
      startsNode && points.length > 0 ? points : [...points, ...anyCall],
    );
    tour.record(points, reachedSchema.safeParse(crashed.evidence).data);
    this.#tours.onCrashed(sites(), this.#clock.now());
    return crashed;
  }
}

/** The checkers read the losses of both crashes from the first level. */
function both(first: Verification, second: Verification): NonNullable<Verification["evidence"]> {
  const [a, b] = [readEvidence(first.evidence), readEvidence(second.evidence)];
  return {
    ...first.evidence,
    again: second.evidence,
    ...(b.lostWrites && {
      lostWrites: (a.lostWrites ?? 0) + b.lostWrites,
      oldestLostMs: Math.max(a.oldestLostMs ?? 0, b.oldestLostMs ?? 0),
    }),
  };
}
