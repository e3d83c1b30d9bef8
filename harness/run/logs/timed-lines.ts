import { existsSync, readFileSync } from "node:fs";
import { z } from "zod";
import { writeWhole } from "../../core/files/files.ts";
import { type LogFeed, templateOf } from "../../core/history/log-lines.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import { tryParseJson } from "../../core/values/json.ts";
import type { TimedLogLine } from "../../report/run-data.ts";
import type { RunFolder } from "../folder/run-folder.ts";

const LINE_CHARS = 400;
const NS_PER_SECOND = 1e9;
/** Limits for each node and second. Repeated lines are thinned out first, so that rare lines remain. */
const MAX_PER_TEMPLATE = 5;
const MAX_LINES = 200;
/** Lines beyond this rate are not even looked at. */
const MAX_SEEN = 5_000;
const MAX_FILE_CHARS = 32 * 1024 * 1024;

const lineSchema = z.object({ time: z.number(), node: z.string(), text: z.string() });

interface Rate {
  readonly templates: Map<string, number>;
  seen: number;
  kept: number;
}

/**
 * Writes the time at which each log line appeared to `log-lines.jsonl`, for the timeline. Servers format their own
 * timestamps in many ways, and a fault can shift their clocks.
 */
export class TimedLinesWriter {
  readonly #file: string;
  readonly #clock: Clock;
  readonly #rates = new Map<NodeId, Rate>();
  #content = "";
  #second = 0;
  /** Null while the run is not in progress. */
  #beganNs: number | null = null;

  constructor(folder: RunFolder, feed: LogFeed, clock: Clock) {
    this.#file = folder.file("log-lines.jsonl");
    this.#clock = clock;
    feed.onLine((node, line) => this.#add(node, line));
  }

  begin(): void {
    this.#beganNs = this.#clock.now();
  }

  stop(): void {
    this.#beganNs = null;
  }

  save(): void {
    try {
      if (this.#content !== "") writeWhole(this.#file, this.#content);
    } catch {
      // The report can do without this file. If the run folder is unwritable, the history reports that.
    }
  }

  #add(node: NodeId, line: string): void {
    if (this.#beganNs === null || this.#content.length > MAX_FILE_CHARS) return;
    const time = Math.round(this.#clock.now() - this.#beganNs);
    const second = Math.floor(time / NS_PER_SECOND);
    if (second !== this.#second) this.#rates.clear();
    this.#second = second;
    const rate = this.#rates.get(node) ?? { templates: new Map(), seen: 0, kept: 0 };
    this.#rates.set(node, rate);
    if (++rate.seen > MAX_SEEN || rate.kept >= MAX_LINES) return;
    const text = line.slice(0, LINE_CHARS);
    const template = templateOf(text);
    const count = (rate.templates.get(template) ?? 0) + 1;
    rate.templates.set(template, count);
    if (count > MAX_PER_TEMPLATE) return;
    rate.kept++;
    this.#content += `${JSON.stringify({ time, node, text })}\n`;
  }
}

/** The lines of a run's `log-lines.jsonl`. Empty if the file is missing. Damaged lines are skipped. */
export function readTimedLines(folder: RunFolder): readonly TimedLogLine[] {
  const file = folder.file("log-lines.jsonl");
  if (!existsSync(file)) return [];
  return readFileSync(file, "utf8")
    .split("\n")
    .flatMap((line) => lineSchema.safeParse(tryParseJson(line)).data ?? []);
}
