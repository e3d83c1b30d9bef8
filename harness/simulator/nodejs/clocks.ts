import os from "node:os";
import { type Patch, patchClass, patchFunction, patchValue } from "./patches.ts";
import type { SimProcess } from "./sim-process.ts";

const US_PER_MS = 1_000;
const US_PER_S = 1_000_000;
const NS_PER_US = 1_000;
const NS_PER_S = 1_000_000_000;
/** Time stands still during an event, so a loop that reads the clock this often is waiting for it in vain. */
const MAX_READS_PER_EVENT = 2_000_000;
const LOCALE = "en-US";

function readsOf() {
  return { event: -1, count: 0 };
}

function countRead(process: SimProcess): void {
  const event = process.simulation.world.eventCount;
  const reads = process.local(readsOf);
  if (reads.event !== event) Object.assign(reads, { event, count: 0 });
  if (++reads.count > MAX_READS_PER_EVENT)
    throw process.reportEscape(
      "a busy loop that waits for the clock",
      "Virtual time advances only between events. Wait with a timer instead.",
    );
}

function wallMs(process: SimProcess): number {
  countRead(process);
  return process.machine.wallClockMs();
}

function uptimeUs(process: SimProcess): number {
  countRead(process);
  return process.simulation.world.nowUs - process.startedUs;
}

function hrtime(process: SimProcess, [seconds, ns]: readonly [number, number] = [0, 0]): number[] {
  const elapsedNs = (uptimeUs(process) + process.startedUs) * NS_PER_US - seconds * NS_PER_S - ns;
  return [Math.floor(elapsedNs / NS_PER_S), elapsedNs % NS_PER_S];
}

/** Events do not reveal when they were created, so they get the time at which user code first asks. */
const eventTimes = new WeakMap<object, number>();

function eventTime(process: SimProcess, event: object): number {
  if (!eventTimes.has(event)) eventTimes.set(event, uptimeUs(process) / US_PER_MS);
  return eventTimes.get(event) as number;
}

/** The time zone belongs to the real process, so it also changes for other code until the run ends. */
const utc: Patch = () => {
  const { TZ } = process.env;
  const isUtc = [0, 6].every((month) => new Date(2026, month).getTimezoneOffset() === 0);
  if (isUtc) return () => {};
  process.env.TZ = "UTC";
  return () => {
    if (TZ === undefined) Reflect.deleteProperty(process.env, "TZ");
    else process.env.TZ = TZ;
  };
};

/** Gives a method the same default locale on every machine. */
function fixedLocale(owner: object, key: string, position = 0): Patch {
  return patchFunction(owner, key, (_, args, self, original) => {
    args[position] ??= LOCALE;
    return original.apply(self, args);
  });
}

export const CLOCK_PATCHES: readonly Patch[] = [
  patchFunction(Date, "now", wallMs),
  patchClass(
    globalThis,
    "Date",
    (process, args, construct) => construct(args.length === 0 ? [wallMs(process)] : args),
    (process) => new Date(wallMs(process)).toString(),
  ),
  patchFunction(performance, "now", (process) => uptimeUs(process) / US_PER_MS),
  patchValue(performance, "timeOrigin", (process) => {
    return wallMs(process) - Math.floor(uptimeUs(process) / US_PER_MS);
  }),
  patchFunction(performance, "mark", (_, [name, options], self, original) =>
    original.call(self, name, { startTime: performance.now(), ...options }),
  ),
  patchFunction(performance, "measure", (_, [name, start = 0, end], self, original) => {
    const options = typeof start === "object" ? { ...start } : { start, end };
    if (options.duration === undefined) options.end ??= performance.now();
    return original.call(self, name, options);
  }),
  // Before `hrtime` itself, whose wrapper copies this property.
  patchFunction(process.hrtime, "bigint", (process) =>
    BigInt((uptimeUs(process) + process.startedUs) * NS_PER_US),
  ),
  patchFunction(process, "hrtime", (process, [since]) => hrtime(process, since)),
  patchFunction(process, "uptime", (process) => uptimeUs(process) / US_PER_S),
  patchFunction(os, "uptime", (process) => process.simulation.world.nowUs / US_PER_S),
  patchValue(Event.prototype, "timeStamp", (process, _, event) => eventTime(process, event)),
  patchValue(
    Intl.DateTimeFormat.prototype,
    "format",
    (process, format) => (date?: unknown) =>
      (format as (date: unknown) => string)(date ?? wallMs(process)),
  ),
  patchFunction(Intl.DateTimeFormat.prototype, "formatToParts", (process, [date], self, original) =>
    original.call(self, date ?? wallMs(process)),
  ),
  utc,
  ...["DateTimeFormat", "NumberFormat", "Collator"].map((name) =>
    patchClass(Intl, name, (_, [locale = LOCALE, options], construct) =>
      construct([locale, options]),
    ),
  ),
  ...["toLocaleString", "toLocaleDateString", "toLocaleTimeString"].map((name) =>
    fixedLocale(Date.prototype, name),
  ),
  fixedLocale(Number.prototype, "toLocaleString"),
  fixedLocale(String.prototype, "localeCompare", 1),
];
