import { assertNever } from "../../core/assert.ts";
import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import type { Random } from "../../core/random.ts";
import type { GeneratorEvent } from "../../generator/generator.ts";
import { MAX_CURE_ATTEMPTS, outcomeOf } from "../schedule/lane.ts";
import { type CampaignOptions, failoverNs, partOfIntervalNs } from "./campaign-options.ts";
import type { Stroke } from "./casting.ts";
import type { Played, Status } from "./played.ts";
import type { Service } from "./service.ts";

/** Fractions of an interval. */
const RETRY = 0.03;
/** For so much longer a fault stays that somebody could be served under, while nobody was; an election may take as long. */
const LONGER = 0.25;

const MOST_TRIES = 4;
const TAKING_ALL: readonly string[] = ["all", "majority"];
const PATIENCE_NS = 100 * NS_PER_MS;
/** Within so long it is on the disks of all that it concerns, most often. */
const MOST_LAG_US = 4_000;

/** When the next thing is to be done about a stroke; null: nothing before its lane has answered. */
export function dueOf({ status, stroke }: Played, service: Service): TimeNs | null {
  switch (status.kind) {
    case "due":
      return status.awaitsClient ? status.atNs + PATIENCE_NS : status.atNs;
    case "stop-due":
      return status.atNs;
    case "in-place":
      return service.isServedUnder(stroke.fault) ? status.untilNs : status.latestNs;
    case "starting":
    case "stopping":
    case "over":
      return null;
    default:
      return assertNever(status);
  }
}

/** Once its lane was asked for what was due. */
export function afterAsking(status: Status): Status {
  if (status.kind === "due") return { kind: "starting", tries: status.tries };
  return { kind: "stopping", attempt: status.kind === "stop-due" ? status.attempt : 1 };
}

/** Once its lane has answered: what found nobody to hit, or did not heal, is tried again soon. */
export function afterAnswer(
  { stroke, status }: Played,
  answer: GeneratorEvent,
  options: CampaignOptions,
): Status {
  const outcome = outcomeOf(answer);
  const soonNs = answer.time + partOfIntervalNs(options, RETRY);
  if (status.kind === "starting") {
    if (outcome !== "skipped") return inPlaceSince(answer.time, stroke, options);
    const tries = status.tries + 1;
    return tries < MOST_TRIES
      ? { kind: "due", atNs: soonNs, tries, awaitsClient: false }
      : { kind: "over" };
  }
  const attempt = status.kind === "stopping" ? status.attempt : 1;
  if (outcome === "healed" || attempt >= MAX_CURE_ATTEMPTS) return { kind: "over" };
  return { kind: "stop-due", atNs: soonNs, attempt: attempt + 1 };
}

function inPlaceSince(nowNs: TimeNs, stroke: Stroke, options: CampaignOptions): Status {
  const untilNs = nowNs + stroke.lastsMs * NS_PER_MS;
  const longerNs = Math.max(partOfIntervalNs(options, LONGER), failoverNs(options));
  return { kind: "in-place", untilNs, latestNs: untilNs + (isServable(stroke) ? longerNs : 0) };
}

/** Under faults of single nodes, nobody is served when they have hit too many. */
function isServable({ fault, target }: Stroke): boolean {
  return fault === "partition" || !TAKING_ALL.includes(target);
}

export function awaitsClient({ status }: Played, nowNs: TimeNs): boolean {
  return status.kind === "due" && status.awaitsClient && status.atNs <= nowNs;
}

/** Once the write that it waited for was acknowledged. */
export function afterAcknowledgement(nowNs: TimeNs, stream: Random): Status {
  const atNs = nowNs + 1_000 * stream.below(MOST_LAG_US);
  return { kind: "due", atNs, tries: 0, awaitsClient: false };
}
