import { readFileSync } from "node:fs";
import { relative } from "node:path";
import type { TraceLog } from "../../cluster/common/trace-log.ts";
import type { Crash, Frame, Inspection, MessageSent, Origin } from "../../core/history/trace.ts";
import type { Segment, ServiceObserver, SocketCall, Uncaught } from "../engine/incarnation.ts";
import type { World } from "../engine/world.ts";
import { CallSites, type Context, keyOf } from "./call-sites.ts";
import { attempt } from "./modules/resolution.ts";
import { outside, running } from "./sim-process.ts";
import { type Place, placesIn } from "./stacks.ts";

const LINES_AROUND = 2;
const LINE_CHARS = 160;

type Message = Pick<MessageSent, "id" | "type" | "answers">;

/** One end of a connection. */
interface Side {
  readonly opened: Context;
  /** The first write that has not been sent yet. */
  written: Context | null;
  /** The latest message that this end has sent. */
  latest: { readonly event: Message; readonly context: Context } | null;
}

/** Adds to a trace the lines of code behind each message, and the programs' timers and socket errors. */
export class SourceRecorder {
  readonly observer: ServiceObserver;
  readonly frames: Frame[] = [];
  readonly sites: CallSites;
  readonly #log: TraceLog;
  readonly #frameNumbers = new Map<string, number>();
  readonly #sides = new Map<string, Side>();
  /** For each end, the message of each segment that it has not read yet. */
  readonly #unread = new Map<string, (Message | undefined)[]>();
  /** The calls at which a debugger stops for some event. A later event from the same call stops at itself. */
  readonly #usedCalls = new WeakSet<Context>();
  /** The request whose response the current event reads, and the promises that have been settled since. */
  #answered: { readonly latest: Side["latest"]; readonly settled: Context[] } | null = null;

  constructor(world: World, log: TraceLog, { pause }: Inspection) {
    this.#log = log;
    this.sites = new CallSites(world, (moment) => {
      if (moment === pause?.before.moment) pause.run();
    });
    this.sites.onSettled = (context) => void this.#answered?.settled.push(context);
    world.listen(() => this.#findCaller());
    this.observer = {
      onSocket: (lane, call) => this.#onSocket(lane, call),
      onReceived: ({ connection, isFromOpener }) =>
        void this.#unread.get(`${connection} ${!isFromOpener}`)?.shift(),
      onTimer: (lane, type, ms, timer) => {
        if (!running?.isProgram) return;
        const origin = this.#originOf(this.sites.of(timer), null);
        log.add({ kind: "local", lane, of: "timer", type, detail: `${ms} ms`, ...origin });
      },
    };
  }

  /** The origin of an event that the running code causes. */
  here(): Origin {
    const context = this.sites.here();
    return this.#originOf(context, context);
  }

  /** The client's code from here on runs on behalf of the operation with this event, or of none. */
  onOp(called: number | null): void {
    this.sites.enter(null, called, null);
  }

  /** @param isNew is false if the segment continues the message. */
  onSent({ connection, isFromOpener }: Segment, event: Message | undefined, isNew: boolean): void {
    const side = this.#sideOf(connection, isFromOpener);
    const peer = `${connection} ${!isFromOpener}`;
    if (!this.#unread.get(peer)?.push(event)) this.#unread.set(peer, [event]);
    const context = side.written;
    side.written = null;
    if (event === undefined || !isNew || context === null) return;
    Object.assign(event, this.#originOf(context, context));
    side.latest = { event, context };
  }

  /** The lines of an error's own stack, and where its promise was created or the socket behind it was opened. */
  originsOf({ promise, stack }: Uncaught): Pick<Crash, "created" | "stack"> {
    const { latest } = this.sites;
    const context = promise ? this.sites.of(promise) : (latest.socket ?? latest);
    const created = this.#numbered(this.sites.placesOf(context));
    const what = promise ? "promise" : latest.socket ? "socket" : "callback";
    return {
      stack: this.#numbered(placesIn(stack)),
      ...(created.length > 0 && { created: { what, stack: created } }),
    };
  }

  #numbered(places: readonly Place[]): readonly number[] {
    return places.map((place) => {
      let number = this.#frameNumbers.get(keyOf(place));
      if (number === undefined) {
        number = this.frames.push(outside(() => frameOf(place))) - 1;
        this.#frameNumbers.set(keyOf(place), number);
      }
      return number;
    });
  }

  /** @param stop where a debugger stops if the user's call is not known. */
  #originOf(context: Context, stop: Context | null): Origin {
    const stack = this.#numbered(this.sites.placesOf(context));
    const call = stop && this.sites.callOf(context);
    const isUnused = call !== null && !this.#usedCalls.has(call);
    if (isUnused) this.#usedCalls.add(call);
    const moment = (isUnused ? call : stop)?.moment;
    return {
      ...(stack.length > 0 && { stack }),
      ...(context.request !== null && { request: context.request }),
      ...(moment && { moment }),
    };
  }

  #sideOf(connection: number, isOpener: boolean): Side {
    const key = `${connection} ${isOpener}`;
    const side = this.#sides.get(key) ?? { opened: this.sites.here(), written: null, latest: null };
    this.#sides.set(key, side);
    return side;
  }

  #onSocket(lane: string, { call, connection, isOpener, peer }: SocketCall): void {
    const side = this.#sideOf(connection, isOpener);
    const { latest, opened } = side;
    if (call === "write") side.written ??= this.sites.here();
    // A socket that the program destroys with an error emits that error next.
    if (call === "close") this.sites.enter(this.sites.of(), this.sites.of().request, opened);
    if (call === "write" || call === "connect" || call === "close") return;
    const [message] = this.#unread.get(`${connection} ${isOpener}`) ?? [];
    if (call === "read" && message?.answers === undefined) {
      this.sites.enter(opened, message?.id ?? null, isOpener ? opened : null);
      return;
    }
    this.sites.enter(latest?.context ?? opened, latest?.context.request ?? null, opened);
    if (call !== "read" && running?.isProgram) {
      const origin = this.#originOf(opened, null);
      this.#log.add({ kind: "local", lane, of: "socket", type: call, detail: peer, ...origin });
    }
    const isOnlyAnswer = message?.answers?.length === 1 && message.answers[0] === latest?.event.id;
    if (call === "read" && isOnlyAnswer && !/^\d/.test(message.type))
      this.#answered = { latest, settled: [] };
  }

  /**
   * A pool or a queue sends a statement whenever a connection is free, in the middle of other work. The response reveals
   * the caller, because it settles a promise that the caller created.
   */
  #findCaller(): void {
    const latest = this.#answered?.latest;
    const settled = this.#answered?.settled ?? [];
    this.#answered = null;
    if (!latest) return;
    const [event, sent] = [latest.event, latest.context];
    const lines = settled.map((it) => this.sites.linesOf(it).join());
    const isSame = (it: Context, at: number): boolean =>
      lines[at] === this.sites.linesOf(sent).join() && it.request === sent.request;
    const caller = settled.find((it, at) => lines[at] !== "" && it.event <= sent.event);
    if (caller === undefined || settled.some(isSame)) return;
    Object.assign(event, { request: undefined }, this.#originOf(caller, sent));
  }
}

/** A frame with the lines around it, so that a report can show them on another machine. */
export function frameOf({
  file,
  line,
  packageName,
}: Pick<Place, "file" | "line"> & Partial<Place>): Frame {
  const isInPackage = packageName !== undefined;
  const lines = attempt(() => readFileSync(file, "utf8").split(/\r?\n/)) ?? [];
  const firstLine = Math.max(1, line - LINES_AROUND);
  const code = lines.slice(firstLine - 1, line + LINES_AROUND).map((it) => it.slice(0, LINE_CHARS));
  const shown = isInPackage
    ? file.replace(/.*[\\/]node_modules[\\/]/, "")
    : relative(process.cwd(), file);
  return { file: shown, line, isInPackage, firstLine, code };
}
