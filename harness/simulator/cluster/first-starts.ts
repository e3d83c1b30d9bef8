import { lostDataLines } from "../../core/faults/lost-data.ts";
import type { FirstStart } from "../../core/history/notes.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { sleep } from "../../core/time/waiting.ts";
import { SteppedNode } from "../stepper/stepped-node.ts";
import { ENDINGS, end, type ServiceTarget, type SteppedTarget } from "./service-faults.ts";
import { crashAt } from "./stepped-faults.ts";

type Crashes = NonNullable<Plan["firstStartCrashes"]>;

/** A node may give up while the node that it joins is down. An operator would start it again. */
const RETRIES = 2;
const RETRY_MS = 1_000;

/** Starts the nodes of a new cluster, and crashes one of them on the way if the plan says so. */
export class FirstStarts {
  /** Null until a crash. */
  note: FirstStart | null = null;
  readonly #crashes: Crashes | undefined;

  constructor(crashes: Crashes | undefined) {
    this.#crashes = crashes;
  }

  /** Returns null, or what went wrong. */
  start(target: ServiceTarget): Promise<string | null> {
    return this.#crashes ? this.#startWith(this.#crashes, target) : target.start();
  }

  async #startWith(crashes: Crashes, target: ServiceTarget): Promise<string | null> {
    const { clock, id, node, start } = target;
    const isVictim = id === crashes.node && node instanceof SteppedNode;
    let problem = await (isVictim ? this.#crash(crashes, { ...target, node }) : start());
    for (let retry = 0; retry < RETRIES && problem !== null && this.note; retry++) {
      end(target, ENDINGS.kill);
      await sleep(clock, RETRY_MS);
      problem = await start();
    }
    if (problem !== null && this.note && !node.output.refusal)
      this.note = { failure: { node: id, error: `${id} did not start: ${problem}` }, ...this.note };
    return problem;
  }

  /** Returns the result of the first start that reaches no point. */
  async #crash({ by, node, points }: Crashes, target: SteppedTarget): Promise<string | null> {
    let started = Promise.resolve<string | null>(null);
    const start = (): Promise<string | null> => {
      started = target.start();
      return started;
    };
    const crash = { kind: "crash-point", by, points, startsNode: true, withinMs: 0 } as const;
    const { evidence, holds } = await crashAt({ ...target, start }, crash);
    const reached = points.find(({ at, file }) => at === evidence?.at && file === evidence.file);
    if (!holds || !reached) return started;
    const text = `${ENDINGS[by].how} ${reached.at.split("-")[0]} ${evidence?.call}`;
    this.note = {
      ...this.note,
      node,
      crashes: [...(this.note?.crashes ?? []), { text, losses: lostDataLines(evidence) }],
    };
    return this.#crash({ by, node, points: points.filter((it) => it !== reached) }, target);
  }
}
