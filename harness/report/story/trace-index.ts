import type { Frame, MessageSent, Trace, TraceEvent } from "../../core/history/trace.ts";
import { eventsById } from "../causal/event-text.ts";
import type { Remark } from "./step.ts";

/** A line of the user that leads to more kinds of events than this only starts a package, or wraps it. */
const MAX_SITES_OF_A_CALL = 2;
/** With more than this, the line starts a whole application. */
const MIN_SITES_OF_A_LAUNCHER = 30;
const SITE_CHARS = 40;
/** Packages that only execute their caller's decisions: file helpers, drivers, ORMs, routers and control flow. */
const CARRIERS = new RegExp(
  `^(?:${[
    "graceful-fs|fs-extra|jsonfile|universalify|mkdirp|readable-stream",
    "pg|pg-(?:pool|protocol|promise)|postgres|ioredis|redis|@redis/.*|ws|axios|follow-redirects",
    "typeorm|knex|sequelize|kysely|drizzle-orm|@mikro-orm/.*|@prisma/.*|tarn",
    "express|router|body-parser|raw-body|compression|on-headers|koa.*|fastify|graphql|@nestjs/.*",
    "async|async-mutex|bluebird|lodash|rxjs|tslib|standard-as-callback",
  ].join("|")})$`,
);

/** Looks up what belongs together in the trace of Node.js programs. */
export class TraceIndex {
  readonly byId: ReadonlyMap<number, TraceEvent>;
  /** By the ID of the request. */
  readonly responses = new Map<number, MessageSent>();
  /** When each message was read, by its ID. */
  readonly readAtUs = new Map<number, number>();
  /** The nodes to which each node sends anything but responses. */
  readonly receivers = new Map<string, Set<string>>();
  /** The types of the requests that got a response at least once. */
  readonly answeredTypes = new Set<string>();
  readonly endUs: number;
  readonly #frames: readonly Frame[];
  readonly #sitesByFrame = new Map<number, Set<string>>();
  readonly #fileStacks = new Set<readonly number[] | undefined>();

  constructor(trace: Trace) {
    this.byId = eventsById(trace);
    this.endUs = trace.events.at(-1)?.atUs ?? 0;
    this.#frames = trace.frames ?? [];
    for (const event of trace.events) {
      if (event.kind === "received" && event.sent !== null)
        this.readAtUs.set(event.sent, event.atUs);
      if (event.kind !== "sent" && event.kind !== "local") continue;
      if (event.kind === "sent")
        for (const id of event.answers ?? []) this.responses.set(id, event);
      else if (event.of !== "file") continue;
      if (event.kind === "sent" && !event.answers)
        this.receivers.set(event.lane, (this.receivers.get(event.lane) ?? new Set()).add(event.to));
      if (event.kind === "local") this.#fileStacks.add(event.stack);
      const site = siteOf(event);
      for (const frame of event.stack ?? [])
        this.#sitesByFrame.set(frame, (this.#sitesByFrame.get(frame) ?? new Set()).add(site));
    }
    for (const event of trace.events)
      if (event.kind === "sent" && this.responses.has(event.id)) this.answeredTypes.add(event.type);
  }

  /** The event at the start of the chain of requests that led to `event`. That is `event` itself for background work. */
  rootOf(event: TraceEvent): TraceEvent {
    let root = event;
    for (let at = this.byId.get(root.request ?? -1); at; at = this.byId.get(at.request ?? -1))
      root = at;
    return root;
  }

  /**
   * Picks the lines that say most about an event. A helper that sends every query says little, so these are the innermost
   * lines that lead to the fewest kinds of events.
   * @param withPackage whether to name a package's line even if the user's line is the whole story.
   */
  codeOf(numbers: readonly number[] = [], withPackage = false): Omit<Remark, "text"> {
    const all = numbers.flatMap((number) => {
      const frame = this.#frames[number];
      return frame ? [{ frame, sites: this.#sitesByFrame.get(number)?.size ?? 0 }] : [];
    });
    const best = (some: typeof all) => some.toSorted((a, b) => a.sites - b.sites)[0];
    const ownAt = all.findIndex(({ frame }) => !frame.isInPackage);
    const own = best(all.filter(({ frame }) => !frame.isInPackage));
    const inPackages = ownAt === -1 ? all : all.slice(0, ownAt);
    const callers = inPackages.filter(({ frame }) => !CARRIERS.test(packageOf(frame) ?? ""));
    // A missing sync or an unsafe write is a fault of the function that writes the file.
    const deciding = this.#fileStacks.has(numbers) ? callers.slice(0, 1) : callers;
    const called = packageOf(inPackages.at(-1)?.frame);
    const inner =
      best(deciding) ?? best(inPackages.filter(({ frame }) => packageOf(frame) === called));
    const isLauncher = inner !== undefined && (own?.sites ?? 0) > MIN_SITES_OF_A_LAUNCHER;
    const isEnough = !withPackage && own !== undefined && own.sites <= MAX_SITES_OF_A_CALL;
    const frames = [isLauncher ? undefined : own, isEnough ? undefined : inner].flatMap(
      (it) => it?.frame ?? [],
    );
    return { frames, stack: all.map(({ frame }) => frame) };
  }
}

function packageOf(frame: Frame | undefined): string | undefined {
  return /^(?:@[^/]+\/)?[^/]+/.exec(frame?.file ?? "")?.[0];
}

/** What the events from one place in a program have in common: the start of their text, without values. */
export function siteOf({ detail, type }: { type: string; detail: string }): string {
  if (/^\d| \//.test(type)) return type;
  return `${type} ${detail.replace(/ \[.*|[\w-]*\d[\w-]*/g, "").slice(0, SITE_CHARS)}`;
}
